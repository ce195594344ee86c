package shards

import (
	"context"
	"fmt"
	"slices"
	"sync"
	"sync/atomic"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/cluster/backoff"
	"github.com/wedsync/wedsync/cluster/journal/internal/jsclient"
	"github.com/wedsync/wedsync/cluster/journal/internal/shardbuffer"
	"github.com/wedsync/wedsync/cluster/journal/layout"
	"github.com/wedsync/wedsync/cluster/journal/offsets"
	"github.com/wedsync/wedsync/cluster/journal/scheduled"
	"github.com/wedsync/wedsync/cluster/lease"
	"github.com/wedsync/wedsync/cluster/stream"
)

// Shard hands out the work of one shard. NextEvents, NextQueued and Release may run concurrently with each other, but each must
// be called from only one goroutine. ReleaseDue counts as Release, and NextEarly as NextEvents.
type Shard struct {
	number int
	set    *Set
	lease  *lease.Lease
	routed *offsets.Progress
	events *reader
	ahead  lookahead
	queued *reader // of new entries in the work queue, without their bodies
	*scheduled.Shard

	nextQueued uint64 // where queued continues

	eventsPassed, queuedPassed atomic.Uint64 // see Journal.CaughtUp

	life context.Context         // done when the shard hands out no more work, at the latest when the log is closed
	end  context.CancelCauseFunc // the first reason is kept
	once sync.Once
}

func (p *place) close() {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.shard != nil {
		p.shard.Close()
	}
}

// Close stops handing out work. Unacknowledged work is redelivered after the next takeover. Calls in progress
// fail with ErrClosed. Close may be called more than once.
func (s *Shard) Close() {
	s.end(stream.ErrClosed)
	s.once.Do(func() {
		s.events.close()
		s.queued.close()
		s.set.newEvents.close(s.number)
		s.set.newWork.close(s.number)
		limit := offsets.SaveTimeout
		if !s.lease.Valid() { // the next leaseholder does not wait for the final save
			limit = 0
		}
		s.routed.Close(limit)
	})
}

// alive returns an error if the shard hands out no more work.
func (s *Shard) alive() error {
	if s.life.Err() != nil {
		return fmt.Errorf("shard %d: %w", s.number, context.Cause(s.life))
	}
	if s.lease.Lost() {
		return fmt.Errorf("shard %d: %w", s.number, lease.ErrLost)
	}
	return nil
}

// pause waits before the log is asked for work again.
func (s *Shard) pause(ctx context.Context) {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	defer context.AfterFunc(s.life, cancel)()
	backoff.Sleep(ctx, jsclient.RetryEvery)
}

// Routed reports whether one of the shard's events has been acknowledged, by any leaseholder. Any goroutine may call it.
func (s *Shard) Routed(seq uint64) bool { return s.routed.Routed(seq) }

// RoutedEvent is an event to route. It is redelivered after a takeover unless it is acknowledged.
type RoutedEvent struct {
	Event *event.Event
	// Fresh is true if no earlier owner of the shard, including this node before a restart, can have processed
	// the event.
	Fresh bool

	settled     []string // IDs of the deliveries that were settled before the takeover
	of          *offsets.Progress
	publication *shardbuffer.Publication
}

// Ack marks the event as routed. It does not wait for the log, so the event may be redelivered after a crash.
func (e *RoutedEvent) Ack() { e.of.Done(e.Event.Seq) }

// Settle marks one of the event's deliveries as finished, so that it is skipped if the event is redelivered.
// Like Ack, it does not wait for the log.
func (e *RoutedEvent) Settle(delivery string) { e.of.Settle(e.Event.Seq, delivery) }

// Ended reports whether one of the event's deliveries must be skipped, because it was passed to Settle before the
// takeover.
func (e *RoutedEvent) Ended(delivery string) bool { return slices.Contains(e.settled, delivery) }

// Begun reports whether any of the event's deliveries was passed to Settle before the takeover.
func (e *RoutedEvent) Begun() bool { return len(e.settled) > 0 }

// NextEvents waits for events to route and returns between 1 and limit of them. It keeps waiting while the log
// is unavailable or the lease is temporarily invalid. It fails with the context's error, ErrClosed, ErrLost or
// ErrTaken.
func (s *Shard) NextEvents(ctx context.Context, limit int) ([]*RoutedEvent, error) {
	for {
		s.eventsPassed.Store(s.routed.From() - 1)
		msgs, err := s.events.next(ctx, limit)
		if err != nil {
			return nil, err
		}
		if len(msgs) > 0 && s.set.Syncer.Events(ctx, newestWithCopies(msgs)) != nil {
			s.events.close() // so that the same events are read again
			s.pause(ctx)
			continue
		}
		events := make([]*RoutedEvent, 0, len(msgs))
		for _, m := range msgs {
			events = s.handOut(events, m, s.routed.Give)
		}
		if len(events) > 0 {
			return events, nil
		}
	}
}

// handOut appends a message's event, unless give refuses it or it cannot be decoded.
func (s *Shard) handOut(events []*RoutedEvent, m shardbuffer.Message, give func(seq uint64) (settled []string, ok bool)) []*RoutedEvent {
	settled, ok := give(m.Seq)
	if !ok {
		return events
	}
	ev, err := eventOf(m)
	if err != nil {
		s.set.Jet.Undecodable(layout.Events, m.Seq, m.Subject, err)
		s.routed.Done(m.Seq)
		return events
	}
	return append(events, &RoutedEvent{Event: ev, Fresh: m.Seq > s.routed.Tip, settled: settled, of: s.routed, publication: m.Publication})
}

// eventOf returns a message's event, which it decodes if necessary.
func eventOf(m shardbuffer.Message) (*event.Event, error) {
	if m.Event != nil {
		return m.Event, nil
	}
	ev, err := layout.DecodeEvent(m.Data)
	if err == nil {
		ev.Seq = m.Seq
	}
	return ev, err
}

// Queued is an entry that was added to an integration's queue.
type Queued struct {
	Integration string
	Seq         uint64
}

// NextQueued waits for entries that were added to the work queue since the takeover. It returns only the newest entry
// of each integration, and the same errors as NextEvents. Use Integrations for the entries from before the takeover.
func (s *Shard) NextQueued(ctx context.Context) (entries []Queued, err error) {
	s.queuedPassed.Store(s.nextQueued - 1)
	msgs, err := s.queued.next(ctx, feedRoom)
	seen := map[string]bool{}
	for _, m := range slices.Backward(msgs) {
		s.nextQueued = max(s.nextQueued, m.Seq+1)
		if !seen[m.Subject] {
			seen[m.Subject] = true
			entries = append(entries, Queued{layout.IntegrationOf(m.Subject), m.Seq})
		}
	}
	return entries, err
}

// WorkVersion returns a number that changes within seconds of a write to the work queue of any shard. It makes no
// request. It returns 0 on a single node.
func (s *Shard) WorkVersion() uint64 { return s.set.newWork.position() }

// Integrations returns the sorted IDs of the shard's integrations that have entries in their queues.
func (s *Shard) Integrations(ctx context.Context) ([]string, error) {
	return s.set.Queue.IntegrationsWith(ctx, fmt.Sprintf("*.%d.*", s.number))
}
