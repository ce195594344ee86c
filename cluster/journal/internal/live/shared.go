package live

import (
	"context"
	"encoding/json"
	"hash/maphash"
	"runtime"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/nats-io/nats.go"
	"github.com/nats-io/nuid"
	"github.com/rs/zerolog"

	"github.com/wedsync/wedsync/cluster/journal/internal/evsubject"
	"github.com/wedsync/wedsync/cluster/journal/internal/jsclient"
	"github.com/wedsync/wedsync/cluster/stream"
)

// Config configures a Shared.
type Config struct {
	Log      *jsclient.Client // its Sub connection receives the events
	Pub      *nats.Conn       // sends them
	EventAge time.Duration    // how long the log keeps events
	Rank     func() Rank      // this node's current rank
	Logger   zerolog.Logger
}

// Shared delivers the broadcaster's events to listeners, and is the broadcaster if needed. Subscriptions share a few
// queues, each with one goroutine, so that ten thousand subscriptions do not need ten thousand goroutines.
type Shared struct {
	cfg     Config
	id      string
	lanes   []chan *nats.Msg
	seed    maphash.Seed
	life    context.Context // done after Close
	stop    context.CancelFunc
	running sync.WaitGroup

	heads  heads
	rival  atomic.Pointer[rival]
	beatAt atomic.Pointer[time.Time] // when the last beat arrived, including this node's own

	mu      sync.RWMutex
	subs    map[*nats.Subscription]*listener
	dropped uint64 // events dropped by subscriptions that have since stopped
}

var _ Hub = (*Shared)(nil)

// NewShared starts a hub at the current end of the log.
func NewShared(ctx context.Context, cfg Config) (*Shared, error) {
	_, end, err := cfg.Log.Bounds(ctx, cfg.Log.Main)
	if err != nil {
		return nil, err
	}
	l := &Shared{cfg: cfg, id: nuid.Next(), seed: maphash.MakeSeed(), heads: heads{age: cfg.EventAge}, subs: make(map[*nats.Subscription]*listener)}
	now := time.Now()
	l.heads.restart(end, now)
	l.beatAt.Store(&now)
	l.rival.Store(&rival{})
	for subject, handle := range map[string]nats.MsgHandler{beatPrefix + "*": l.hearBeat, erasedSubject: l.hearErased} {
		if _, err := cfg.Log.Sub.Subscribe(subject, handle); err != nil { // ends with the connection
			return nil, err
		}
	}
	l.life, l.stop = context.WithCancel(context.WithoutCancel(ctx))
	for range min(runtime.GOMAXPROCS(0), 4) {
		lane := make(chan *nats.Msg, laneSize)
		l.lanes = append(l.lanes, lane)
		l.running.Go(func() { l.run(lane) })
	}
	l.running.Go(func() { l.standBy(l.life) })
	return l, nil
}

// Listen implements Hub.
func (l *Shared) Listen(subject string, fn func(Entry)) (_ func(), err error) {
	log := l.cfg.Log
	entry := &listener{fn: fn, last: l.heads.end()}
	// A new broadcaster repeats some events. A pattern's client has no position by which to recognize those that it
	// received on another node.
	if strings.ContainsAny(subject, "*>") {
		if _, entry.last, err = log.Bounds(l.life, log.Main); err != nil {
			return nil, err
		}
	}
	sub, err := log.Sub.ChanSubscribe(subject, l.lanes[maphash.String(l.seed, subject)%uint64(len(l.lanes))])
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
	if err := log.Retrier.Read(context.Background(), stream.TryTimeout, log.Sub.FlushWithContext); err != nil {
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
		case <-l.life.Done():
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
	e, err := decodeEntry(m.Data)
	if err != nil {
		l.cfg.Logger.Error().Err(err).Str("subject", m.Subject).Msg("skipping a broadcast event that cannot be decoded")
		return
	}
	if e.Seq > to.last {
		to.last, e.Channel = e.Seq, evsubject.LiveChannel(m.Subject)
		to.fn(e)
	}
}

// Recent implements Hub.
func (l *Shared) Recent(channels []string, after uint64) (newest map[string]uint64, upTo uint64, ok bool) {
	if time.Since(*l.beatAt.Load()) > staleAfter {
		return nil, after, false
	}
	return l.heads.recent(channels, after)
}

// erasedPage is the number of sequences in one message about erased events.
const erasedPage = 16 << 10

// Forget implements Hub. If the broadcaster misses the message, some clients may be asked to resubscribe once.
func (l *Shared) Forget(erased []uint64) {
	l.heads.forget(erased)
	for page := range slices.Chunk(erased, erasedPage) {
		data, _ := json.Marshal(page) // numbers always encode
		if err := l.cfg.Pub.Publish(erasedSubject, data); err != nil {
			l.cfg.Logger.Warn().Err(err).Msg("failed to notify the other nodes of erased events")
			return
		}
	}
}

func (l *Shared) hearErased(m *nats.Msg) {
	var erased []uint64
	if err := json.Unmarshal(m.Data, &erased); err != nil {
		l.cfg.Logger.Error().Err(err).Msg("skipping a list of erased events that cannot be decoded")
		return
	}
	l.heads.forget(erased)
}

// Close implements Hub. Call it before closing the connections, so that the next broadcaster need not wait.
func (l *Shared) Close() {
	l.stop()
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
