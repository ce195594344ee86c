package ws

import (
	"context"
	"sync"
	"time"

	"github.com/rs/zerolog"
	"golang.org/x/sync/semaphore"

	"github.com/wedsync/wedsync/edge/ws/internal/livelist"
)

// hub keeps one feed for each channel or pattern that has subscribers. It is safe for concurrent use.
//
// The lock order is hub, feed, client, send buffer. The log is never called while one of these locks is held.
type hub struct {
	journal  Log
	cfg      Config
	log      zerolog.Logger
	metrics  *metrics
	ctx      context.Context // parent context of tasks and commands
	cancel   context.CancelFunc
	arrivals *arrivals
	reading  *semaphore.Weighted // limits the log reads of catching-up clients
	tasks    sync.WaitGroup      // the sweep, repairs, calls, and clients that catch up
	shared   shared[logBounds]
	ages     ages // used only by the sweep

	lists      *livelist.Updater   // nil without Config.Weddings
	stateReads *semaphore.Weighted // limits the reads of state feeds
	unreadable zerolog.Logger      // limited to one line a minute, because an outage affects every state feed

	mu     sync.Mutex
	feeds  map[string]*feed
	states map[string]*stateFeed // by wedding ID or alias
}

func newHub(cfg Config, m *metrics) (*hub, error) {
	h := &hub{journal: cfg.Log, cfg: cfg, log: cfg.Logger, metrics: m, feeds: make(map[string]*feed), reading: semaphore.NewWeighted(readers), ages: ages{every: cfg.LogAge / 4}}
	h.states, h.stateReads = make(map[string]*stateFeed), semaphore.NewWeighted(readers)
	h.unreadable = cfg.Logger.Sample(&zerolog.BurstSampler{Burst: 1, Period: time.Minute})
	h.ctx, h.cancel = context.WithCancel(context.Background())
	var err error
	if h.arrivals, err = newArrivals(h); err != nil {
		h.cancel()
		return nil, err
	}
	if cfg.Nodes != nil {
		cfg.Nodes.Handle(kindPresence, h.serve)
		cfg.Nodes.Handle(kindRooms, h.serveRooms)
	}
	if cfg.Weddings != nil {
		h.lists = livelist.New(cfg.Weddings, cfg.Now, cfg.CommandTimeout, h.unreadable)
		h.tasks.Go(func() { h.lists.Run(h.ctx) })
	}
	h.tasks.Go(h.sweep)
	return h, nil
}

// stop stops the hub's goroutines and waits for them. All subscribers must have left.
func (h *hub) stop() {
	h.cancel()
	h.tasks.Wait()
	h.arrivals.close()
}

// enter returns the feed for a channel or pattern, opening it if necessary. After a successful call, the caller
// must call exit once.
func (h *hub) enter(ctx context.Context, name string, pattern bool) (*feed, error) {
	h.mu.Lock()
	f, known := h.feeds[name]
	if !known {
		f = &feed{hub: h, name: name, pattern: pattern, opened: make(chan struct{}), buffering: !pattern}
		h.feeds[name] = f
		h.metrics.feeds.Set(float64(len(h.feeds)))
	}
	f.refs++
	h.mu.Unlock()

	if !known {
		h.arrivals.occupy(f) // first, so that the log has processed it when the feed is open
		f.err = f.open()
		close(f.opened)
	}
	select {
	case <-f.opened:
	case <-ctx.Done():
		h.exit(f)
		return nil, ctx.Err()
	}
	if f.err != nil {
		h.exit(f)
		return nil, f.err
	}
	return f, nil
}

// exit releases a feed. The last release closes it.
func (h *hub) exit(f *feed) {
	h.mu.Lock()
	f.refs--
	last := f.refs == 0
	if last {
		h.remove(f)
	}
	h.mu.Unlock()
	if last {
		f.close()
		h.arrivals.vacate(f)
	}
}

// remove unregisters a feed, so that the next subscriber opens a new one. The caller must hold h.mu.
func (h *hub) remove(f *feed) {
	if h.feeds[f.name] == f {
		delete(h.feeds, f.name)
		h.metrics.feeds.Set(float64(len(h.feeds)))
	}
}

// leave removes a subscription from its feed. Later calls do nothing.
func (h *hub) leave(s *subscription) {
	if s.left.Swap(true) {
		return
	}
	defer h.metrics.subscriptions.Dec()
	if s.state != nil {
		s.state.leave(s)
		return
	}
	h.arrivals.unwatch(s)
	if s.feed.drop(s) {
		h.arrivals.note(s, true)
	}
	h.exit(s.feed)
}

// giveUp closes a feed whose gap could not be repaired. Its subscribers are asked to resubscribe, and recover
// what they can.
func (h *hub) giveUp(f *feed, why error) {
	h.mu.Lock()
	h.remove(f)
	h.mu.Unlock()
	lost := f.close()
	h.metrics.gaps.WithLabelValues("lost").Inc()
	h.log.Error().Err(why).Str("channel", f.name).Int("subscribers", len(lost)).
		Msg("cannot repair a gap in the live feed; asking subscribers to resubscribe")
	for _, s := range lost {
		s.client.lose(s, UnsubscribeInsufficient, "insufficient state")
	}
}
