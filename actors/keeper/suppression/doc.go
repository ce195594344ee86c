// Package suppression keeps the list of addresses that have bounced, or whose recipients want no more messages.
//
// The list is stored in the log, and has only hashes of the addresses. Each node reads its own copy, a [List], from memory.
// The package starts no goroutines.
package suppression
