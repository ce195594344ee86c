package live

import (
	"context"
	"hash/maphash"
	"runtime"
	"sync"

	"github.com/nats-io/nats.go"
	"github.com/rs/zerolog"

	"github.com/wedsync/wedsync/cluster/journal/internal/evsubject"
	"github.com/wedsync/wedsync/cluster/journal/internal/jsclient"
	"github.com/wedsync/wedsync/cluster/stream"
)

// Shared delivers the events that JetStream republishes to listeners. Subscriptions share a few queues,
// each with one goroutine, so that ten thousand subscriptions do not need ten thousand goroutines.
type Shared struct {
	nc      *nats.Conn
	retrier *stream.Retrier
	log     zerolog.Logger
	lanes   []chan *nats.Msg
	seed    maphash.Seed
	quit    chan struct{}
	running sync.WaitGroup

	mu      sync.RWMutex
	subs    map[*nats.Subscription]*listener
	dropped uint64 // events dropped by subscriptions that have since stopped
}

var _ Hub = (*Shared)(nil)

// NewShared starts a hub that subscribes on nc.
func NewShared(nc *nats.Conn, retrier *stream.Retrier, log zerolog.Logger) *Shared {
	l := &Shared{nc: nc, retrier: retrier, log: log, seed: maphash.MakeSeed(), quit: make(chan struct{}), subs: make(map[*nats.Subscription]*listener)}
	for range min(runtime.GOMAXPROCS(0), 4) {
		lane := make(chan *nats.Msg, laneSize)
		l.lanes = append(l.lanes, lane)
		l.running.Go(func() { l.run(lane) })
	}
	return l
}

// Listen implements Hub.
func (l *Shared) Listen(subject string, fn func(Entry)) (func(), error) {
	lane := l.lanes[maphash.String(l.seed, subject)%uint64(len(l.lanes))]
	entry := &listener{fn: fn}
	sub, err := l.nc.ChanSubscribe(subject, lane)
	if err != nil {
		return nil, err
	}
	l.mu.Lock()
	l.subs[sub] = entry
	l.mu.Unlock()
	stop := func() {
		if entry.stopped.CompareAndSwap(false, true) {
			l.drop(sub)
		}
	}
	// Flush, so that the server knows of the subscription before Listen returns.
	if err := l.retrier.Read(context.Background(), stream.TryTimeout, l.nc.FlushWithContext); err != nil {
		stop()
		return nil, err
	}
	return stop, nil
}

func (l *Shared) drop(sub *nats.Subscription) {
	missed := missedBy(sub)
	_ = sub.Unsubscribe()
	l.mu.Lock()
	defer l.mu.Unlock()
	l.dropped += missed
	delete(l.subs, sub)
}

func (l *Shared) run(lane <-chan *nats.Msg) {
	for {
		select {
		case m := <-lane:
			l.deliver(m)
		case <-l.quit:
			return
		}
	}
}

func (l *Shared) deliver(m *nats.Msg) {
	l.mu.RLock()
	to := l.subs[m.Sub]
	l.mu.RUnlock()
	if to == nil || to.stopped.Load() {
		return
	}
	e, err := entryOf(m)
	if err != nil {
		l.log.Error().Err(err).Str("subject", m.Subject).Msg("skipping a republished event that cannot be decoded")
		return
	}
	to.fn(e)
}

func entryOf(m *nats.Msg) (Entry, error) {
	seq, err := jsclient.HeaderNumber(m.Header, "Nats-Sequence")
	if err != nil {
		return Entry{}, err
	}
	prev, err := jsclient.HeaderNumber(m.Header, "Nats-Last-Sequence")
	if err != nil {
		return Entry{}, err
	}
	return Entry{Seq: seq, Prev: prev, Channel: evsubject.LiveChannel(m.Subject), Data: m.Data}, nil
}

// Close implements Hub. Close the connection first.
func (l *Shared) Close() {
	close(l.quit)
	l.running.Wait()
}

// Dropped implements Hub.
func (l *Shared) Dropped() uint64 {
	l.mu.RLock()
	defer l.mu.RUnlock()
	n := l.dropped
	for sub := range l.subs {
		n += missedBy(sub)
	}
	return n
}

func missedBy(sub *nats.Subscription) uint64 {
	n, err := sub.Dropped()
	if err != nil || n < 0 {
		return 0
	}
	return uint64(n)
}
