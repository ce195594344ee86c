// Package input reads files that people write by hand: text in UTF-8 or UTF-16, YAML and JSON. It preserves
// values as they were typed. Invalid input produces an [*Error] with the line, the field and a remedy.
//
// The package starts no goroutine and holds no state.
package input
