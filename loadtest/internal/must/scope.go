package must

import (
	"context"
	"errors"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/wedsync/wedsync/loadtest/nodeproc"
)

// Scope owns the goroutines and resources of a run. It releases them when the run ends, even if it has failed.
type Scope struct {
	Ctx context.Context // cancelled by the first failure

	cancel   context.CancelFunc
	cleanups []func() // used only by the run's own goroutine
	failed   sync.Once
	err      error // the first failure
}

// InScope calls do with a new scope, runs the scope's cleanups, and returns the first failure.
func InScope(ctx context.Context, do func(*Scope)) error {
	s := &Scope{}
	s.Ctx, s.cancel = context.WithCancel(ctx)
	defer s.cancel()
	s.Try(func() {
		defer s.Section()()
		do(s)
	})
	return s.err
}

// Try calls do. If do fails, Try records the failure and cancels the scope.
func (s *Scope) Try(do func()) {
	if err := Catch(do); err != nil {
		s.failed.Do(func() { s.err = err })
		s.cancel()
	}
}

// Cleanup registers a function to be called when the current section or the run ends.
func (s *Scope) Cleanup(f func()) { s.cleanups = append(s.cleanups, f) }

// Section begins a part of a run. end runs the cleanups that were registered since then, newest first.
func (s *Scope) Section() (end func()) {
	first := len(s.cleanups)
	return func() {
		for _, f := range slices.Backward(s.cleanups[first:]) {
			f()
		}
		s.cleanups = s.cleanups[:first]
	}
}

// Parallel calls do for each i below count, in at most limit goroutines, and waits for the calls.
func (s *Scope) Parallel(limit, count int, do func(i int)) {
	var next atomic.Int64
	var workers sync.WaitGroup
	for range min(limit, count) {
		workers.Go(func() {
			for i := int(next.Add(1)) - 1; i < count && s.Ctx.Err() == nil; i = int(next.Add(1)) - 1 {
				s.Try(func() { do(i) })
			}
		})
	}
	workers.Wait()
	Do(s.Ctx.Err())
}

// Together calls the functions concurrently, and waits for them.
func (s *Scope) Together(all ...func()) { s.Parallel(len(all), len(all), func(i int) { all[i]() }) }

// Sleep waits for d, or fails if the scope is cancelled first.
func (s *Scope) Sleep(d time.Duration) { Do(nodeproc.Sleep(s.Ctx, d)) }

// Until polls done until it returns true. what describes the condition in the error.
func (s *Scope) Until(what string, interval time.Duration, done func() bool) {
	for !done() {
		if err := nodeproc.Sleep(s.Ctx, interval); err != nil {
			Failf("waiting until %s: %w", what, err)
		}
	}
}

// Poll calls done until it returns true and no error. After limit, or when ctx is done, Poll returns the last call's error
// together with the context's.
func Poll(ctx context.Context, limit, interval time.Duration, done func(context.Context) (bool, error)) error {
	ctx, cancel := context.WithTimeout(ctx, limit)
	defer cancel()
	for {
		ok, err := done(ctx)
		if ok && err == nil {
			return nil
		}
		if late := nodeproc.Sleep(ctx, interval); late != nil {
			return errors.Join(err, late)
		}
	}
}

// Within calls do with a context that ends after limit.
func Within(ctx context.Context, limit time.Duration, do func(context.Context) error) error {
	ctx, cancel := context.WithTimeout(ctx, limit)
	defer cancel()
	return do(ctx)
}
