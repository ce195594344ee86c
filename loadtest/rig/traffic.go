package rig

import (
	"context"
	"iter"
	"sync"
	"time"

	"github.com/wedsync/wedsync/loadtest/checker"
	"github.com/wedsync/wedsync/loadtest/history"
	"github.com/wedsync/wedsync/loadtest/nodeproc"
)

// retryPause is how long a publisher waits after it has tried every node, and a sink after it has failed to accept a connection.
const retryPause = 50 * time.Millisecond

// Event is one event of a Traffic.
type Event struct {
	Channel, ID string
	States      *checker.Statement // the facts in it, if any
	// Send publishes the event on a node. It returns the event's sequence, or 0 if the response does not include it.
	Send func(ctx context.Context, to *Node) (seq uint64, err error)
}

// HTTPEvent returns an Event that is published with [Node.Publish]. The body must have the ID.
func HTTPEvent(channel, id string, body []byte) Event {
	return Event{Channel: channel, ID: id, Send: func(ctx context.Context, to *Node) (uint64, error) {
		stored, err := to.Publish(ctx, channel, body)
		return stored.Seq, err
	}}
}

// Traffic is a closed loop of publishers, each of which sends one event at a time. They begin on different nodes, and move
// to the next node after an error, as real clients do. The fields must not change after Start.
type Traffic struct {
	Nodes      []*Node
	Ledger     *Ledger // gets an Op for each event, and a note if it was not accepted
	Publishers int
	Count      int           // events for each publisher; 0 means until Stop
	Pace       time.Duration // the interval between a publisher's events, unless their responses take longer

	// Event returns a publisher's nth event. Publishers count from 0, and events from 1. It may hold the publisher back by
	// blocking until ctx is done.
	Event func(ctx context.Context, publisher, n int) Event
	// Retry reports whether to repeat an event after an error. By default, an event that could not be sent is tried once on
	// each node, and no other is repeated.
	Retry func(error) bool

	stop    context.CancelFunc
	running sync.WaitGroup
}

// Start starts the publishers. Cancelling ctx aborts their requests.
func (t *Traffic) Start(ctx context.Context) {
	offering, stop := context.WithCancel(ctx)
	t.stop = stop
	for publisher := range t.Publishers {
		t.running.Go(func() { t.run(ctx, offering, publisher) })
	}
}

// Stop lets each publisher finish its current event, and waits for them. It may be called more than once.
func (t *Traffic) Stop() {
	t.stop()
	t.running.Wait()
}

// Wait waits until each publisher has sent Count events.
func (t *Traffic) Wait() {
	t.running.Wait()
	t.stop()
}

// run is one publisher. It begins events until offering is done.
func (t *Traffic) run(ctx, offering context.Context, publisher int) {
	node := publisher % len(t.Nodes)
	ticks := time.Tick(t.Pace) // nil without a pace
	for n := 1; t.Count == 0 || n <= t.Count; n++ {
		if ticks != nil {
			select {
			case <-ticks:
			case <-offering.Done():
			}
		}
		e := t.Event(offering, publisher, n)
		if offering.Err() != nil {
			return
		}
		node = t.publish(ctx, e, publisher, node)
	}
}

// publish sends an event, beginning on the given node, and records the outcome. It returns the node for the next event.
func (t *Traffic) publish(ctx context.Context, e Event, publisher, node int) (next int) {
	op := checker.Op{Channel: e.Channel, ID: e.ID, Client: publisher, States: e.States, Start: time.Now()}
	var err error
	var mayBeStored bool
	for tries := 1; ; tries++ {
		op.Node = t.Nodes[node].Name
		if op.Seq, err = e.Send(ctx, t.Nodes[node]); err == nil {
			break
		}
		node = (node + 1) % len(t.Nodes)
		if !t.retries(ctx, err, tries) {
			break
		}
		mayBeStored = mayBeStored || !history.Unsent(err)
	}
	op.End, op.Outcome, op.Retryable = time.Now(), history.Outcome(err), history.Retryable(err)
	if op.Outcome == checker.Unsent && mayBeStored {
		op.Outcome = checker.Unanswered
	}
	if err != nil && ctx.Err() == nil {
		t.Ledger.notef("%s: publishing %s failed after %v: %v", op.Node, op.ID, op.End.Sub(op.Start), err)
	}
	t.Ledger.Update(func(h *checker.History) { h.Ops = append(h.Ops, op) })
	return node
}

// retries reports whether to send an event again. After each round of the nodes, it pauses first.
func (t *Traffic) retries(ctx context.Context, err error, tries int) bool {
	triedAll := tries%len(t.Nodes) == 0
	switch {
	case t.Retry == nil:
		return history.Unsent(err) && !triedAll
	case !t.Retry(err):
		return false
	case triedAll:
		return nodeproc.Sleep(ctx, retryPause) == nil
	}
	return ctx.Err() == nil
}

// OpenLoop calls publish at each of the times, each call in its own goroutine, so that a slow response delays no later event.
// It returns when the times have ended or ctx is done, and all calls have returned. Measure latencies from the time that
// was due, which includes any wait in the generator.
func OpenLoop(ctx context.Context, times iter.Seq[time.Time], publish func(i int, due time.Time)) {
	var calls sync.WaitGroup
	defer calls.Wait()
	next := 0
	for due := range times {
		if wait := time.Until(due); wait > 0 {
			_ = nodeproc.Sleep(ctx, wait) // ctx is checked next
		}
		if ctx.Err() != nil {
			return
		}
		i := next
		next++
		calls.Go(func() { publish(i, due) })
	}
}

// Steady returns count times for [OpenLoop], at a fixed rate from the start of the loop.
func Steady(perSecond, count int) iter.Seq[time.Time] {
	return func(yield func(time.Time) bool) {
		begun := time.Now()
		for i := range count {
			if !yield(begun.Add(time.Duration(i) * time.Second / time.Duration(perSecond))) {
				return
			}
		}
	}
}
