package journal

import (
	"context"
	"fmt"
	"slices"
	"strconv"
	"sync"
	"sync/atomic"
	"time"

	"github.com/nats-io/nats.go"

	"github.com/wedsync/wedsync/actors/event"
)

// Shard hands out the work of one shard. NextEvents, NextDeliveries and Release may run concurrently with each
// other, but each must be called from only one goroutine.
type Shard struct {
	number int
	j      *Journal
	lease  *Lease
	routed *routed
	events *reader
	latest *latest // nil: others append, too
	done   *remover
	work   *reader

	life    context.Context // ends when nothing is given out any more
	stop    context.CancelFunc
	stopped sync.Once
	why     error // set before life ends
	once    sync.Once

	held    *nats.Subscription
	nextDue atomic.Int64             // of what is held, in Unix milliseconds
	windows map[string]time.Duration // of the digests that are open, by subject; Release's alone
	earlier chan struct{}            // something is due before
}

// place is where a shard that was taken over here stands.
type place struct {
	mu    sync.Mutex // held to take it over
	shard *Shard
}

func (p *place) close() {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.shard != nil {
		p.shard.Close()
	}
}

// settleTimeout bounds the wait for what was done to be noted; what was not comes again.
const settleTimeout = 2 * time.Second

// takeOverTry is how long the log may take to answer when a shard is taken over, before it is asked again: while
// it elects a leader, it answers nothing that was asked before.
const takeOverTry = 2 * time.Second

// Shard takes over shard n under its lease. Work that was handed out earlier but not acknowledged is redelivered
// first, in order. Any earlier Shard for n from this journal is closed. It fails with ErrLost if the lease is
// not valid, and with ErrUnavailable if the log does not respond in time.
func (j *Journal) Shard(ctx context.Context, n int, lease *Lease) (*Shard, error) {
	if n < 0 || n >= j.cfg.Shards || lease.Name != ShardLease(n) {
		return nil, fmt.Errorf("shard %d with lease %s: the shard number must be below %d and match the lease", n, lease.Name, j.cfg.Shards)
	}
	place := &j.shards[n]
	place.mu.Lock()
	defer place.mu.Unlock()
	if err := j.alive(); err != nil {
		return nil, err
	}
	if place.shard != nil {
		place.shard.Close()
	}
	if !lease.Valid() {
		return nil, fmt.Errorf("taking over shard %d: %w", n, ErrLost)
	}
	ctx, cancel := context.WithTimeout(ctx, takeOverTry)
	defer cancel()
	s, err := j.takeOver(ctx, n, lease)
	if err != nil {
		return nil, j.fail("taking over shard "+strconv.Itoa(n), err)
	}
	place.shard = s
	return s, nil
}

func (j *Journal) takeOver(ctx context.Context, n int, lease *Lease) (_ *Shard, err error) {
	s := &Shard{number: n, j: j, lease: lease}
	s.life, s.stop = context.WithCancel(context.Background())
	defer func() {
		if err != nil {
			s.stop()
		}
	}()
	if s.routed, err = j.openRouted(ctx, s); err != nil {
		return nil, err
	}
	if err = s.watchHeld(); err != nil {
		s.routed.close(0)
		return nil, err
	}
	j.learnEnded(ctx)
	s.done = newRemover(s)
	s.events = &reader{s: s, stream: streamEvents, filter: eventsOf(n), from: s.routed.from}
	if j.mode == modeStandalone {
		s.latest = j.recent.follow(n)
	}
	s.work = &reader{s: s, stream: streamWork, filter: workOf(n), from: s.done.from}
	return s, nil
}

// Close stops handing out work. Unacknowledged work is redelivered after the next takeover. Calls in progress
// fail with ErrClosed. Close may be called more than once.
func (s *Shard) Close() {
	s.end(ErrClosed)
	s.once.Do(func() {
		s.events.close()
		s.work.close()
		_ = s.held.Unsubscribe()
		settle := settleTimeout
		if !s.lease.Valid() { // the next owner does not wait for it
			settle = 0
		}
		var settling sync.WaitGroup
		settling.Go(func() { s.routed.close(settle) })
		settling.Go(func() { s.done.close(settle) })
		settling.Wait()
	})
}

// end has nothing given out any more, for the first reason that is given.
func (s *Shard) end(why error) {
	s.stopped.Do(func() {
		s.why = why
		s.stop()
	})
}

// alive returns why nothing is given out any more.
func (s *Shard) alive() error {
	select {
	case <-s.life.Done():
		return fmt.Errorf("shard %d: %w", s.number, s.why)
	case <-s.j.closed:
		return ErrClosed
	default:
	}
	if s.lease.Lost() {
		return fmt.Errorf("shard %d: %w", s.number, ErrLost)
	}
	return nil
}

