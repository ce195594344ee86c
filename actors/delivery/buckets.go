package delivery

import "time"

// buckets divides time into slots of equal width, for use with a ring buffer of counters. It measures from the
// first time it sees, using Go's monotonic clock, so wall clock changes have no effect. A time earlier than the
// latest one seen is treated as the latest.
type buckets struct {
	base time.Time
	last int64 // slot of the latest time seen, counted from base
}

// advance moves to now in a ring of n slots, and calls reset for each slot that it enters. It returns the number
// of the current slot, not reduced modulo n.
func (b *buckets) advance(now time.Time, width time.Duration, n int64, reset func(slot int64)) int64 {
	if b.base.IsZero() {
		b.base = now
	}
	slot := max(int64(now.Sub(b.base)/width), b.last)
	for s := max(b.last+1, slot-n+1); s <= slot; s++ {
		reset(s % n)
	}
	b.last = slot
	return slot
}

// start returns when a slot begins.
func (b *buckets) start(slot int64, width time.Duration) time.Time {
	return b.base.Add(time.Duration(slot) * width)
}
