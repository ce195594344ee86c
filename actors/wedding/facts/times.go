package facts

import (
	"cmp"
	"slices"
	"time"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/wedding/fact"
)

// Start returns the wedding's start in its local time, or the zero Moment if it is unknown.
func (fs Set) Start() event.Moment { return fs.Local(fs[fs.StartFact()].Current().Value) }

// StartFact returns the name of the fact that gives the start.
func (fs Set) StartFact() string {
	start, date := fs[Start].Current(), fs[Date].Current()
	if date.Value == "" {
		return Start
	}
	if start.Value == "" || ParseMoment(start.Value).AllDay && date.Stamp.After(start.Stamp) {
		return Date
	}
	return Start
}

// Local parses a stored time and converts it to the wedding's time zone, if that is known.
func (fs Set) Local(text string) event.Moment {
	m := ParseMoment(text)
	if loc := fact.Location(fs[TimeZone].Current().Value); loc != nil && !m.AllDay && !m.IsZero() {
		m.Time = m.In(loc)
		m.Text = m.Format(time.RFC3339)
	}
	return m
}

// End returns the wedding's end in its local time, or the zero Moment if it is unknown. It follows each move of the
// start since the end was stated.
func (fs Set) End() event.Moment {
	stated := fs[End].Current()
	end := fs.Local(stated.Value)
	if fs.Postponed() {
		return event.Moment{}
	}
	if end.IsZero() || fs.StartFact() == Date || fs[Start] == nil {
		return end
	}
	var start event.Moment
	for _, c := range slices.Backward(fs[Start].Claims) {
		next := fs.Local(c.Value)
		if next.IsZero() { // it was postponed for a while
			continue
		}
		if !start.IsZero() && c.Stamp.After(stated.Stamp) {
			end = follow(end, start, next)
		}
		start = next
	}
	if !end.After(start.Time) && !end.AllDay {
		return event.Moment{}
	}
	return fs.Local(end.Text)
}

// setupDays is how many days a set-up is usually at most from its wedding.
const setupDays = 2

// SetupTime returns when suppliers can set up, or "". Like a fixed item, it keeps its time of day when the wedding moves to another date.
func (fs Set) SetupTime() string {
	stated := fs[SetupTime].Current()
	setup, start := fs.Local(stated.Value), fs.Start()
	switch {
	case fs.Postponed():
		return ""
	case setup.IsZero(), start.IsZero():
		return stated.Value
	}
	meant, ok := fs.startMeantBy(setup, stated.Stamp)
	days := daysBetween(meant, start)
	switch {
	case !ok, days == 0:
		return stated.Value
	case setup.AllDay:
		return setup.AddDate(0, 0, days).Format(time.DateOnly)
	}
	return setup.AddDate(0, 0, days).Format(time.RFC3339)
}

// startMeantBy returns the start that a set-up time belongs to. That is the one at the time of its statement, unless the set-up is far
// from it and near another: a system may report it before a new date, or repeat it afterwards.
func (fs Set) startMeantBy(setup event.Moment, stated event.Stamp) (start event.Moment, ok bool) {
	distance := func(m event.Moment) int { return max(daysBetween(setup, m), daysBetween(m, setup)) }
	if start = fs.StartAt(stated); distance(start) <= setupDays {
		return start, true
	}
	for _, name := range []string{Start, Date} {
		for _, c := range cmp.Or(fs[name], &Fact{}).Claims {
			if other := fs.Local(c.Value); !other.IsZero() && distance(other) < distance(start) {
				start = other
			}
		}
	}
	return start, distance(start) <= MaxItemDays
}

// daysBetween returns the number of days from one local date to another.
func daysBetween(from, to event.Moment) int {
	return int(DayOf(to).Sub(DayOf(from)) / (24 * time.Hour))
}

// follow returns the end after the start has moved. Moving the date keeps the duration. Moving within the day keeps
// the end, unless the start would reach it.
func follow(end, from, to event.Moment) event.Moment {
	days := daysBetween(from, to)
	switch {
	case days == 0 && (end.AllDay || end.After(to.Time)):
		return end
	case end.AllDay:
		end.Time = end.AddDate(0, 0, days)
		end.Text = end.Format(time.DateOnly)
		return end
	case from.AllDay || to.AllDay:
		end.Time = end.AddDate(0, 0, days)
	default:
		end.Time = to.Add(end.Sub(from.Time))
	}
	end.Text = end.Format(time.RFC3339)
	return end
}

