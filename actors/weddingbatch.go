package actors

import "time"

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

// weddingQueue holds a wedding's requests until they are due.
type weddingQueue struct {
	due, copies, checkpoints []weddingRequest

	last, lastCopy, firstCheckpoint time.Time     // when those requests arrived
	arrived                         map[int64]int // the copies so far, by when their event was accepted
	complete                        bool          // an event has no more copies to come
	busy                            bool          // the node's CPU is full
}

func (q *weddingQueue) add(r weddingRequest, now time.Time) {
	q.last = now
	switch a := r.command.Apply; {
	case a != nil && a.Copies > 1:
		q.copies, q.lastCopy = append(q.copies, r), now
		q.count(a.Statement.Stamp.Accepted, a.Copies)
	case r.command.Checkpoint:
		if q.checkpoints = append(q.checkpoints, r); len(q.checkpoints) == 1 {
			q.firstCheckpoint = now
		}
	default:
		q.due = append(q.due, r)
	}
}

func (q *weddingQueue) count(event int64, copies int) {
	if q.arrived == nil || len(q.arrived) > countedEvents { // some copies never come
		q.arrived = map[int64]int{}
	}
	if q.arrived[event]++; q.arrived[event] >= copies {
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
func (q *weddingQueue) take(now time.Time, record recordState, all bool) (requests []weddingRequest, next time.Time) {
	requests, q.due = q.due, nil
	if at := q.lastCopy.Add(copyWait); len(q.copies) > 0 && !all && !q.complete && at.After(now) {
		next = at
	} else if len(q.copies) > 0 {
		requests, q.copies, q.complete, all = append(requests, q.copies...), nil, false, true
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
	requests, q.checkpoints = append(requests, q.checkpoints...), nil
	return requests, next
}

// sooner returns the earlier of two times. The first may be zero, which means never.
func sooner(a, b time.Time) time.Time {
	if a.IsZero() || b.Before(a) {
		return b
	}
	return a
}
