package outreach

import (
	"time"

	"github.com/wedsync/wedsync/actors/internal/times"
)

// LeadTime is how long before an appointment its changes must have been sent.
const LeadTime = 12 * time.Hour

// Appointment is a time at which a person is expected, or believes so.
type Appointment struct {
	Start time.Time
	Over  time.Time // when it has certainly ended
}

// Deadline returns the time beyond which a message must not be held. It is zero if all appointments are over.
func Deadline(appointments []Appointment, now time.Time) (deadline time.Time) {
	for _, a := range appointments {
		if now.Before(a.Over) {
			deadline = times.Earlier(deadline, a.Start.Add(-LeadTime))
		}
	}
	return deadline
}
