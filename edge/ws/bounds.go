package ws

import (
	"context"
	"sync"
)

// sharedBounds lets the callers that arrive during one request for the log's bounds share the next. Every subscription
// needs the bounds, and thousands come together when a node has failed.
type sharedBounds struct {
	mu   sync.Mutex
	next *boundsRead // nil if nobody is waiting
	busy bool        // readBounds is running and will pick up next
}

type boundsRead struct {
	done        chan struct{} // closed when the fields below are set
	first, last uint64
	err         error
}

// bounds returns the log's bounds, as they were at some time during the call.
func (h *hub) bounds(ctx context.Context) (first, last uint64, err error) {
	s := &h.shared
	s.mu.Lock()
	if s.next == nil {
		s.next = &boundsRead{done: make(chan struct{})}
	}
	r := s.next
	if !s.busy {
		s.busy = true
		h.tasks.Go(h.readBounds)
	}
	s.mu.Unlock()
	select {
	case <-r.done:
		return r.first, r.last, r.err
	case <-ctx.Done():
		return 0, 0, ctx.Err()
	}
}

// readBounds makes requests until nobody is waiting.
func (h *hub) readBounds() {
	for s := &h.shared; ; {
		s.mu.Lock()
		r := s.next
		s.next, s.busy = nil, r != nil
		s.mu.Unlock()
		if r == nil {
			return
		}
		ctx, cancel := context.WithTimeout(h.ctx, h.cfg.CommandTimeout)
		r.first, r.last, r.err = h.journal.Bounds(ctx)
		cancel()
		close(r.done)
	}
}
