package actors

import (
	"context"
	"errors"
	"sync"
	"sync/atomic"
	"time"

	"github.com/wedsync/wedsync/actors/internal/deps"
	"github.com/wedsync/wedsync/actors/internal/pool"
	"github.com/wedsync/wedsync/cluster/journal"
)

// workers is a group of goroutines that can be cancelled and waited for together.
type workers struct {
	run    *pool.Pool
	ctx    context.Context
	cancel context.CancelFunc
	mu     sync.Mutex
	closed bool
	wg     sync.WaitGroup
}

func newWorkers(run *pool.Pool) *workers {
	ctx, cancel := context.WithCancel(context.Background())
	return &workers{run: run, ctx: ctx, cancel: cancel}
}

// Go runs work in its own goroutine and returns true. After finish has been called, it returns false instead.
func (w *workers) Go(work func(ctx context.Context)) bool {
	w.mu.Lock()
	defer w.mu.Unlock()
	if w.closed {
		return false
	}
	w.wg.Add(1)
	w.run.Schedule(func() {
		defer w.wg.Done()
		work(w.ctx)
	})
	return true
}

// finish stops accepting work and waits for all running work to return. If ctx is done first, it cancels the work.
func (w *workers) finish(ctx context.Context) {
	w.mu.Lock()
	w.closed = true
	w.mu.Unlock()
	stop := context.AfterFunc(ctx, w.cancel)
	w.wg.Wait()
	stop()
	w.cancel()
}

// credit limits the number of items between the log and the actors that process them. Only one goroutine may take
// credit, but any may give it back.
type credit struct {
	free  atomic.Int64
	given chan struct{} // signaled when credit is given back
}

func newCredit(n int) *credit {
	c := &credit{given: make(chan struct{}, 1)}
	c.free.Store(int64(n))
	return c
}

// take waits for credit and takes up to limit. It returns 0 if ctx is done first.
func (c *credit) take(ctx context.Context, limit int) int {
	for {
		if n := min(c.free.Load(), int64(limit)); n > 0 {
			c.free.Add(-n)
			return int(n)
		}
		if deps.Await(ctx, c.given) != nil {
			return 0
		}
	}
}

func (c *credit) give(n int) {
	c.free.Add(int64(n))
	deps.Signal(c.given)
}

// The delays between attempts to use the log, which double.
const (
	minPause = 50 * time.Millisecond
	maxPause = 2 * time.Second
)

// persist calls write until it succeeds, ctx is done or the lease is lost. write must be safe to repeat.
func (s *System) persist(ctx context.Context, what string, write func(context.Context) error) error {
	for wait := minPause; ; wait = min(2*wait, maxPause) {
		err := write(ctx)
		if err == nil || ctx.Err() != nil || errors.Is(err, journal.ErrLost) {
			return err
		}
		s.metrics.retries.Inc()
		s.log.Warn().Err(err).Dur("again_in", wait).Msgf("%s: the log request failed; retrying", what)
		if !deps.Pause(ctx, wait) {
			return ctx.Err()
		}
	}
}

// fullFor is how long the health of an integration mentions a refused write. The write is retried sooner.
const fullFor = 3 * maxPause

// fullLog is the error with which a full log refused a delivery's result.
type fullLog struct {
	why string
	at  time.Time
}

// noteFull remembers an error if it means that the log has no room for an integration's results.
func (s *System) noteFull(integration string, err error) {
	if errors.Is(err, journal.ErrFull) {
		s.full.Store(integration, fullLog{err.Error(), s.cfg.Now()})
	}
}

// logFull returns why the log refuses an integration's results, or "" if it does not.
func (s *System) logFull(integration string) string {
	v, _ := s.full.Load(integration)
	if f, ok := v.(fullLog); ok && s.cfg.Now().Sub(f.at) < fullFor {
		return f.why
	}
	return ""
}
