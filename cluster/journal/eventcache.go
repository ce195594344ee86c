package journal

import (
	"bytes"
	"cmp"
	"context"
	"math"
	"strconv"
	"strings"
	"sync"

	"github.com/nats-io/nats.go"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/cluster/stream"
)

// recentBytes bounds the events of a shard that are kept for its owner, as what a consumer sends ahead is bounded.
const recentBytes = 2 << 20

// recent keeps what was just appended, for the owners of shards: in a log that only this process writes to, they need not read it
// from there again. The log acknowledges events in their order. Where an acknowledgement is missing, or an owner is too far behind,
// owners read the log until they have caught up.
type recent struct {
	mu     sync.Mutex
	last   uint64                 // the last event that was acknowledged; 0: none yet
	shards []*latest              // nil: nobody owns the shard
	coming map[*byte]*event.Event // those being appended, by where their JSON begins
}

func newRecent(shards int) *recent {
	return &recent{shards: make([]*latest, shards), coming: make(map[*byte]*event.Event)}
}

// latest are a shard's latest events. recent.mu guards them.
type latest struct {
	of     *recent
	floor  uint64 // all events of the shard above this one are here, or were given out
	events []message
	bytes  int
	more   chan struct{} // holds one
}

// message is what a stream holds at a sequence.
type message struct {
	seq     uint64
	subject string
	data    []byte
	event   *event.Event // nil: data is not decoded yet
}

// expect spares the owner of a shard decoding an event that is about to be appended, until done is called.
func (r *recent) expect(ev *event.Event, data []byte) (done func()) {
	if len(ev.Payload) == 0 {
		return func() {} // the log has null in its place
	}
	own := *ev
	own.Payload = bytes.Clone(ev.Payload) // the caller may use its bytes for the next one
	r.mu.Lock()
	defer r.mu.Unlock()
	r.coming[&data[0]] = &own
	return func() {
		r.mu.Lock()
		defer r.mu.Unlock()
		delete(r.coming, &data[0])
	}
}

// follow has events kept for a shard's next owner.
func (r *recent) follow(shard int) *latest {
	r.mu.Lock()
	defer r.mu.Unlock()
	l := &latest{of: r, floor: cmp.Or(r.last, math.MaxUint64), more: make(chan struct{}, 1)}
	r.shards[shard] = l
	return l
}

// missed has owners read the log, since there may be events whose acknowledgement did not come.
func (r *recent) missed() {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.last = 0
	r.begin(math.MaxUint64)
}

// stored takes every acknowledgement that the log gives, in order; nil: that of an unknown message.
func (r *recent) stored(m *nats.Msg, at stream.Ack) {
	if m == nil {
		r.missed()
		return
	}
	rest, ok := strings.CutPrefix(m.Subject, "ev.")
	if !ok || at.Duplicate {
		return
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.last == 0 || at.Seq != r.last+1 {
		r.begin(at.Seq - 1)
	}
	r.last = at.Seq
	number, _, _ := strings.Cut(rest, ".")
	shard, _ := strconv.Atoi(number) // eventSubject wrote it
	if l := r.shards[shard]; l != nil {
		l.add(message{at.Seq, m.Subject, m.Data, r.coming[&m.Data[0]]})
	}
}

// begin has all shards begin anew, above a floor.
func (r *recent) begin(floor uint64) {
	for _, l := range r.shards {
		if l != nil {
			l.drop(len(l.events))
			l.floor = floor
			l.wake()
		}
	}
}

func (l *latest) add(m message) {
	l.events = append(l.events, m)
	l.bytes += len(m.data)
	for l.bytes > recentBytes {
		l.floor = l.events[0].seq
		l.drop(1)
	}
	l.wake()
}

func (l *latest) wake() {
	select {
	case l.more <- struct{}{}:
	default:
	}
}

// drop forgets the first n.
func (l *latest) drop(n int) {
	for _, m := range l.events[:n] {
		l.bytes -= len(m.data)
	}
	clear(l.events[:n])
	l.events = l.events[n:]
}

// from returns up to limit events from a sequence on, and forgets those before; false: not all of these are here.
func (l *latest) from(seq uint64, limit int) ([]message, bool) {
	l.of.mu.Lock()
	defer l.of.mu.Unlock()
	if seq <= l.floor {
		return nil, false
	}
	gone := 0
	for gone < len(l.events) && l.events[gone].seq < seq {
		gone++
	}
	l.drop(gone)
	return append([]message(nil), l.events[:min(limit, len(l.events))]...), true
}

// next waits for events that follow on what was given out of the shard, and returns 1 to limit of them; none: the log has to be
// read.
func (l *latest) next(ctx context.Context, s *Shard, limit int) ([]message, error) {
	for {
		if err := cmp.Or(ctx.Err(), s.alive()); err != nil {
			return nil, err
		}
		changed := s.lease.Changed()
		if s.lease.Valid() {
			if found, all := l.from(s.routed.from(), max(limit, 1)); len(found) > 0 || !all {
				return found, nil
			}
		}
		select {
		case <-l.more:
		case <-changed:
		case <-ctx.Done():
		case <-s.life.Done():
		case <-s.j.closed:
		}
	}
}
