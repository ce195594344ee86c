package deps

import (
	"time"

	"github.com/wedsync/wedsync/actors/delivery"
	"github.com/wedsync/wedsync/actors/event"
)

// QuietUntil returns the end of the quiet hours, or the zero time if hours is nil or now is outside them.
func QuietUntil(hours *event.QuietHours, now time.Time) time.Time {
	if hours == nil {
		return time.Time{}
	}
	quiet, err := delivery.NewQuiet(*hours)
	if err != nil {
		return time.Time{} // unreachable: the registry has validated them
	}
	if until := quiet.Until(now); until.After(now) {
		return until
	}
	return time.Time{}
}
