package ws

import (
	"runtime"
	"sync"
	"time"
)

const (
	// maxReady limits how many clients can be queued for a writer. Beyond that the fan-out blocks, so
	// publications that arrive meanwhile are batched into the same write.
	maxReady = 64
	// turn is how many clients a writer serves at least before it yields the processor.
	turn = 32
)

// writers is a pool of goroutines that flush outboxes in FIFO order. It has at most one goroutine per processor,
// because with one per client all other work would queue behind thousands of them. A writer never blocks on a
// client. It is safe for concurrent use.
type writers struct {
	most int

	mu          sync.Mutex
	first, last *outbox // the queue, linked by outbox.behind
	ready       int     // length of the queue
	full        bool    // set when the queue reaches maxReady, cleared when it has halved
	room        sync.Cond
	busy        int // running writers
}

func newWriters() *writers {
	w := &writers{most: runtime.GOMAXPROCS(0)}
	w.room.L = &w.mu
	return w
}

// add queues an outbox, blocking while the queue is full. The outbox may be added again once its write method
// has been called.
func (w *writers) add(o *outbox) {
	w.mu.Lock()
	defer w.mu.Unlock()
	for w.full { // newcomers wait too, or they could starve the callers that are already waiting
		w.room.Wait()
	}
	w.append(o)
}

// again is like add but never blocks. A writer uses it to requeue an outbox.
func (w *writers) again(o *outbox) {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.append(o)
}

func (w *writers) append(o *outbox) {
	if w.last == nil {
		w.first = o
	} else {
		w.last.behind = o
	}
	w.last = o
	w.ready++
	w.full = w.full || w.ready >= maxReady
	if w.busy < w.most {
		w.busy++
		go w.work()
	}
}

func (w *writers) work() {
	var turnEnds time.Time
	for written := 1; ; written++ {
		o := w.take()
		if o == nil {
			return
		}
		o.write()
		if written%turn != 0 {
			continue
		}
		// On a busy node, a writer that yields waits behind much other work, so its next turn lasts as long as that wait.
		if yielded := time.Now(); yielded.After(turnEnds) {
			runtime.Gosched()
			turnEnds = time.Now().Add(time.Since(yielded))
			yield() // otherwise the kernel would keep other processes waiting for milliseconds
		}
	}
}

// take returns the next outbox. If it returns nil, the calling writer must exit.
func (w *writers) take() *outbox {
	w.mu.Lock()
	defer w.mu.Unlock()
	o := w.first
	if o == nil {
		w.busy--
		return nil
	}
	if w.first, o.behind = o.behind, nil; w.first == nil {
		w.last = nil
	}
	if w.ready--; w.full && w.ready <= maxReady/2 { // wake the waiters in batches
		w.full = false
		w.room.Broadcast()
	}
	return o
}
