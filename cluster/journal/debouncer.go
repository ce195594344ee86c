package journal

import (
	"context"
	"sync"
	"time"
)

// rounds lets several debouncers make their calls at the same moments, so that the log can store their writes together.
type rounds struct {
	mu   sync.Mutex
	last time.Time // the latest round, which may be in the future
}

// join returns the time until the next round. Rounds are at least every apart.
func (r *rounds) join(now time.Time, every time.Duration) time.Duration {
	r.mu.Lock()
	defer r.mu.Unlock()
	if !r.last.After(now) {
		if r.last = r.last.Add(every); r.last.Before(now) {
			r.last = now
		}
	}
	return r.last.Sub(now)
}

// debouncer calls a function in the next round after it is triggered. It calls the function a final time on close.
type debouncer struct {
	rounds *rounds
	every  time.Duration
	do     func(ctx context.Context) // never called concurrently

	wake   chan struct{}
	stop   chan struct{}
	over   chan struct{}
	cancel context.CancelFunc
}

func newDebouncer(r *rounds, every time.Duration, do func(ctx context.Context)) *debouncer {
	b := &debouncer{
		rounds: r, every: every, do: do,
		wake: make(chan struct{}, 1), stop: make(chan struct{}), over: make(chan struct{}),
	}
	ctx, cancel := context.WithCancel(context.Background())
	b.cancel = cancel
	go b.run(ctx)
	return b
}

// trigger schedules a call.
func (b *debouncer) trigger() {
	select {
	case b.wake <- struct{}{}:
	default:
	}
}

func (b *debouncer) run(ctx context.Context) {
	defer close(b.over)
	delay := time.NewTimer(b.every)
	defer delay.Stop()
	for {
		select {
		case <-b.wake:
			delay.Reset(b.rounds.join(time.Now(), b.every))
			select {
			case <-delay.C:
				b.do(ctx)
			case <-b.stop:
			}
		case <-b.stop:
			b.do(ctx)
			return
		}
	}
}

// close makes the final call, cancels it after limit, and waits for it to return. Call close only once.
func (b *debouncer) close(limit time.Duration) {
	close(b.stop)
	select {
	case <-b.over:
	case <-time.After(limit):
	}
	b.cancel()
	<-b.over
}
