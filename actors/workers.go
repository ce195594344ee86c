package actors

import (
	"context"
	"sync"

	"github.com/wedsync/wedsync/actors/internal/pool"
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
	mu    sync.Mutex
	free  int
	given chan struct{} // signaled when credit is given back
}

func newCredit(n int) *credit { return &credit{free: n, given: make(chan struct{}, 1)} }

// take waits for credit and takes up to limit. It returns 0 if ctx is done first.
func (c *credit) take(ctx context.Context, limit int) int {
	for {
		c.mu.Lock()
		n := max(min(c.free, limit), 0)
		c.free -= n
		c.mu.Unlock()
		if n > 0 {
			return n
		}
		select {
		case <-c.given:
		case <-ctx.Done():
			return 0
		}
	}
}

func (c *credit) give(n int) {
	c.mu.Lock()
	c.free += n
	c.mu.Unlock()
	select {
	case c.given <- struct{}{}:
	default:
	}
}
