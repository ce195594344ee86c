package main

import (
	"context"
	"fmt"
	"os"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/wedsync/wedsync/loadtest/internal/must"
	"github.com/wedsync/wedsync/loadtest/nodeproc"
)

// scope owns the goroutines and resources of one measurement. Any error ends the run, so measurements fail through package
// must, and their scope then removes the processes and files that they have created.
type scope struct {
	ctx      context.Context // cancelled by the first failure
	cancel   context.CancelFunc
	cleanups []func() // used only by the measurement's own goroutine

	failed sync.Once
	err    error // the first failure
}

// inScope calls do with a new scope, runs the scope's cleanups, and returns the first failure.
func inScope(ctx context.Context, do func(*scope)) error {
	s := &scope{}
	s.ctx, s.cancel = context.WithTimeout(ctx, longest)
	defer s.cancel()
	s.try(func() {
		defer s.section()()
		do(s)
	})
	return s.err
}

// try calls do. If do fails, try records the failure and cancels the scope.
func (s *scope) try(do func()) {
	if err := must.Catch(do); err != nil {
		s.failed.Do(func() { s.err = err })
		s.cancel()
	}
}

// cleanup registers a function to be called when the current section or the measurement ends.
func (s *scope) cleanup(f func()) { s.cleanups = append(s.cleanups, f) }

// tempDir returns a new directory, which is removed like any other resource of the scope.
func (s *scope) tempDir() string {
	dir := must.Get(os.MkdirTemp("", "wedsync-bench-*"))
	s.cleanup(func() { _ = os.RemoveAll(dir) })
	return dir
}

// section begins a part of a measurement. end runs the cleanups that were registered since then, newest first.
func (s *scope) section() (end func()) {
	first := len(s.cleanups)
	return func() {
		for _, f := range slices.Backward(s.cleanups[first:]) {
			f()
		}
		s.cleanups = s.cleanups[:first]
	}
}

// parallel calls do for each i below count, in at most limit goroutines, and waits for the calls.
func (s *scope) parallel(limit, count int, do func(i int)) {
	var next atomic.Int64
	var workers sync.WaitGroup
	for range min(limit, count) {
		workers.Go(func() {
			for i := int(next.Add(1)) - 1; i < count && s.ctx.Err() == nil; i = int(next.Add(1)) - 1 {
				s.try(func() { do(i) })
			}
		})
	}
	workers.Wait()
	must.Do(s.ctx.Err())
}

// together calls the functions concurrently, and waits for them.
func (s *scope) together(all ...func()) { s.parallel(len(all), len(all), func(i int) { all[i]() }) }

func (s *scope) sleep(d time.Duration) { must.Do(nodeproc.Sleep(s.ctx, d)) }

// until polls done until it returns true. what describes the condition in the error.
func (s *scope) until(what string, interval time.Duration, done func() bool) {
	for !done() {
		if err := nodeproc.Sleep(s.ctx, interval); err != nil {
			must.Failf("waiting until %s: %w", what, err)
		}
	}
}

// receive returns the next value from c, or fails if ctx is done first.
func receive[T any](ctx context.Context, c <-chan T) (v T) {
	select {
	case v = <-c:
	case <-ctx.Done():
		must.Do(ctx.Err())
	}
	return v
}

// counter counts arrivals. One goroutine at a time may wait for it.
type counter struct {
	atomic.Int64
	step int64 // the waiting goroutine wakes at each multiple of step
	wake chan struct{}
}

func newCounter(step int) *counter { return &counter{step: int64(step), wake: make(chan struct{}, 1)} }

func (c *counter) increment() {
	if c.Add(1)%c.step == 0 {
		select {
		case c.wake <- struct{}{}:
		default:
		}
	}
}

// await waits until the count is at least want, which must be a multiple of the step.
func (c *counter) await(ctx context.Context, want int64) error {
	for c.Load() < want {
		select {
		case <-c.wake:
		case <-ctx.Done():
			return fmt.Errorf("%d of %d messages arrived: %w", c.Load(), want, ctx.Err())
		}
	}
	return nil
}
