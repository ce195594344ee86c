package tree

import (
	"context"
	"sync"

	"github.com/wedsync/wedsync/cluster/clock"
)

// Workers is a group of goroutines that can be cancelled and waited for together.
type Workers struct {
	run    *pool
	clock  *clock.Clock
	ctx    context.Context
	cancel context.CancelFunc
	mu     sync.Mutex
	closed bool
	wg     sync.WaitGroup
}

// NewWorkers returns an empty group.
func (r *Runtime) NewWorkers() *Workers {
	ctx, cancel := context.WithCancel(context.Background())
	return &Workers{run: r.goroutines, clock: r.Clock, ctx: ctx, cancel: cancel}
}

// Go runs work in its own goroutine and returns true. After Finish has been called, it returns false instead.
// A manual clock does not wait for it, so use Go only for work that lasts as long as the node.
func (w *Workers) Go(work func(ctx context.Context)) bool { return w.start(work, func() {}) }

// Do is like Go, for work that ends by itself. A manual clock does not settle meanwhile, and describes the work as what.
func (w *Workers) Do(what string, work func(ctx context.Context)) bool {
	return w.start(work, w.clock.Begin(what))
}

func (w *Workers) start(work func(ctx context.Context), end func()) bool {
	w.mu.Lock()
	defer w.mu.Unlock()
	if w.closed {
		end()
		return false
	}
	w.wg.Add(1)
	w.run.Schedule(func() {
		defer w.wg.Done()
		defer end()
		work(w.ctx)
	})
	return true
}

// Context returns the context that the work receives.
func (w *Workers) Context() context.Context { return w.ctx }

// Cancel cancels the work, and does not wait for it.
func (w *Workers) Cancel() { w.cancel() }

// Finish stops accepting work and waits for all running work to return. If ctx is done first, it cancels the work.
func (w *Workers) Finish(ctx context.Context) {
	w.mu.Lock()
	w.closed = true
	w.mu.Unlock()
	stop := context.AfterFunc(ctx, w.cancel)
	w.wg.Wait()
	stop()
	w.cancel()
}
