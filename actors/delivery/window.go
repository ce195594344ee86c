package delivery

import (
	"math"
	"time"
)

// windowBuckets is the number of buckets that a Window divides its period into.
const windowBuckets = 60

// Window is a sliding-window rate limiter: it allows a limited number of events in any period of a given length.
// It counts in buckets of one sixtieth of the period, so an event may count for up to one bucket longer than the
// period. It uses about 300 bytes and is not safe for concurrent use.
type Window struct {
	limit int
	total int
	width time.Duration
	time  buckets
	// The current bucket and the sixty before it, which together cover any period that ends now.
	counts [windowBuckets + 1]uint32
}

// NewWindow returns a window that allows limit events in any period of length per. A limit below 1 allows nothing.
// A period below one nanosecond is treated as one nanosecond.
func NewWindow(limit int, per time.Duration) Window {
	width := (max(per, 1)-1)/windowBuckets + 1 // rounded up
	return Window{limit: limit, width: width}
}

// Allow counts an event and returns true if it is within the limit. Otherwise it returns false and the time until
// the next event is allowed.
func (w *Window) Allow(now time.Time) (ok bool, retryAfter time.Duration) {
	n := int64(len(w.counts))
	slot := w.advance(now)
	if w.total < w.limit {
		w.total++
		w.counts[slot%n]++
		return true, 0
	}
	if w.limit < 1 {
		return false, w.width * windowBuckets
	}
	oldest := max(slot-n+1, 0)
	for w.counts[oldest%n] == 0 {
		oldest++
	}
	return false, w.time.start(oldest+n, w.width).Sub(now)
}

// advance moves to now and returns the current slot. Slots start high enough that earlier ones are never negative.
func (w *Window) advance(now time.Time) int64 {
	n := int64(len(w.counts))
	if w.time.base.IsZero() {
		w.time.base = now.Add(-time.Duration(n) * w.width)
	}
	return w.time.advance(now, w.width, n, func(s int64) {
		w.total -= int(w.counts[s])
		w.counts[s] = 0
	})
}

// Add counts n events that happened age ago, even if they exceed the limit. It ignores events older than the period.
func (w *Window) Add(now time.Time, age time.Duration, n int) {
	slot, back := w.advance(now), int64(max(age, 0)/w.width)
	if back >= int64(len(w.counts)) {
		return
	}
	count := &w.counts[(slot-back)%int64(len(w.counts))]
	n = min(max(n, 0), math.MaxInt32-int(*count))
	*count += uint32(n)
	w.total += n
}

// Counts calls fn for each non-empty bucket, with the approximate age and the number of its events.
func (w *Window) Counts(now time.Time, fn func(age time.Duration, n int)) {
	slot := w.advance(now)
	for back := range int64(len(w.counts)) {
		if n := w.counts[(slot-back)%int64(len(w.counts))]; n > 0 {
			fn(time.Duration(back)*w.width, int(n))
		}
	}
}
