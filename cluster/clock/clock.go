package clock

import (
	"sync"
	"time"
)

// tick is the difference between two readings of a manual clock. It is the resolution of a wedding's stamps.
const tick = time.Microsecond

// Clock tells the time and runs timers. A nil *Clock is the real time. It is safe for concurrent use.
type Clock struct {
	mu       sync.Mutex
	now      time.Time
	polledAt time.Time // when the periodic checks last ran
	timers   []*timer  // in the order in which they were set
	loops    []*Loop
	checks   []*Check

	working map[string]int // the work in progress, by description
	begun   uint64         // counts all work so far
	idle    chan struct{}  // signaled when working becomes empty
}

// NewManual returns a clock that stands at start until it is advanced. Its timers and loops run only during Settle and
// Advance. Several nodes may share it, and it may outlive them.
func NewManual(start time.Time) *Clock {
	start = start.Round(0)
	return &Clock{now: start, polledAt: start, working: map[string]int{}, idle: make(chan struct{}, 1)}
}

// Now returns the current time. Each reading moves a manual clock by a microsecond, so that successive writes have
// increasing stamps. Never derive the deadline of a context or a connection from it.
func (c *Clock) Now() time.Time {
	if c == nil {
		return time.Now()
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	c.now = c.now.Add(tick)
	return c.now
}

// Manual reports whether a test controls the clock.
func (c *Clock) Manual() bool { return c != nil }

// Slack returns how much real time to spend on a wait that only saves resources: d, or none with a manual clock.
func (c *Clock) Slack(d time.Duration) time.Duration {
	if c == nil {
		return d
	}
	return 0
}

// peek returns the time of a manual clock without moving it.
func (c *Clock) peek() time.Time {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.now
}

// moveTo sets a manual clock, unless it is already later.
func (c *Clock) moveTo(t time.Time) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if t.After(c.now) {
		c.now = t.Round(0).In(c.now.Location())
	}
}