// DayOf returns the local date of a moment, as midnight in UTC.
func DayOf(m event.Moment) time.Time {
	year, month, day := m.Date()
	return time.Date(year, month, day, 0, 0, 0, 0, time.UTC)
}

// DateOf returns the date of a local time.
func DateOf(text string) string { return text[:min(len(text), len(time.DateOnly))] }

// lastZone is where a day ends last.
var lastZone = time.FixedZone("", -12*60*60)

// OverAt returns the time by which a wedding has certainly taken place. end may be zero. A date without a time lasts until
// midnight in the named zone, or everywhere if that is empty.
func OverAt(start, end event.Moment, zone string) time.Time {
	over := start.Add(6 * time.Hour)
	if start.AllDay {
		year, month, day := start.Date()
		over = time.Date(year, month, day+1, 0, 0, 0, 0, cmp.Or(fact.Location(zone), lastZone))
	}
	if end.After(over) {
		return end.Time
	}
	return over
}

// StartAt returns the start that the wedding had when a statement was made, or else the first that it has had since.
func (fs Set) StartAt(stamp event.Stamp) (start event.Moment) {
	for _, c := range cmp.Or(fs[fs.StartFact()], &Fact{}).Claims {
		if c.Value == "" {
			continue
		}
		start = fs.Local(c.Value)
		if !c.Stamp.After(stamp) || SamePublish(c.Stamp, stamp) {
			break
		}
	}
	return start
}

// formerDaysKept is the number of a wedding's earlier dates on which people may still expect it.
const formerDaysKept = 4

// FormerStarts returns the starts on other days that the wedding has had, and that were still ahead when it was moved.
// The planner's last one comes first, and then the newest.
func (fs Set) FormerStarts() (all []event.Moment) {
	run, earlier := fs.SplitClaims(fs.StartFact())
	if len(earlier) == 0 {
		return nil
	}
	days, moved := []time.Time{DayOf(fs.Start())}, time.UnixMicro(run[len(run)-1].Stamp.Accepted)
	if at := slices.IndexFunc(earlier, byPlanner); at > 0 {
		earlier = append([]Claim{earlier[at]}, earlier...)
	}
	for _, c := range earlier {
		start := fs.Local(c.Value)
		if len(all) < formerDaysKept && moved.Before(OverAt(start, event.Moment{}, fs.Value(TimeZone))) && !slices.ContainsFunc(days, DayOf(start).Equal) {
			all, days = append(all, start), append(days, DayOf(start))
		}
	}
	return all
}

// WithinDays reports whether a period is not over, and starts at most some days after today in the wedding's local time. end may be zero.
func (fs Set) WithinDays(start, end event.Moment, now time.Time, days int) bool {
	if start.IsZero() || !now.Before(OverAt(start, end, fs.Value(TimeZone))) {
		return false
	}
	zone := cmp.Or(fact.Location(fs[TimeZone].Current().Value), start.Location())
	return start.Format(time.DateOnly) <= now.In(zone).AddDate(0, 0, days).Format(time.DateOnly)
}

// DaysUntil returns the number of days from the date of now to that of a start, each in its own location.
func DaysUntil(start event.Moment, now time.Time) int {
	return int(DayOf(start).Sub(DayOf(event.Moment{Time: now})) / (24 * time.Hour))
}

// DaysAhead is [DaysUntil] where a wedding takes place. Without a zone, the offset of its start counts.
func DaysAhead(start, zone string, now time.Time) int {
	m := ParseMoment(start)
	return DaysUntil(m, now.In(cmp.Or(fact.Location(zone), m.Location())))
}

// Deadline returns the start or, for a postponed wedding, the start that some may still expect.
func (fs Set) Deadline() time.Time {
	return fs.Local(cmp.Or(fs.Start().Text, fs.PostponedFrom())).Time
}
