package main

import (
	"context"
	"fmt"
	"sync/atomic"

	"github.com/wedsync/wedsync/loadtest/internal/must"
)

// receive returns the next value from c, or fails if ctx is done first.
func receive[T any](ctx context.Context, c <-chan T) (v T) {
	select {
	case v = <-c:
	case <-ctx.Done():
		must.Do(ctx.Err())
	}
	return v
}

// counter counts arrivals. One goroutine at a time may wait for it.
type counter struct {
	atomic.Int64
	step int64 // the waiting goroutine wakes at each multiple of step
	wake chan struct{}
}

func newCounter(step int) *counter { return &counter{step: int64(step), wake: make(chan struct{}, 1)} }

func (c *counter) increment() {
	if c.Add(1)%c.step == 0 {
		select {
		case c.wake <- struct{}{}:
		default:
		}
	}
}

// await waits until the count is at least want, which must be a multiple of the step.
func (c *counter) await(ctx context.Context, want int64) error {
	for c.Load() < want {
		select {
		case <-c.wake:
		case <-ctx.Done():
			return fmt.Errorf("%d of %d messages arrived: %w", c.Load(), want, ctx.Err())
		}
	}
	return nil
}
