package ws

import (
	"context"
	"sync"
)

// shared lets the callers that arrive during one read from the log share the next. Thousands of clients come together
// when a node has failed. It is safe for concurrent use.
type shared[T any] struct {
	mu   sync.Mutex
	next *round[T] // nil if nobody is waiting
	busy bool      // readAll is running and will pick up next
}

// round is one read of a shared.
type round[T any] struct {
	done  chan struct{} // closed when the read has finished
	value T
	err   error
}

// join waits for a read that starts after the call. prepare adds the caller's needs to the value before that read. All
// callers must pass the same read function. The value is nil if ctx is done first.
func (s *shared[T]) join(ctx context.Context, h *hub, prepare func(v *T, first bool), read func(context.Context, *T) error) (*T, error) {
	s.mu.Lock()
	first := s.next == nil
	if first {
		s.next = &round[T]{done: make(chan struct{})}
	}
	r := s.next
	prepare(&r.value, first)
	if !s.busy {
		s.busy = true
		h.tasks.Go(func() { s.readAll(h, read) })
	}
	s.mu.Unlock()
	select {
	case <-r.done:
		return &r.value, r.err
	case <-ctx.Done():
		return nil, ctx.Err()
	}
}

// readAll reads until nobody is waiting.
func (s *shared[T]) readAll(h *hub, read func(context.Context, *T) error) {
	for {
		s.mu.Lock()
		r := s.next
		s.next, s.busy = nil, r != nil
		s.mu.Unlock()
		if r == nil {
			return
		}
		ctx, cancel := context.WithTimeout(h.ctx, h.cfg.CommandTimeout)
		r.err = read(ctx, &r.value)
		cancel()
		close(r.done)
	}
}

// logBounds holds the log's first and last sequence.
type logBounds struct{ first, last uint64 }

// bounds returns the log's bounds, as they were at some time during the call.
func (h *hub) bounds(ctx context.Context) (first, last uint64, err error) {
	b, err := h.shared.join(ctx, h, func(*logBounds, bool) {}, func(ctx context.Context, b *logBounds) (err error) {
		b.first, b.last, err = h.journal.Bounds(ctx)
		return err
	})
	if err != nil {
		return 0, 0, err
	}
	return b.first, b.last, nil
}
