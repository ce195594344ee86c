package vendors

import (
	"context"
	"fmt"
	"slices"
	"sync"
)

// receipts records a simulator's requests, in the order in which they were handled.
type receipts struct {
	cfg Config

	mu      sync.Mutex
	kept    []Receipt
	taken   map[string]int // by ID
	counts  Counts
	changed chan struct{} // closed by the next request; nil if no caller waits
}

// add records a request and sets its Repeat field.
func (l *receipts) add(r *Receipt) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.counts.Calls++
	if r.Taken {
		l.count(r)
	} else {
		l.counts.Refused++
	}
	if l.cfg.Discard {
		r.Body, r.Header = nil, nil
	} else {
		if len(l.kept) >= 2*l.cfg.Keep {
			l.kept = append(l.kept[:0], l.kept[len(l.kept)-l.cfg.Keep:]...)
		}
		l.kept = append(l.kept, *r)
	}
	if l.cfg.Notify != nil {
		l.cfg.Notify(*r)
	}
	if l.changed != nil {
		close(l.changed)
		l.changed = nil
	}
}

func (l *receipts) count(r *Receipt) {
	l.counts.Taken++
	if l.cfg.Discard {
		return
	}
	if r.ID != "" {
		r.Repeat = l.taken[r.ID]
		l.taken[r.ID]++
	}
	if r.Repeat > 0 {
		l.counts.Repeats++
	} else {
		l.counts.Distinct++
	}
}

// progress returns the count that Wait looks at, and a channel that is closed by the next request.
func (l *receipts) progress() (int, <-chan struct{}) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.changed == nil {
		l.changed = make(chan struct{})
	}
	if l.cfg.Discard {
		return l.counts.Taken, l.changed
	}
	return l.counts.Distinct, l.changed
}

// Received returns the retained receipts, oldest first.
func (l *receipts) Received() []Receipt {
	l.mu.Lock()
	defer l.mu.Unlock()
	return slices.Clone(l.kept[max(0, len(l.kept)-l.cfg.Keep):])
}

// Counts returns the request totals.
func (l *receipts) Counts() Counts {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.counts
}

// Forget drops receipts and counts.
func (l *receipts) Forget() {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.kept, l.taken, l.counts = nil, map[string]int{}, Counts{}
}

// Wait blocks until n distinct deliveries have been accepted, or ctx is done.
func (l *receipts) Wait(ctx context.Context, n int) error {
	for reached, changed := l.progress(); reached < n; reached, changed = l.progress() {
		if !await(ctx, changed) {
			return fmt.Errorf("%d of %d deliveries were accepted: %w", reached, n, context.Cause(ctx))
		}
	}
	return nil
}
