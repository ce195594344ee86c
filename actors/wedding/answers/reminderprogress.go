package answers

import (
	"time"

	"github.com/wedsync/wedsync/actors/wedding/tracking"
)

// ReminderProgress is the progress of the reminders to one participant. A further change does not restart it, because a series of
// changes would then keep the planner from being told.
type ReminderProgress struct {
	Since     time.Time          `json:"since,omitzero"`      // when the answer was first missing
	Next      time.Time          `json:"next,omitzero"`       // of the next step, if there is one
	Used      []tracking.Address `json:"used,omitempty"`      // where the reminders went
	Failed    []tracking.Address `json:"failed,omitempty"`    // where a message did not arrive
	Scheduled bool               `json:"scheduled,omitempty"` // the last reminder was not the planner's request
	Called    string             `json:"called,omitempty"`    // the question about which the planner has been asked to call
}

// Reminders returns the progress of a person's reminders, which it adds if necessary.
func (ps *People) Reminders(key string) *ReminderProgress {
	p := ps.Ensure(key)
	if p.Chase == nil {
		p.Chase = &ReminderProgress{}
	}
	return p.Chase
}

// SuspendReminders unschedules everybody's next reminder, and keeps the progress so far.
func (ps *People) SuspendReminders() {
	for _, p := range *ps {
		if p.Chase != nil {
			p.Chase.Next = time.Time{}
		}
	}
}
