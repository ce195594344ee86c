package ws

import (
	"sync"

	"github.com/wedsync/wedsync/cluster/journal/eventlog"
)

// inbox collects the live entries that arrive during a fan-out, so that each client gets them as one batch. It
// is safe for concurrent use.
type inbox struct {
	mu      sync.Mutex
	entries []eventlog.Entry
	size    int  // bytes in entries
	busy    bool // a worker goroutine is running
	closed  bool
}

// put adds an entry, and calls begin to start a worker if none is running.
func (b *inbox) put(e eventlog.Entry, begin func()) {
	b.mu.Lock()
	defer b.mu.Unlock()
	if b.closed || b.size > maxBuffered {
		return // the next entry or the sweep will reveal the gap
	}
	b.entries = append(b.entries, e)
	b.size += len(e.Data)
	if !b.busy {
		b.busy = true
		begin()
	}
}

// next returns the entries added since the previous call. If it returns nil, the worker must exit.
func (b *inbox) next() []eventlog.Entry {
	b.mu.Lock()
	defer b.mu.Unlock()
	entries := b.entries
	b.entries, b.size = nil, 0
	b.busy = entries != nil
	return entries
}

func (b *inbox) close() {
	b.mu.Lock()
	defer b.mu.Unlock()
	b.closed = true
	b.entries, b.size = nil, 0
}
