package clock

import (
	"slices"
	"time"
)

// Timer is a pending call of a function. That function must not block.
type Timer interface {
	// Stop prevents the call, and reports whether it was still pending.
	Stop() bool
}

// At calls f at a time when something is due. now is the caller's reading of the time, which may come from a source other
// than the real clock.
func (c *Clock) At(at, now time.Time, f func()) Timer {
	if c == nil {
		return time.AfterFunc(at.Sub(now), f)
	}
	return c.set(exact, at, f)
}

// Poll calls f after d, for a periodic check. A manual clock may call it much later; see [Clock.Advance].
func (c *Clock) Poll(d time.Duration, f func()) Timer {
	if c == nil {
		return time.AfterFunc(d, f)
	}
	return c.set(periodic, c.peek().Add(d), f)
}

// Linger calls f after d of real time, for work that is put off for a technical reason. Settle calls it sooner.
func (c *Clock) Linger(d time.Duration, f func()) Timer {
	if c == nil {
		return time.AfterFunc(d, f)
	}
	t := c.set(lingering, time.Time{}, f)
	time.AfterFunc(d, t.fire)
	return t
}

// kind is the reason for a timer.
type kind int

const (
	exact kind = iota
	periodic
	lingering
)

// timer is a Timer of a manual clock.
type timer struct {
	clock *Clock
	kind  kind
	at    time.Time
	call  func()
}

func (c *Clock) set(k kind, at time.Time, f func()) *timer {
	t := &timer{clock: c, kind: k, at: at, call: f}
	add(c, &c.timers, t)
	return t
}

// Stop implements Timer.
func (t *timer) Stop() bool { return remove(t.clock, &t.clock.timers, t) }

// fire makes the call if it is still pending.
func (t *timer) fire() {
	defer t.clock.Begin("a timer")()
	if t.Stop() {
		t.call()
	}
}

// fireDue fires the timers of one kind that are due, earliest first, and reports whether there were any.
func (c *Clock) fireDue(k kind) bool {
	now := c.peek()
	due := slices.DeleteFunc(snapshot(c, &c.timers), func(t *timer) bool { return t.kind != k || t.at.After(now) })
	slices.SortStableFunc(due, func(a, b *timer) int { return a.at.Compare(b.at) })
	for _, t := range due {
		t.fire()
	}
	return len(due) > 0
}
