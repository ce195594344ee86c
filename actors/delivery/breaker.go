package delivery

import (
	"cmp"
	"fmt"
	"time"
)

// BreakerConfig configures a Breaker.
type BreakerConfig struct {
	Threshold  int           // consecutive failures that open the breaker; default 5
	OpenFor    time.Duration // delay from opening to the first probe; default 5 s
	MaxOpenFor time.Duration // the delay doubles after each failed probe, up to this limit; default 60 s
}

// WithDefaults returns the config with each zero field set to its default.
func (c BreakerConfig) WithDefaults() BreakerConfig {
	c.Threshold = cmp.Or(c.Threshold, 5)
	c.OpenFor = cmp.Or(c.OpenFor, 5*time.Second)
	c.MaxOpenFor = cmp.Or(c.MaxOpenFor, max(60*time.Second, c.OpenFor))
	return c
}

// Validate returns an error that names the first invalid field, its value and the valid range.
func (c BreakerConfig) Validate() error {
	switch {
	case c.Threshold < 1:
		return fmt.Errorf("breaker: threshold is %d; it must be at least 1", c.Threshold)
	case c.OpenFor <= 0:
		return fmt.Errorf("breaker: openFor is %s; it must be greater than 0", c.OpenFor)
	case c.MaxOpenFor < c.OpenFor:
		return fmt.Errorf("breaker: maxOpenFor is %s; it must be at least openFor, which is %s", c.MaxOpenFor, c.OpenFor)
	}
	return nil
}

// BreakerState is the state of a Breaker.
type BreakerState uint8

// Breaker states.
const (
	Closed   BreakerState = iota // calls are allowed
	Open                         // no call is allowed until NextProbe
	HalfOpen                     // the probe is in flight, and no other call is allowed
)

func (s BreakerState) String() string {
	if s <= HalfOpen {
		return [...]string{Closed: "closed", Open: "open", HalfOpen: "half-open"}[s]
	}
	return fmt.Sprintf("BreakerState(%d)", uint8(s))
}

// Breaker is a circuit breaker. It blocks calls to a vendor after a number of consecutive failures, then allows
// single probes at growing intervals until one succeeds. It is not safe for concurrent use.
type Breaker struct {
	cfg      BreakerConfig
	state    BreakerState
	failures int           // consecutive failures while closed
	wait     time.Duration // the current delay between opening and probing
	next     time.Time     // when the probe is due, while open
	refused  bool          // Refuse has opened it
}

// NewBreaker returns a closed breaker. Zero fields of cfg take their defaults.
func NewBreaker(cfg BreakerConfig) Breaker {
	return Breaker{cfg: cfg.WithDefaults()}
}

// State returns the current state. An open breaker stays open, even if its probe is due, until Allow is called.
func (b *Breaker) State() BreakerState { return b.state }

// Failures returns the number of consecutive failures while the breaker is closed.
func (b *Breaker) Failures() int { return b.failures }

// Allow reports whether a call may be made. If the breaker is open and its probe is due, it becomes half-open and
// the allowed call is the probe. The caller must then report the result to Success or Failure with probe set, or
// call Cancel if it does not make the call.
func (b *Breaker) Allow(now time.Time) bool {
	switch {
	case b.state == Closed:
		return true
	case b.state == Open && !now.Before(b.next):
		b.state = HalfOpen
		return true
	}
	return false
}

// Success records a successful call and reports whether it closed the breaker. Only the probe can close it. A
// call that started before the breaker opened does not show that the vendor has recovered.
func (b *Breaker) Success(_ time.Time, probe bool) (changed bool) {
	switch {
	case b.state == Closed:
		b.failures = 0
	case b.state == HalfOpen && probe:
		b.Reset()
		return true
	}
	return false
}

// Failure records a failure caused by the vendor and reports whether it opened the breaker. While the breaker is
// open or half-open, failures of calls other than the probe are ignored.
func (b *Breaker) Failure(now time.Time, probe bool) (changed bool) {
	switch {
	case b.state == Closed:
		b.failures++
		if b.failures < b.cfg.Threshold {
			return false
		}
		b.wait = b.cfg.OpenFor
	case b.state == HalfOpen && probe:
		b.wait = min(2*b.wait, b.cfg.MaxOpenFor)
	default:
		return false
	}
	b.open(now.Add(b.wait))
	return true
}

func (b *Breaker) open(until time.Time) {
	b.state, b.next = Open, until
	b.failures = 0
	b.refused = false
}

// maxRefusalDelay is the longest delay between probes while the vendor rejects every call. A person has to fix
// such a problem, and a vendor may lock an account after too many rejected calls.
const maxRefusalDelay = time.Hour

// Refuse records a rejection that would apply to any call, such as invalid credentials. One rejection opens the
// breaker. The next probe is delayed by at least atLeast.
func (b *Breaker) Refuse(now time.Time, probe bool, atLeast time.Duration) {
	switch {
	case b.state == Closed:
		b.wait = b.cfg.OpenFor
	case b.state == HalfOpen && probe:
		b.wait = min(2*b.wait, max(b.cfg.MaxOpenFor, maxRefusalDelay))
	default:
		return
	}
	b.open(now.Add(max(b.wait, atLeast)))
	b.refused = true
}

// Ask opens the breaker, resets its delay and makes a probe due immediately.
func (b *Breaker) Ask(now time.Time) {
	b.wait = b.cfg.OpenFor
	b.open(now)
}

// Hurry makes the next probe of an open breaker due immediately, unless the vendor has refused the last. The delay keeps growing.
func (b *Breaker) Hurry(now time.Time) {
	if !b.refused {
		b.next = now
	}
}

// Cancel reports that an allowed probe was not sent. The breaker opens again, with a probe due immediately.
// Cancel does nothing unless the breaker is half-open.
func (b *Breaker) Cancel() {
	if b.state == HalfOpen {
		b.state = Open
	}
}

// NextProbe returns when an open breaker allows its next probe. In other states it returns the zero time.
func (b *Breaker) NextProbe() time.Time {
	if b.state != Open {
		return time.Time{}
	}
	return b.next
}

// Reset closes the breaker and clears its history.
func (b *Breaker) Reset() {
	*b = Breaker{cfg: b.cfg}
}
