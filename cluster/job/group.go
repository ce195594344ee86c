package job

import (
	"context"
	"sync/atomic"

	"golang.org/x/sync/errgroup"
)

// Group is like [errgroup.Group], except that a panic in one of its goroutines is raised again by Wait, where a
// supervisor can recover it. The zero value is ready to use.
type Group struct {
	group    errgroup.Group
	cancel   context.CancelCauseFunc // nil without a context
	err      atomic.Pointer[error]   // the first error
	panicked atomic.Pointer[caught]  // the first panic
}

// WithContext returns a Group and a context that is cancelled by the first error or panic, or when Wait returns.
func WithContext(ctx context.Context) (*Group, context.Context) {
	ctx, cancel := context.WithCancelCause(ctx)
	return &Group{cancel: cancel}, ctx
}

// SetLimit makes Go block while n goroutines are running. It must be called before Go.
func (g *Group) SetLimit(n int) { g.group.SetLimit(n) }

// Go calls f in a new goroutine.
func (g *Group) Go(f func() error) {
	g.group.Go(func() error {
		var err error
		if c := catch(func() { err = f() }); c != nil {
			g.panicked.CompareAndSwap(nil, c)
			err = ErrPanicked
		}
		if err != nil && g.err.CompareAndSwap(nil, new(err)) {
			g.cancelContext(err)
		}
		return nil
	})
}

// Wait waits for all goroutines and returns the first error. It panics if any of them has panicked.
func (g *Group) Wait() error {
	_ = g.group.Wait() // the error is in g.err
	g.cancelContext(nil)
	if c := g.panicked.Load(); c != nil {
		panic(c)
	}
	if err := g.err.Load(); err != nil {
		return *err
	}
	return nil
}

// Stop cancels the group's context and calls Wait. Defer it, so that no goroutine outlives a job that panics.
func (g *Group) Stop() {
	g.cancelContext(nil)
	_ = g.Wait() // errors are expected after the cancellation
}

func (g *Group) cancelContext(cause error) {
	if g.cancel != nil {
		g.cancel(cause)
	}
}