// pause waits before the log is asked for work again.
func (s *Shard) pause(ctx context.Context) {
	t := time.NewTimer(retryEvery)
	defer t.Stop()
	select {
	case <-t.C:
	case <-ctx.Done():
	case <-s.life.Done():
	case <-s.j.closed:
	}
}

// RoutedEvent is an event to route. It is redelivered after a takeover unless it is acknowledged.
type RoutedEvent struct {
	Event *event.Event
	// Fresh is true if no earlier owner of the shard, including this node before a restart, can have processed
	// the event.
	Fresh bool

	settled []string // ids of its deliveries that Settle was called for before the shard was taken over
	of      *routed
}

// Ack marks the event as routed. It does not wait for the log, so the event may be redelivered after a crash.
func (e *RoutedEvent) Ack() { e.of.done(e.Event.Seq) }

// Settle marks one of the event's deliveries as finished, so that it is skipped if the event is redelivered.
// Like Ack, it does not wait for the log.
func (e *RoutedEvent) Settle(delivery string) { e.of.settle(e.Event.Seq, delivery) }

// Ended reports whether one of the event's deliveries can be skipped, because it had finished or was passed to
// Settle before the takeover.
func (e *RoutedEvent) Ended(delivery string) bool {
	return !e.Fresh && (slices.Contains(e.settled, delivery) || e.of.s.j.ended.has(delivery, 0))
}

// Recorded reports whether a record with the given id was stored shortly before the takeover.
func (e *RoutedEvent) Recorded(id string) bool { return !e.Fresh && e.of.s.j.ended.knows(id) }

// Work is a delivery to send. It is redelivered after a takeover unless it is acknowledged.
type Work struct {
	Seq      uint64 // position in the work queue
	Delivery *event.Delivery
	of       *remover
}

// Ack marks the delivery as finished. It does not wait for the log, so the delivery may be redelivered after a
// crash. If the shard has been closed, Ack instead removes the delivery from the log synchronously.
func (w *Work) Ack() error { return w.of.finish(w.Seq) }

// NextEvents waits for events to route and returns between 1 and limit of them. It keeps waiting while the log
// is unavailable or the lease is temporarily invalid. It fails with the context's error, ErrClosed, ErrLost or
// ErrTaken.
func (s *Shard) NextEvents(ctx context.Context, limit int) ([]*RoutedEvent, error) {
	for {
		msgs, err := s.nextEvents(ctx, limit)
		if err != nil {
			return nil, err
		}
		events := make([]*RoutedEvent, 0, len(msgs))
		for _, m := range msgs {
			settled, ok := s.routed.give(m.seq)
			if !ok {
				continue
			}
			ev, err := m.event, error(nil)
			if ev == nil {
				ev, err = decodeEvent(m.data)
			}
			if err != nil {
				s.j.logUndecodable(streamEvents, m.seq, m.subject, err)
				s.routed.done(m.seq)
				continue
			}
			ev.Seq = m.seq
			events = append(events, &RoutedEvent{Event: ev, Fresh: m.seq > s.routed.tip, settled: settled, of: s.routed})
		}
		if len(events) > 0 {
			return events, nil
		}
	}
}

// nextEvents returns events that were just appended here, or else what the log has.
func (s *Shard) nextEvents(ctx context.Context, limit int) ([]message, error) {
	if s.latest != nil {
		if msgs, err := s.latest.next(ctx, s, limit); err != nil || len(msgs) > 0 {
			s.events.close()
			return msgs, err
		}
	}
	return s.events.next(ctx, limit)
}

// NextDeliveries waits for deliveries to send and returns between 1 and limit of them. It removes deliveries
// that cannot be decoded from the log. It returns the same errors as NextEvents.
func (s *Shard) NextDeliveries(ctx context.Context, limit int) ([]*Work, error) {
	for {
		msgs, err := s.work.next(ctx, limit)
		if err != nil {
			return nil, err
		}
		works := make([]*Work, 0, len(msgs))
		for _, m := range msgs {
			if !s.done.give(m.seq) {
				continue
			}
			d, err := decodeDelivery(m.data)
			if err != nil {
				s.j.logUndecodable(streamWork, m.seq, m.subject, err)
			}
			// What had ended has only to leave the queue. A profile is sent again: its sync is told after the record.
			if err != nil || d.Profile == "" && s.j.ended.has(d.ID, d.Replay) {
				_ = s.done.finish(m.seq)
				continue
			}
			works = append(works, &Work{m.seq, d, s.done})
		}
		if len(works) > 0 {
			return works, nil
		}
	}
}
