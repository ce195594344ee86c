package journal

import (
	"bytes"
	"context"
	"maps"
	"math"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/cespare/xxhash/v2"
	"github.com/nats-io/nats-server/v2/server/gsl"
	"github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/jetstream"

	"github.com/wedsync/wedsync/cluster/journal/internal/evsubject"
	"github.com/wedsync/wedsync/cluster/journal/internal/jsclient"
	"github.com/wedsync/wedsync/cluster/stream"
)

// acknowledged hands events to their listeners as the log acknowledges them, where only this process writes to the log. To
// republish an event, JetStream reads the channel's previous one, and with it a block of 8 MB, even if nobody listens.
//
// The log acknowledges events in their order. Where an acknowledgement is missing, events are read from the log until it has no more.
type acknowledged struct {
	j         *Journal
	listeners *gsl.GenericSublist[*listener]
	lane      chan heard
	behind    chan struct{} // holds one while the log is to be read
	dropped   atomic.Uint64
	running   sync.WaitGroup
	stop      context.CancelFunc

	mu       sync.Mutex
	last     uint64 // all events up to this one were handed on, or are from before the log was opened
	previous previous
}

var _ live = (*acknowledged)(nil)

// heard is an event on its way to a listener.
type heard struct {
	by    *listener
	entry Entry
}

func newAcknowledged(j *Journal) *acknowledged {
	return &acknowledged{
		j: j, listeners: gsl.NewSublist[*listener](), lane: make(chan heard, laneSize), behind: make(chan struct{}, 1),
		stop: func() {}, previous: previous{kept: j.cfg.EventAge},
	}
}

// start hands on the events that are appended from now on, until close.
func (a *acknowledged) start(ctx context.Context) error {
	_, last, err := a.j.bounds(ctx, streamEvents)
	if err != nil {
		return err
	}
	a.mu.Lock()
	a.last = last
	a.mu.Unlock()
	ctx, a.stop = context.WithCancel(context.WithoutCancel(ctx))
	a.running.Go(func() { a.call(ctx) })
	a.running.Go(func() { a.catchUp(ctx) })
	return nil
}

func (a *acknowledged) close() {
	a.stop()
	a.running.Wait()
}

func (a *acknowledged) missed() uint64 { return a.dropped.Load() }

func (a *acknowledged) listen(subject string, fn func(Entry)) (func(), error) {
	subject = "ev.*." + strings.TrimPrefix(subject, "live.")
	l := &listener{fn: fn}
	return func() {
		if l.stopped.CompareAndSwap(false, true) {
			_ = a.listeners.Remove(subject, l) // it is there
		}
	}, a.listeners.Insert(subject, l)
}

// stored takes every acknowledgement that the log gives, in order; nil: one may be missing.
func (a *acknowledged) stored(m *nats.Msg, at stream.Ack) {
	if m == nil {
		a.fallBehind()
		return
	}
	if !strings.HasPrefix(m.Subject, "ev.") {
		return
	}
	a.mu.Lock()
	defer a.mu.Unlock()
	switch {
	case at.Seq <= a.last:
	case at.Seq == a.last+1 && !at.Duplicate:
		a.handOn(at.Seq, m.Subject, m.Data)
	default:
		a.fallBehind()
	}
}

// fallBehind has the log read, once more if it is being read.
func (a *acknowledged) fallBehind() {
	select {
	case a.behind <- struct{}{}:
	default:
	}
}

// catchUp reads the events behind the last one that was handed on, whenever some may be missing, until ctx ends.
func (a *acknowledged) catchUp(ctx context.Context) {
	for {
		select {
		case <-a.behind:
		case <-ctx.Done():
			return
		}
		a.mu.Lock()
		after := a.last
		a.mu.Unlock()
		_, _, err := a.j.jet.ScanReplica(ctx, streamEvents, "ev.*.>", after, math.MaxInt, func(m *jetstream.RawStreamMsg) {
			a.mu.Lock()
			defer a.mu.Unlock()
			if m.Sequence > a.last {
				a.handOn(m.Sequence, m.Subject, m.Data)
			}
		})
		if err != nil && a.j.alive() == nil {
			a.j.log.Warn().Err(err).Msg("failed to read events that listeners may have missed; retrying")
			jsclient.Pause(ctx, time.Second)
			a.fallBehind()
		}
	}
}

// handOn queues an event for those who listen to its channel. The caller holds mu.
func (a *acknowledged) handOn(seq uint64, subject string, data []byte) {
	a.last = seq
	prev := a.previous.swap(subject, seq, time.Now())
	a.listeners.Match(subject, func(l *listener) {
		select {
		case a.lane <- heard{l, Entry{Seq: seq, Prev: prev, Channel: evsubject.Channel(subject), Data: bytes.Clone(data)}}:
		default:
			a.dropped.Add(1)
		}
	})
}

// erased forgets events, given in order. A client would take an entry whose Prev is an erased event for a gap.
func (a *acknowledged) erased(seqs []uint64) {
	a.mu.Lock()
	defer a.mu.Unlock()
	for _, known := range []map[uint64]uint64{a.previous.lately, a.previous.earlier} {
		maps.DeleteFunc(known, func(_, seq uint64) bool {
			_, found := slices.BinarySearch(seqs, seq)
			return found
		})
	}
}

// call calls the listeners' functions, until ctx ends.
func (a *acknowledged) call(ctx context.Context) {
	for {
		select {
		case h := <-a.lane:
			if !h.by.stopped.Load() {
				h.by.fn(h.entry)
			}
		case <-ctx.Done():
			return
		}
	}
}

// previous is the sequence of each channel's latest event, by the hash of its subject. It knows a channel for at least as long as
// the log keeps the event.
type previous struct {
	kept            time.Duration
	lately, earlier map[uint64]uint64
	turned          time.Time // when lately began
}

// swap notes a channel's latest event and returns the one before it; 0: there is none since the log was opened.
func (p *previous) swap(subject string, seq uint64, now time.Time) uint64 {
	if p.lately == nil || now.Sub(p.turned) >= p.kept {
		p.lately, p.earlier, p.turned = map[uint64]uint64{}, p.lately, now
	}
	hash := xxhash.Sum64String(subject)
	before := max(p.lately[hash], p.earlier[hash])
	p.lately[hash] = seq
	return before
}
