package clock

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"
)

const (
	// pollStride is the least time between the periodic checks within one Advance.
	pollStride = time.Hour
	// A check that fails is repeated after a pause, which grows by pauseStep up to longestPause.
	pauseStep    = 20 * time.Microsecond
	longestPause = 5 * time.Millisecond
)

// Advance moves a manual clock forward by d. It settles first, then at each time at which something is due, and at the end.
//
// It does not stop for periodic checks. Those that are due run once at the end, and at most hourly where it stops anyway.
// To see several rounds of a check, advance in several steps.
func (c *Clock) Advance(ctx context.Context, d time.Duration) error {
	if err := c.Settle(ctx); err != nil {
		return err
	}
	return c.runUntil(ctx, c.peek().Add(d))
}

// AdvanceTo is like Advance, up to a given time. The clock never moves back.
func (c *Clock) AdvanceTo(ctx context.Context, end time.Time) error {
	if err := c.Settle(ctx); err != nil {
		return err
	}
	return c.runUntil(ctx, end)
}

// runUntil advances a clock that has settled.
func (c *Clock) runUntil(ctx context.Context, end time.Time) error {
	for last := false; !last; {
		stop := c.nextStop(end)
		last = stop.Equal(end)
		c.moveTo(stop)
		started := c.startDue()
		if last || stop.Sub(c.polledAt) >= pollStride {
			c.polledAt = stop
			started = c.fireDue(periodic) || started
		}
		if !started {
			continue
		}
		if err := c.Settle(ctx); err != nil {
			return err
		}
	}
	return nil
}

// nextStop returns the earliest time at which something is due, or limit if that is earlier.
func (c *Clock) nextStop(limit time.Time) time.Time {
	for _, t := range snapshot(c, &c.timers) {
		if t.kind == exact && t.at.Before(limit) {
			limit = t.at
		}
	}
	for _, l := range snapshot(c, &c.loops) {
		if at, due := l.dueBy(limit); due {
			limit = at
		}
	}
	return limit
}

// Settle returns when the users of a manual clock have nothing more to do at its present time. If ctx is done first, the
// error says what is still busy. Only one goroutine at a time may call Settle, Advance or AdvanceTo.
func (c *Clock) Settle(ctx context.Context) error {
	busy := c.step(ctx)
	for pause := time.Duration(0); busy != nil; {
		if ctx.Err() != nil {
			return fmt.Errorf("not settled at %s: %w: %w", c.peek().Format(time.RFC3339), busy, ctx.Err())
		}
		if errors.Is(busy, errMoreWork) {
			pause = 0
		} else {
			c.awaitIdle(ctx, time.After(pause))
			pause = min(pause+pauseStep, longestPause)
		}
		if err := c.step(ctx); ctx.Err() == nil || !errors.Is(err, ctx.Err()) { // an interrupted check explains nothing
			busy = err
		}
	}
	return nil
}

var errMoreWork = errors.New("timers or loops keep starting more work")

// step waits for the work in progress, and starts what comes next. It returns nil if nothing is left.
func (c *Clock) step(ctx context.Context) error {
	working, before := c.work()
	for len(working) > 0 {
		if ctx.Err() != nil {
			return fmt.Errorf("still busy: %s", strings.Join(working, ", "))
		}
		c.awaitIdle(ctx, nil)
		working, before = c.work()
	}
	if c.wakeSignaled() || c.fireDue(lingering) { // a check may depend on them
		return errMoreWork
	}
	for _, check := range snapshot(c, &c.checks) {
		if err := (*check)(ctx); err != nil {
			return err
		}
	}
	// The checks hold together only if nothing has happened since the first one.
	c.wakeSignaled()
	if _, after := c.work(); after != before || c.startDue() {
		return errMoreWork
	}
	return nil
}

// work describes the work in progress, and counts all that has ever begun.
func (c *Clock) work() (working []string, begun uint64) {
	c.mu.Lock()
	defer c.mu.Unlock()
	return slices.Sorted(maps.Keys(c.working)), c.begun
}

// awaitIdle waits until all work may have ended. timeout may be nil.
func (c *Clock) awaitIdle(ctx context.Context, timeout <-chan time.Time) {
	select {
	case <-c.idle:
	case <-timeout:
	case <-ctx.Done():
	}
}

// wakeSignaled wakes the loops that have a signal, and reports whether there were any.
func (c *Clock) wakeSignaled() (woken bool) {
	for _, l := range snapshot(c, &c.loops) {
		woken = l.wakeIfSignaled() || woken
	}
	return woken
}

// startDue fires the timers and wakes the loops that are due, and reports whether there were any.
func (c *Clock) startDue() bool {
	started := c.fireDue(exact)
	for _, l := range snapshot(c, &c.loops) {
		if _, due := l.dueBy(c.peek()); due {
			l.wake()
			started = true
		}
	}
	return started
}
