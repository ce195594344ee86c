// Package observer records what the actors of a node are doing, and lists them with the worst first.
//
// A stuck actor cannot reply to a request, so the package sends no messages. Instead, each actor has a handle that
// its middleware and its supervisor write and that [Table.List] reads. A message costs one reading of the clock and
// two atomic stores, and takes no lock.
//
// A handle lasts from the actor's spawn until it stops, including any restarts. A shard that panics is replaced by a
// new actor, which inherits its restart count and last panic.
//
// The package starts no goroutines.
package observer
