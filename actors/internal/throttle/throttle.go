// Package throttle keeps a node whose CPU is full from starting more work than it finishes.
//
// Go's scheduler gives every goroutine the same share. Without a limit, a burst of events puts thousands of them in line:
// each reply to a client waits behind all of them, and deliveries wait so long that they must be written to the work
// queue, which costs more CPU again. With the limit, the events wait in the log, and the oldest goes first.
//
// A Throttle starts no goroutines except those of its timer.
package throttle

import (
	"context"
	"runtime"
	"runtime/metrics"
	"slices"
	"sort"
	"sync"
	"time"
)

const (
	// perCore is the number of steps that may always run, and of the goroutines that may wait for a core before it counts as full.
	perCore = 2
	// longestPause is the longest time between two starts, so that steps that are stuck cannot stop the others.
	longestPause = 20 * time.Millisecond
)

// Throttle limits the number of concurrent steps while the CPU is full. Its methods may be called concurrently.
type Throttle struct {
	limit int
	full  func() bool // called with mu held

	mu      sync.Mutex
	running int
	waiting []waiter // by age
	pause   *time.Timer
}

type waiter struct {
	seq   uint64
	start chan struct{}
}

// New returns a Throttle for this process.
func New() *Throttle {
	limit, runnable := perCore*runtime.GOMAXPROCS(0), []metrics.Sample{{Name: "/sched/goroutines/runnable:goroutines"}}
	return newThrottle(limit, func() bool {
		metrics.Read(runnable)
		return runnable[0].Value.Uint64() > uint64(limit) // #nosec G115 -- it is positive
	})
}

func newThrottle(limit int, full func() bool) *Throttle {
	t := &Throttle{limit: limit, full: full}
	t.pause = time.AfterFunc(longestPause, func() {
		t.mu.Lock()
		defer t.mu.Unlock()
		t.admit(true)
	})
	return t
}

// Do runs a step once it is the turn of the event with the given position in the log, or ctx is done.
func (t *Throttle) Do(ctx context.Context, seq uint64, step func(context.Context) error) error {
	w := waiter{seq, make(chan struct{})}
	t.mu.Lock()
	if len(t.waiting) == 0 {
		t.pause.Reset(longestPause)
	}
	t.waiting = slices.Insert(t.waiting, sort.Search(len(t.waiting), func(i int) bool { return t.waiting[i].seq > seq }), w)
	t.admit(false)
	t.mu.Unlock()
	defer t.leave(w)
	select {
	case <-w.start:
		return step(ctx)
	case <-ctx.Done():
		return ctx.Err()
	}
}

func (t *Throttle) leave(w waiter) {
	t.mu.Lock()
	defer t.mu.Unlock()
	select {
	case <-w.start:
		t.running--
	default:
		t.waiting = slices.DeleteFunc(t.waiting, func(other waiter) bool { return other == w })
	}
	t.admit(false)
}

// admit starts the oldest steps while there is room. If overdue is set, it starts at least one.
func (t *Throttle) admit(overdue bool) {
	for ; len(t.waiting) > 0 && (overdue || t.running < t.limit || !t.full()); overdue = false {
		close(t.waiting[0].start)
		t.running, t.waiting = t.running+1, t.waiting[1:]
		if len(t.waiting) > 0 {
			t.pause.Reset(longestPause)
		}
	}
}
