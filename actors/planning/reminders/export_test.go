package reminders

import (
	"time"

	"github.com/wedsync/wedsync/actors/wedding"
)

// Unexported names that the external tests use.

type Schedule = schedule

var (
	NewSchedule    = newSchedule
	ConfirmationOf = confirmationOf
)

const (
	FirstBackoff   = firstBackoff
	LongestBackoff = longestBackoff
)

func (s *schedule) Changed(id string)                             { s.changed(id) }
func (s *schedule) Release(id string, failed bool, now time.Time) { s.release(id, failed, now) }
func (s *schedule) Resume(now time.Time)                          { s.resume(now) }

func (s *schedule) TakeUnscheduled(owns func(int) bool) *wedding.Entry {
	return s.takeUnscheduled(owns)
}

func (s *schedule) TakeDue(owns func(int) bool, now time.Time) *wedding.Entry {
	return s.takeDue(owns, now)
}

func (s *schedule) TakeEarly(owns func(int) bool) *wedding.Entry { return s.takeEarly(owns) }
