package admission

import (
	"container/list"
	"context"
	"time"

	"github.com/wedsync/wedsync/actors/delivery/turns"
	"github.com/wedsync/wedsync/actors/internal/waits"
)

// Ticket is a piece of work in a [Window]. It ends with Done or Cancel, after which the other methods change nothing. The
// methods may be called concurrently.
type Ticket struct {
	window   *Window
	admitted chan struct{} // nil if it never had to wait

	// The window's mutex guards the rest.
	request Request
	queued  bool
	place   *list.Element // in Window.running
	size    int           // its share of Window.load
	started time.Time
}

// Admitted reports whether the work may start.
func (t *Ticket) Admitted() bool { return t.admitted == nil || waits.IsClosed(t.admitted) }

// Wait returns when the work may start. If ctx is done first, it cancels the ticket.
func (t *Ticket) Wait(ctx context.Context) error {
	if t.Admitted() {
		return nil
	}
	err := waits.Await(ctx, t.admitted)
	if err != nil {
		t.Cancel()
	}
	return err
}

// Promote raises the rank of a waiting ticket.
func (t *Ticket) Promote(rank turns.Rank) {
	w := t.window
	w.lock()
	defer w.unlock()
	if t.queued && rank > t.request.Rank {
		w.remove(t)
		t.request.Rank = rank
		w.enqueue(t)
	}
}

// Resize replaces the estimated size of admitted work.
func (t *Ticket) Resize(size int) {
	w := t.window
	w.lock()
	defer w.unlock()
	if t.place != nil {
		w.typical += (float64(size) - w.typical) / smoothing
		w.load += size - t.size
		t.size = size
	}
}

// Advance counts one unit of the work as finished.
func (t *Ticket) Advance() {
	w := t.window
	w.lock()
	defer w.unlock()
	if t.size > 0 {
		t.size--
		w.load--
		w.finished++
	}
}

// Done counts the rest of the work as finished.
func (t *Ticket) Done() {
	w := t.window
	w.lock()
	defer w.unlock()
	w.finished += float64(t.size)
	w.remove(t)
}

// Cancel frees the ticket's room without widening the window.
func (t *Ticket) Cancel() {
	t.window.lock()
	defer t.window.unlock()
	t.window.remove(t)
}
