package live

import (
	"bytes"
	"context"
	"maps"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/cespare/xxhash/v2"
	"github.com/nats-io/nats-server/v2/server/gsl"

	"github.com/wedsync/wedsync/cluster/journal/internal/evsubject"
)

// Local delivers the events that are passed to Publish. A single node uses it because republishing is expensive:
// for each event, JetStream reads the channel's previous event and its 8 MB block, even if there is no listener.
type Local struct {
	listeners *gsl.GenericSublist[*listener]
	lane      chan call
	dropped   atomic.Uint64
	stop      context.CancelFunc
	running   sync.WaitGroup

	mu    sync.Mutex
	heads channelHeads
}

var _ Hub = (*Local)(nil)

// call is a queued call of a listener.
type call struct {
	to    *listener
	entry Entry
}

// NewLocal starts a hub for a log that keeps events for eventAge. The hub calls sync before it passes an event to a
// listener, and drops the event if sync fails.
func NewLocal(eventAge time.Duration, sync func(ctx context.Context, seq uint64) error) *Local {
	ctx, stop := context.WithCancel(context.Background())
	l := &Local{listeners: gsl.NewSublist[*listener](), lane: make(chan call, laneSize), stop: stop, heads: channelHeads{age: eventAge}}
	l.running.Go(func() { l.run(ctx, sync) })
	return l
}

// Listen implements Hub.
func (l *Local) Listen(filter string, fn func(Entry)) (func(), error) {
	filter = "ev.*." + strings.TrimPrefix(filter, "live.")
	to := &listener{fn: fn}
	return func() {
		if to.stopped.CompareAndSwap(false, true) {
			_ = l.listeners.Remove(filter, to) // fails only if Insert failed
		}
	}, l.listeners.Insert(filter, to)
}

// Publish queues an event for the listeners of its channel. Events must be published in sequence order.
func (l *Local) Publish(seq uint64, subject string, data []byte) {
	l.mu.Lock()
	defer l.mu.Unlock()
	prev := l.heads.swap(subject, seq, time.Now())
	l.listeners.Match(subject, func(to *listener) {
		select {
		case l.lane <- call{to, Entry{Seq: seq, Prev: prev, Channel: evsubject.Channel(subject), Data: bytes.Clone(data)}}:
		default:
			l.dropped.Add(1)
		}
	})
}

// Forget makes sure that no later Entry.Prev names one of the erased events, because a client would see that as a
// gap. erased must be sorted.
func (l *Local) Forget(erased []uint64) {
	l.mu.Lock()
	defer l.mu.Unlock()
	for _, generation := range []map[uint64]uint64{l.heads.current, l.heads.previous} {
		maps.DeleteFunc(generation, func(_, seq uint64) bool {
			_, found := slices.BinarySearch(erased, seq)
			return found
		})
	}
}

// Dropped implements Hub.
func (l *Local) Dropped() uint64 { return l.dropped.Load() }

// Close implements Hub.
func (l *Local) Close() {
	l.stop()
	l.running.Wait()
}

func (l *Local) run(ctx context.Context, sync func(context.Context, uint64) error) {
	for {
		select {
		case c := <-l.lane:
			if sync(ctx, c.entry.Seq) != nil {
				l.dropped.Add(1) // the listener detects the gap from the next entry's Prev
			} else if !c.to.stopped.Load() {
				c.to.fn(c.entry)
			}
		case <-ctx.Done():
			return
		}
	}
}

// channelHeads maps the hash of each channel's subject to the sequence of its newest event. It keeps two
// generations, so it remembers a channel for at least age and still forgets idle channels.
type channelHeads struct {
	age               time.Duration
	current, previous map[uint64]uint64
	rotated           time.Time // when the current generation began
}

// swap records a channel's newest event. It returns the event before it, or 0 if that is unknown.
func (h *channelHeads) swap(subject string, seq uint64, now time.Time) uint64 {
	if h.current == nil || now.Sub(h.rotated) >= h.age {
		h.current, h.previous, h.rotated = map[uint64]uint64{}, h.current, now
	}
	hash := xxhash.Sum64String(subject)
	before := max(h.current[hash], h.previous[hash])
	h.current[hash] = seq
	return before
}
