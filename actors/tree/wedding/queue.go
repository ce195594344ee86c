package wedding

import (
	"time"

	"github.com/wedsync/wedsync/actors/keeper"
)

// The results of a change's deliveries share a write, however many participants the wedding has.
const (
	// quietWait is how long checkpoints wait after the last command, once no attempt is in flight.
	quietWait = 15 * time.Millisecond
	// checkpointWait is the longest that a checkpoint waits. A crash repeats at most this much work.
	checkpointWait = 500 * time.Millisecond
)

// queue holds a wedding's requests until they are due.
type queue struct {
	due, checkpoints []Request
	parts            parts

	last, firstCheckpoint time.Time // when those requests arrived
}

func (q *queue) add(r Request, now time.Time) {
	first := q.last.IsZero()
	q.last = now
	if q.parts.delay(r, now) {
		if first && keeper.PartIn(r.Request).Part.Late { // a previous actor may have merged the other parts
			q.due = append(q.due, ownRequest(&keeper.Flush{})) // it reads the wedding
		}
		return
	}
	if _, isCheckpoint := r.Command.(*keeper.Checkpoint); !isCheckpoint {
		q.due = append(q.due, r)
		return
	}
	q.checkpoints = append(q.checkpoints, r)
	if len(q.checkpoints) == 1 {
		q.firstCheckpoint = now
	}
}

// ensureCheckpoint makes sure that a deferred report will be stored. A sender on this node waits for that without asking.
func (q *queue) ensureCheckpoint(now time.Time) {
	if len(q.checkpoints) == 0 {
		q.add(ownRequest(&keeper.Checkpoint{}), now)
	}
}

// ownRequest returns a request for whose reply no sender waits.
func ownRequest(c keeper.Command) Request {
	return Request{Command: c, Reply: make(chan Reply, 1)}
}

// keeperState is the state of a wedding in memory.
type keeperState interface {
	Dirty() bool
	Calling() bool
	Newest() int64
}

// take removes the requests that are due, or all of them. next is when others will be due, or zero if none is left.
func (q *queue) take(now time.Time, record keeperState, all bool) (requests []Request, next time.Time) {
	requests, next = q.parts.take(now, record, all)
	requests, q.due = append(requests, q.due...), nil
	if len(q.checkpoints) == 0 {
		return requests, next
	}
	at := q.firstCheckpoint.Add(checkpointWait)
	if quiet := q.last.Add(quietWait); quiet.Before(at) && !record.Calling() {
		at = quiet
	}
	if !all && record.Dirty() && at.After(now) {
		if next.IsZero() || next.Sub(at) > partsWait { // otherwise they share the write of a change that is about to be merged
			next = at
		}
		return requests, next
	}
	requests = append(requests, q.checkpoints...)
	q.checkpoints = nil
	return requests, next
}
