package demo

import (
	"context"
	"slices"
	"sync"

	"github.com/wedsync/wedsync/loadtest/internal/must"
	"github.com/wedsync/wedsync/loadtest/vendors"
)

// watchList is an append-only list that callers can wait on. It is safe for concurrent use.
type watchList[T any] struct {
	mu      sync.Mutex
	all     []T
	changed chan struct{} // closed, and replaced, when something is added
}

func (s *watchList[T]) add(item T) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.all = append(s.all, item)
	if s.changed != nil {
		close(s.changed)
		s.changed = nil
	}
}

// now returns the list and a channel that is closed when it grows.
func (s *watchList[T]) now() ([]T, <-chan struct{}) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.changed == nil {
		s.changed = make(chan struct{})
	}
	return s.all[:len(s.all):len(s.all)], s.changed
}

// await blocks until at least count items match, and returns them. It fails if ctx is done first.
func (s *watchList[T]) await(ctx context.Context, what string, count int, match func(T) bool) []T {
	for {
		all, changed := s.now()
		found := slices.DeleteFunc(slices.Clone(all), func(item T) bool { return !match(item) })
		if len(found) >= count {
			return found
		}
		select {
		case <-changed:
		case <-ctx.Done():
			must.Failf("waiting until %s: got %d of %d: %w", what, len(found), count, ctx.Err())
		}
	}
}

// Receipts records all calls to the vendors, in order. Use its Add method as vendors.Config.Notify.
type Receipts struct{ watchList[vendors.Receipt] }

// Add records a receipt.
func (r *Receipts) Add(receipt vendors.Receipt) { r.add(receipt) }
