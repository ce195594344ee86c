package recording

import "time"

// LagTracker exports lagTracker.
type LagTracker = lagTracker

// Late exports late.
func (h *lagTracker) Late(reached, last uint64, now time.Time) time.Duration {
	return h.late(reached, last, now)
}
