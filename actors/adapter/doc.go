// Package adapter implements the vendors' protocols. An adapter encodes events as request bodies, builds and
// signs requests, classifies responses, and verifies and decodes webhooks.
//
// The package performs no I/O and starts no goroutines. Its only state is cached access tokens, and the caller
// passes in the current time. Additional requests, such as for a token, go through the caller's [contract.Doer].
//
// Each vendor family has a package below this one, which registers its vendors in init. The families do not import
// each other. They share the interfaces of package [contract], the formats of package protocol and the helpers in internal.
// This package links all families. Its tests hold every vendor to the same rules, against the simulators and the golden
// files in testdata.
package adapter
