package delivery

import (
	"fmt"
	"time"
	_ "time/tzdata" // the same places on every machine

	"github.com/wedsync/wedsync/actors/event"
)

// Quiet is a daily period, in the recipient's local time, during which nothing is sent. It spans midnight if it
// ends at an earlier time of day than it starts. It is immutable.
type Quiet struct {
	from, to time.Duration // local time since midnight
	zone     *time.Location
}

const (
	day       = 24 * time.Hour
	wallClock = "15:04"
)

// NewQuiet parses quiet hours. Errors are of type *event.FieldError.
func NewQuiet(q event.QuietHours) (Quiet, error) {
	var out Quiet
	for _, t := range []struct {
		name, text string
		into       *time.Duration
	}{{"from", q.From, &out.from}, {"to", q.To, &out.to}} {
		at, err := time.Parse(wallClock, t.text)
		if err != nil || len(t.text) != len(wallClock) {
			return Quiet{}, &event.FieldError{Field: t.name, Reason: fmt.Sprintf("%.40q is not a valid time of day; use a value such as 22:00", t.text)}
		}
		*t.into = time.Duration(at.Hour())*time.Hour + time.Duration(at.Minute())*time.Minute
	}
	if out.from == out.to {
		return Quiet{}, &event.FieldError{Field: "to", Reason: "must be different from the start time (from)"}
	}
	var err error
	if out.zone, err = time.LoadLocation(q.TimeZone); err != nil || q.TimeZone == "" || q.TimeZone == "Local" {
		return Quiet{}, &event.FieldError{Field: "timeZone", Reason: fmt.Sprintf("%.80q is not a valid time zone; use the recipient's IANA time zone, such as Europe/Paris", q.TimeZone)}
	}
	return out, nil
}

// Until returns the end of the quiet hours that contain now, or now if it is outside quiet hours. The end is the
// first instant at which the local time is outside the period, taking daylight saving changes into account.
func (q Quiet) Until(now time.Time) time.Time {
	for at := now; ; {
		left := q.remaining(at)
		if left == 0 {
			return at
		}
		end := at.Add(left)
		_, change := at.In(q.zone).ZoneBounds()
		if change.IsZero() || !change.Before(end) {
			return end
		}
		at = change // the UTC offset changes first; recompute from there
	}
}

// Outside returns how much of the time between from and to is outside quiet hours.
func (q Quiet) Outside(from, to time.Time) time.Duration {
	var sum time.Duration
	for at := q.Until(from); at.Before(to); {
		next := at.Add((q.from - q.timeOfDay(at) + day) % day)
		if _, change := at.In(q.zone).ZoneBounds(); !change.IsZero() && change.Before(next) {
			next = change // the UTC offset changes first; recompute from there
		}
		if next.After(to) {
			next = to
		}
		sum += next.Sub(at)
		at = q.Until(next)
	}
	return sum
}

// timeOfDay returns the local time of day as a duration since midnight.
func (q Quiet) timeOfDay(at time.Time) time.Duration {
	h, m, s := at.In(q.zone).Clock()
	return time.Duration(h)*time.Hour + time.Duration(m)*time.Minute + time.Duration(s)*time.Second + time.Duration(at.Nanosecond())
}

// remaining returns the remaining quiet time, assuming that the UTC offset does not change. Outside quiet hours it is 0.
func (q Quiet) remaining(at time.Time) time.Duration {
	since, length := (q.timeOfDay(at)-q.from+day)%day, (q.to-q.from+day)%day
	return max(length-since, 0)
}
