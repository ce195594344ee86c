package wedding

import (
	"testing"
	"time"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/keeper"
	"github.com/wedsync/wedsync/actors/wedding/facts"
)

type fixedState struct {
	dirty, calling bool
	newest         int64
}

func (r fixedState) Dirty() bool   { return r.dirty }
func (r fixedState) Calling() bool { return r.calling }

func (r fixedState) Newest() int64 { return r.newest }

func requestFor(cmd keeper.Command) Request {
	return Request{Command: cmd}
}

// timedQueue is a queue with a clock.
type timedQueue struct {
	queue
	t   *testing.T
	now time.Time
}

// expect checks the number of requests that are due, and how long the others wait.
func (q *timedQueue) expect(record fixedState, due int, wait time.Duration) {
	q.t.Helper()
	requests, next := q.take(q.now, record, false)
	if len(requests) != due || next.IsZero() != (wait == 0) || wait > 0 && next.Sub(q.now) != wait {
		q.t.Fatalf("%d requests are due and the next at %v, want %d and the next in %v", len(requests), next, due, wait)
	}
}

func TestCheckpointsWaitUntilTheWeddingIsQuiet(t *testing.T) {
	t.Parallel()
	q := timedQueue{t: t, now: time.Unix(1, 0)}
	checkpoint, busy := requestFor(&keeper.Checkpoint{}), fixedState{dirty: true, calling: true}
	for i := range 50 { // one vendor hangs
		q.add(checkpoint, q.now)
		q.expect(busy, 0, checkpointWait-time.Duration(i)*checkpointWait/50)
		q.now = q.now.Add(checkpointWait / 50)
	}
	q.expect(busy, 50, 0)

	q.add(checkpoint, q.now)
	q.expect(fixedState{dirty: true}, 0, quietWait)
	q.expect(fixedState{calling: true}, 1, 0) // another command has saved the wedding

	q.add(checkpoint, q.now)
	q.add(requestFor(&keeper.Review{}), q.now)
	if requests, _ := q.take(q.now, busy, true); len(requests) != 2 {
		t.Errorf("a handover gets %d of 2 requests", len(requests))
	}
}

func TestPartsOfAChangeWaitForEachOther(t *testing.T) {
	t.Parallel()
	q := timedQueue{t: t, now: time.Unix(1, 0)}
	add := func(change uint16, copies int) {
		statement := &facts.Statement{Stamp: event.Stamp{Accepted: int64(change)}}
		q.add(requestFor(&keeper.Apply{Statement: statement, Part: &keeper.Part{Change: uint64(change), Copies: copies, Of: 15}}), q.now)
	}
	add(1, 4)
	add(1, 6)
	q.add(requestFor(&keeper.Flush{}), q.now)
	q.expect(fixedState{}, 1, partsWait)
	add(1, 5)
	q.expect(fixedState{}, 3, 0)

	add(2, 4) // the other nodes are slow
	q.now = q.now.Add(partsWait)
	q.expect(fixedState{}, 1, 0)
	add(2, 6)
	q.expect(fixedState{}, 1, 0)
}

func TestLatePartWaitsOnlyInABacklogAndIfItIsTheFirst(t *testing.T) {
	t.Parallel()
	q := timedQueue{t: t, now: time.Unix(1, 0)}
	add := func(change uint16, queued bool) {
		part := &keeper.Part{Change: uint64(change), Copies: 5, Of: 15, Late: true, Queued: queued}
		q.add(requestFor(&keeper.Apply{Statement: &facts.Statement{Stamp: event.Stamp{Accepted: int64(change)}}, Part: part}), q.now)
	}
	add(1, true)
	q.expect(fixedState{}, 1, backlogWait) // the request that reads the wedding
	q.expect(fixedState{newest: 1}, 1, 0)
	add(2, false)
	q.expect(fixedState{newest: 1}, 1, 0)
	add(3, true)
	q.expect(fixedState{newest: 2}, 0, backlogWait)
}
