package delivery

import (
	"math"
	"time"

	"github.com/wedsync/wedsync/actors/internal/collect"
)

// maxInterval prevents overflow at very low rates.
const maxInterval = 24 * time.Hour

// Limiter limits the number of calls per second and allows a burst after an idle period. It uses the generic cell
// rate algorithm (GCRA), whose only state is one timestamp. The zero Limiter allows everything. It is not safe
// for concurrent use.
type Limiter struct {
	interval  time.Duration // time between calls at the steady rate; 0 means no limit
	tolerance time.Duration // how far ahead of the rate a burst may run
	due       time.Time     // when the calls so far would have finished at the steady rate
}

// NewLimiter returns a limiter that allows perSecond calls per second. If perSecond is not positive, there is no
// limit. A burst below 1 is treated as 1.
func NewLimiter(perSecond float64, burst int) Limiter {
	if !(perSecond > 0) {
		return Limiter{}
	}
	interval := maxInterval
	if ns := float64(time.Second) / perSecond; ns < float64(maxInterval) {
		interval = time.Duration(math.Round(ns))
	}
	return Limiter{interval: interval, tolerance: tolerance(interval, burst)}
}

// tolerance returns how far ahead of the steady rate a burst may run.
func tolerance(interval time.Duration, burst int) time.Duration {
	ahead := max(burst, 1) - 1
	if interval > 0 && ahead > int(math.MaxInt64/4/interval) {
		return math.MaxInt64 / 4
	}
	return time.Duration(ahead) * interval
}

// Take counts one call and returns 0 if the call is allowed. Otherwise it returns how long to wait.
func (l *Limiter) Take(now time.Time) (wait time.Duration) { return l.TakeAll(now, 1) }

// TakeAll is like Take for n calls, and allows all of them or none. It caps n at the burst size, because a larger
// request could never succeed.
func (l *Limiter) TakeAll(now time.Time, n int) (wait time.Duration) {
	if l.interval == 0 {
		return 0
	}
	due := l.due
	if due.Before(now) {
		due = now
	}
	others := l.tolerance
	if n <= int(l.tolerance/l.interval) {
		others = time.Duration(n-1) * l.interval
	}
	if wait = due.Sub(now) + others - l.tolerance; wait > 0 {
		return wait
	}
	l.due = due.Add(others + l.interval)
	return 0
}

// Return takes back a call that Take has allowed, and that was not made.
func (l *Limiter) Return() { l.due = l.due.Add(-l.interval) }

// KeyedLimiter applies a separate rate limit to each key, such as a recipient. It remembers a key for at most
// twice as long as the key can affect a decision, so its memory is bounded by the calls allowed in that time. The
// zero KeyedLimiter allows everything. It is not safe for concurrent use.
type KeyedLimiter struct {
	every     time.Duration
	tolerance time.Duration
	// due has the keys of the period since rotatedAt and of the previous period. Keys from before that
	// cannot delay a call, because a key's due time is at most one period ahead.
	due       collect.Recent[string, time.Time]
	rotatedAt time.Time
}

// NewKeyedLimiter returns a limiter that allows one call per interval for each key, with bursts of the given size.
// If every is not positive, there is no limit. A burst below 1 is treated as 1.
func NewKeyedLimiter(every time.Duration, burst int) KeyedLimiter {
	if every <= 0 {
		return KeyedLimiter{}
	}
	every = min(every, maxInterval)
	return KeyedLimiter{every: every, tolerance: tolerance(every, burst)}
}

// Take counts one call for key and returns 0 if the call is allowed. Otherwise it returns how long to wait.
func (l *KeyedLimiter) Take(key string, now time.Time) (wait time.Duration) {
	return l.TakeAll(key, now, 1)
}

// TakeAll is like Take for n calls; see Limiter.TakeAll.
func (l *KeyedLimiter) TakeAll(key string, now time.Time, n int) (wait time.Duration) {
	if l.every == 0 {
		return 0
	}
	l.rotate(now)
	one := Limiter{interval: l.every, tolerance: l.tolerance, due: l.due.Get(key)}
	if wait = one.TakeAll(now, n); wait > 0 {
		return wait
	}
	l.due.Put(key, one.due)
	return 0
}

// rotate starts a new generation once per period, which drops the keys that were not used in the last full period.
func (l *KeyedLimiter) rotate(now time.Time) {
	span := l.every + l.tolerance
	since := now.Sub(l.rotatedAt)
	if since < span {
		return
	}
	l.due.Rotate()
	if since >= 2*span {
		l.due.Rotate()
	}
	l.rotatedAt = now
}
