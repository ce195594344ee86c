// Package adapter implements the vendors' protocols. An adapter encodes events as request bodies, builds and
// signs requests, classifies responses, and verifies and decodes webhooks.
//
// The package performs no I/O and starts no goroutines. Its only state is cached access tokens, and the caller
// passes in the current time. Additional requests, such as for a token, go through the caller's [Doer].
//
// Each vendor has a file that registers it in init, further files for its webhooks or authentication if it
// needs them, a test, and golden files.
package adapter
