// Package live delivers new events to the listeners on this node. A single node uses Local, which the standalone
// package feeds from memory. A shared log uses Shared, which receives the events from the broadcaster.
//
// # The broadcaster
//
// One node at a time follows the event stream and publishes each event under its channel's subject, so a node receives
// only the channels that it listens to. JetStream's RePublish would do the same, but it reads the channel's previous
// event from disk each time, with the 8 MB block around it. The broadcaster remembers that event's sequence instead.
// It does not depend on shards, so live events wait neither for routing nor for a takeover.
//
// Four times a second, the broadcaster sends every node a beat, which lists the channels that had events since the
// previous beat. From the beats, a node learns without asking the log that it has missed a channel's last event. If the
// beats stop, another node continues after the last one. Two broadcasters may overlap, which is harmless because
// listeners skip repeated events. The role therefore needs no lease.
//
// # Goroutines
//
// Local starts one goroutine and Shared up to four to run the listeners' callbacks. Shared starts one more to broadcast
// or stand by. They run until Close.
package live

import "sync/atomic"

// laneSize limits the entries that are queued for the callbacks. Further entries are dropped and counted. A
// listener can detect the gap from Entry.Prev.
const laneSize = 8192

// Entry is one event of a channel.
type Entry struct {
	Seq     uint64
	Prev    uint64 // sequence of the channel's previous event; 0 if none or unknown
	Since   uint64 // set by Live if Prev is 0: the channel has no events between Since and Seq
	Channel string
	Data    []byte
}

// Hub delivers new events to listeners. It is safe for concurrent use.
type Hub interface {
	// Listen calls fn for each event that matches a filter from evsubject.LiveFilter, until stop is called.
	Listen(filter string, fn func(Entry)) (stop func(), err error)
	// Recent returns the newest sequence of each channel that has events above after; see eventlog.EventStore.Recent.
	Recent(channels []string, after uint64) (newest map[string]uint64, upTo uint64, ok bool)
	// Forget makes sure that no later Entry.Prev names one of the erased events, because a client would see that as a
	// gap. erased must be sorted.
	Forget(erased []uint64)
	// Dropped returns how many events were dropped because listeners were too slow.
	Dropped() uint64
	// Close stops the callbacks and waits for those in progress.
	Close()
}

type listener struct {
	fn      func(Entry)
	stopped atomic.Bool
	last    uint64 // Shared skips the events up to this sequence
}
