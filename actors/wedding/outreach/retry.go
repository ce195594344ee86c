package outreach

import "time"

// Retry spaces out the attempts to replace an invitation that a mailbox has refused, for example because it was full. Nobody else
// would notice the outdated entry once the person has heard of the change in another way.
type Retry struct {
	At    time.Time `json:"at,omitzero"` // zero if there is no further attempt
	Count int       `json:"count"`
}

// Next returns the attempt that follows r. That of the zero value is the first.
func (r Retry) Next(now time.Time) Retry {
	const day = 24 * time.Hour
	waits := []time.Duration{time.Hour, 2 * time.Hour, 6 * time.Hour, day, 3 * day, 7 * day}
	if r.Count >= len(waits) {
		return Retry{Count: r.Count}
	}
	return Retry{At: now.Add(waits[r.Count]).UTC(), Count: r.Count + 1}
}
