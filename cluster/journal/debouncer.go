package journal

import (
	"context"
	"time"
)

// debouncer calls a function when it is triggered, but waits between calls. It calls the function a final time on
// close.
type debouncer struct {
	every time.Duration
	do    func(ctx context.Context) // never called concurrently

	wake   chan struct{}
	stop   chan struct{}
	over   chan struct{}
	cancel context.CancelFunc
}

func newDebouncer(every time.Duration, do func(ctx context.Context)) *debouncer {
	b := &debouncer{
		every: every, do: do,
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
			b.do(ctx)
			delay.Reset(b.every)
			select {
			case <-delay.C:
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
	t := time.NewTimer(limit)
	defer t.Stop()
	select {
	case <-b.over:
	case <-t.C:
	}
	b.cancel()
	<-b.over
}
