// Package period parses the periods of time that requests ask for. Its errors are problems that name the field.
package period

import (
	"cmp"
	"time"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/wedding/fact"
	"github.com/wedsync/wedsync/edge/problem"
)

// Parse parses the start and the end of a period. A date at the end includes that day.
func Parse(since, until string, now time.Time) (from, to time.Time, err error) {
	if from, err = ParseTime("since", since, now, 0); err == nil {
		to, err = ParseTime("until", until, now, 1)
	}
	return from, to, err
}

// ParseTime parses an RFC 3339 time, a duration before now, or a date in UTC, to which it adds days. It returns the
// zero time for "". The field name is used in errors.
func ParseTime(field, text string, now time.Time, days int) (time.Time, error) {
	if text == "" {
		return time.Time{}, nil
	}
	if d, err := event.ParseSpan(text); err == nil && d > 0 {
		return now.Add(-d).UTC(), nil
	}
	if date, err := time.Parse(time.DateOnly, text); err == nil {
		return date.AddDate(0, 0, days), nil
	}
	at, err := time.Parse(time.RFC3339, text)
	if err != nil {
		return time.Time{}, problem.New(problem.FieldInvalid, "%s %.60q must be an RFC 3339 time, a date such as 2027-06-12, or a duration such as 24h or 7d", field, text)
	}
	return at, nil
}

// Local is a period whose dates belong to a time zone. It is either a month, or a start and an end as for [Parse].
type Local struct{ Month, Since, Until, TimeZone string }

// Parse returns the start and the end of the period. Either is zero if it is open.
func (s Local) Parse(now time.Time) (since, until time.Time, err error) {
	zone := fact.Location(cmp.Or(s.TimeZone, "UTC"))
	if zone == nil {
		return since, until, problem.New(problem.FieldInvalid, "timeZone %.60q is unknown; use a name such as Europe/Berlin", s.TimeZone)
	}
	if s.Month == "" {
		since, until, err = Parse(s.Since, s.Until, now)
		if isDateOnly(s.Since) {
			since = startOfDay(since, zone)
		}
		if isDateOnly(s.Until) {
			until = startOfDay(until, zone)
		}
		return since, until, err
	}
	month, err := time.Parse("2006-01", s.Month)
	switch {
	case err != nil || month.Unix() < 0:
		err = problem.New(problem.FieldInvalid, "month %.60q must be a year and a month, such as 2027-06", s.Month)
	case s.Since != "" || s.Until != "":
		err = problem.New(problem.FieldInvalid, "month %s cannot be combined with since or until; give either a month or dates", s.Month)
	case startOfDay(month, zone).After(now):
		err = problem.New(problem.FieldInvalid, "month %s has not begun; choose the current month or an earlier one", s.Month)
	}
	return startOfDay(month, zone), startOfDay(month.AddDate(0, 1, 0), zone), err
}

func isDateOnly(text string) bool {
	_, err := time.Parse(time.DateOnly, text)
	return err == nil
}

// startOfDay returns when a date begins in a time zone.
func startOfDay(date time.Time, zone *time.Location) time.Time {
	start := time.Date(date.Year(), date.Month(), date.Day(), 0, 0, 0, 0, zone)
	if start.Day() != date.Day() { // the clocks skip midnight
		_, start = start.ZoneBounds()
	}
	return start
}
