package wedding

import (
	"time"

	"github.com/wedsync/wedsync/actors/internal/weddings"
)

// One change reaches a wedding once for each channel, and then once for each delivery. Each of these two waves shares a
// write, however many participants the wedding has.
const (
	// copyWait is how long the copies of an event wait for the next one.
	copyWait = 20 * time.Millisecond
	// quietWait is how long checkpoints wait after the last command, once no attempt is in flight.
	quietWait = 15 * time.Millisecond
	// checkpointWait is the longest that a checkpoint waits. A crash repeats at most this much work.
	checkpointWait = 500 * time.Millisecond
	// busyWait replaces both while the CPU is full, so that most checkpoints share the write of the wedding's next event.
	busyWait = 3 * time.Second
	// countedEvents is the number of events whose copies are counted at a time.
	countedEvents = 32
)

// queue holds a wedding's requests until they are due.
type queue struct {
	due, copies, checkpoints []Request

	last, lastCopy, firstCheckpoint time.Time     // when those requests arrived
	arrived                         map[int64]int // the copies so far, by when their event was accepted
	complete                        bool          // an event has no more copies to come
	busy                            bool          // the node's CPU is full
}

func (q *queue) add(r Request, now time.Time) {
	q.last = now
	a, _ := r.Command.(*weddings.Apply)
	_, isCheckpoint := r.Command.(*weddings.Checkpoint)
	switch {
	case a != nil && a.Copies > 1:
		q.copies = append(q.copies, r)
		q.lastCopy = now
		q.count(a.Statement.Stamp.Accepted, a.Copies)
	case isCheckpoint:
		q.checkpoints = append(q.checkpoints, r)
		if len(q.checkpoints) == 1 {
			q.firstCheckpoint = now
		}
	default:
		q.due = append(q.due, r)
	}
}

func (q *queue) count(event int64, copies int) {
	if q.arrived == nil || len(q.arrived) > countedEvents { // some copies never come
		q.arrived = map[int64]int{}
	}
	q.arrived[event]++
	if q.arrived[event] >= copies {
		q.complete = true
		delete(q.arrived, event)
	}
}

// recordState is the state of a record in memory.
type recordState interface {
	Dirty() bool
	Calling() bool
}

// take removes the requests that are due, or all of them. next is when others will be due, or zero if none is left.
func (q *queue) take(now time.Time, record recordState, all bool) (requests []Request, next time.Time) {
	requests, q.due = q.due, nil
	if len(q.copies) > 0 {
		at := q.lastCopy.Add(copyWait)
		if moreToCome := !q.complete && at.After(now); moreToCome && !all {
			next = at
		} else {
			requests = append(requests, q.copies...)
			q.copies = nil
			q.complete = false
			all = true // the checkpoints share this write
		}
	}
	if len(q.checkpoints) == 0 {
		return requests, next
	}
	at := q.firstCheckpoint.Add(checkpointWait)
	if q.busy {
		at = q.firstCheckpoint.Add(busyWait)
	} else if !record.Calling() {
		at = sooner(at, q.last.Add(quietWait))
	}
	if !all && record.Dirty() && at.After(now) {
		return requests, sooner(next, at)
	}
	requests = append(requests, q.checkpoints...)
	q.checkpoints = nil
	return requests, next
}

// sooner returns the earlier of two times. The first may be zero, which means never.
func sooner(a, b time.Time) time.Time {
	if a.IsZero() || b.Before(a) {
		return b
	}
	return a
}
