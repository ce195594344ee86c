package event

import (
	"fmt"
	"time"
)

// OverloadError means that an event was not stored, because events are arriving faster than they can be handled.
type OverloadError struct {
	Backlog    time.Duration // the time needed for the events that are already stored; 0 if storing them is the limit
	RetryAfter time.Duration
}

func (e *OverloadError) Error() string {
	if e.Backlog < time.Second {
		return "events are arriving faster than the log can store them; nothing was stored, so try again shortly"
	}
	return fmt.Sprintf("wedsync is behind by about %v of work; nothing was stored, so try again shortly", e.Backlog.Round(time.Second))
}
