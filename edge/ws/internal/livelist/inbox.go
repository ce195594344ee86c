package livelist

import (
	"sync"

	"github.com/wedsync/wedsync/actors/wedding"
)

// notes are the changes since the last round.
type notes struct {
	subscriptions queue[*Subscription]      // opened or closed
	saved         queue[string]             // keys
	entries       map[string]*wedding.Entry // by key; nil if it was removed
	recheck       bool
	recheckAll    bool
}

// inbox collects the notes for the next round. It is safe for concurrent use.
type inbox struct {
	filled chan struct{} // has room for one signal

	mu    sync.Mutex
	notes notes
}

func (in *inbox) add(write func(*notes)) {
	in.mu.Lock()
	write(&in.notes)
	in.mu.Unlock()
	select {
	case in.filled <- struct{}{}:
	default:
	}
}

func (in *inbox) take() notes {
	in.mu.Lock()
	defer in.mu.Unlock()
	taken := in.notes
	in.notes = notes{}
	return taken
}

// queue holds each item at most once, in the order of arrival.
type queue[T comparable] struct {
	items  []T
	queued map[T]bool
}

func (q *queue[T]) add(items ...T) {
	for _, item := range items {
		if q.queued == nil {
			q.queued = map[T]bool{}
		}
		if !q.queued[item] {
			q.queued[item] = true
			q.items = append(q.items, item)
		}
	}
}

// take removes and returns up to n items.
func (q *queue[T]) take(n int) []T {
	if n >= len(q.items) {
		return q.takeAll()
	}
	taken := q.items[:n:n]
	q.items = q.items[n:]
	for _, item := range taken {
		delete(q.queued, item)
	}
	return taken
}

func (q *queue[T]) takeAll() []T {
	taken := q.items
	*q = queue[T]{}
	return taken
}
