// Package batch collects what a node has to report to the other nodes, so that it needs few messages.
package batch

import (
	"sync"
	"time"

	"github.com/wedsync/wedsync/cluster/journal/bus"
)

const (
	// maxPending bounds a queue. Further items, as in a reconnect storm, are dropped.
	maxPending = 100_000
	// messageBytes is the target size of one message. It leaves ample room for the item that exceeds it.
	messageBytes = bus.MaxTold / 2
)

// Queue passes its items to Send, Delay after the first has been added. It is safe for concurrent use.
type Queue[T any] struct {
	Delay time.Duration
	Send  func([]T) // never called concurrently, so that batches stay in order

	sending sync.Mutex

	mu      sync.Mutex
	pending []T
	closed  bool
}

// Add queues an item, unless the queue is full or closed.
func (q *Queue[T]) Add(item T) {
	q.mu.Lock()
	defer q.mu.Unlock()
	if q.closed || len(q.pending) >= maxPending {
		return
	}
	if q.pending = append(q.pending, item); len(q.pending) == 1 {
		time.AfterFunc(q.Delay, func() { q.flush(false) })
	}
}

// Close sends the pending items. Send is not called after Close has returned.
func (q *Queue[T]) Close() { q.flush(true) }

func (q *Queue[T]) flush(last bool) {
	q.sending.Lock()
	defer q.sending.Unlock()
	q.mu.Lock()
	all := q.pending
	q.pending, q.closed = nil, q.closed || last
	q.mu.Unlock()
	if len(all) > 0 {
		q.Send(all)
	}
}

// Split divides items into parts that each fit in one message. size estimates an item's encoded size in bytes.
func Split[T any](items []T, size func(T) int) (parts [][]T) {
	for sum, from, i := 0, 0, 0; i < len(items); i++ {
		if sum += size(items[i]); sum >= messageBytes || i == len(items)-1 {
			parts, sum, from = append(parts, items[from:i+1]), 0, i+1
		}
	}
	return parts
}
