// Package live delivers new events to the listeners on this node. A single node uses Local, which the standalone
// package feeds from memory. A shared log uses Shared, which receives the events that JetStream republishes.
//
// Local starts one goroutine and Shared up to four. They run the listeners' callbacks until Close.
package live

import "sync/atomic"

// laneSize limits the entries that are queued for the callbacks. Further entries are dropped and counted. A
// listener can detect the gap from Entry.Prev.
const laneSize = 8192

// Entry is one event of a channel; see journal.Entry.
type Entry struct {
	Seq, Prev uint64
	Channel   string
	Data      []byte
}

// Hub delivers new events to listeners. It is safe for concurrent use.
type Hub interface {
	// Listen calls fn for each event that matches a filter from evsubject.LiveFilter, until stop is called.
	Listen(filter string, fn func(Entry)) (stop func(), err error)
	// Dropped returns how many events were dropped because listeners were too slow.
	Dropped() uint64
	// Close stops the callbacks and waits for those in progress.
	Close()
}

type listener struct {
	fn      func(Entry)
	stopped atomic.Bool
}
