package runsheet

import (
	"slices"
	"time"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/internal/times"
	"github.com/wedsync/wedsync/actors/wedding/facts"
	"github.com/wedsync/wedsync/actors/wedding/team"
)

// A supplier's hours cover the items that name the supplier or the supplier's role, and the items for everybody.

// openEnd is how long an item without a duration counts as lasting, if it is a person's last.
const openEnd = time.Hour

// period is a time at which a person is needed.
type period struct {
	at, end time.Time // equal if the duration is unknown
	minutes int       // see calendar
}

// until returns the period's end, or a guess.
func (p period) until() time.Time {
	if p.end.Equal(p.at) {
		return p.at.Add(openEnd)
	}
	return p.end
}

// apart reports whether a person is named in some items, but not needed at the ceremony.
func (sc *Schedule) apart(roles []*team.Participant) bool {
	ceremony := sc.find(facts.Ceremony)
	if !sc.known || ceremony == nil || ceremony.concerns(roles) {
		return false
	}
	return slices.ContainsFunc(sc.slots, func(s *slot) bool { return s.timed && s.names(roles) })
}

// periods returns when a person is needed, in order of time. A person who attends the wedding and is not named on its day is needed
// for all of it. There are none if that says everything.
func (sc *Schedule) periods(roles []*team.Participant) (all []period) {
	if !sc.known || !sc.itemized || len(roles) == 0 {
		return nil
	}
	var named, namedOnTheDay bool
	for _, s := range sc.slots {
		own := s.names(roles)
		if s.timed && (own || s.forEverybody()) {
			all = append(all, period{at: s.at, end: s.end(), minutes: s.minutes})
			named = named || own
			namedOnTheDay = namedOnTheDay || own && dayNumber(s.minutes) == 0
		}
	}
	if !named && !slices.ContainsFunc(all, sc.outsideWedding) {
		return nil
	}
	if sc.hasTime() && !namedOnTheDay && !sc.apart(roles) {
		all = append(all, sc.wholeWedding())
		slices.SortStableFunc(all, func(a, b period) int { return a.at.Compare(b.at) })
	}
	return all
}

// wholeWedding returns the time from the ceremony to the wedding's end. The start must have a time of day.
func (sc *Schedule) wholeWedding() period {
	at := sc.start.Truncate(time.Minute)
	whole := period{at: at, end: at, minutes: sc.minutesOf(at)}
	if !sc.end.AllDay && sc.end.After(at) {
		whole.end = sc.end.Time
	}
	return whole
}

// outsideWedding reports whether a calendar entry for the wedding itself would not cover a period.
func (sc *Schedule) outsideWedding(p period) bool {
	if !sc.hasTime() {
		return dayNumber(p.minutes) != 0
	}
	whole := sc.wholeWedding()
	return p.at.Before(whole.at) || !p.at.Before(whole.until()) || p.end.After(whole.until())
}

// WorkDays returns a person's hours on each day, without their places.
func (sc *Schedule) WorkDays(roles []*team.Participant) (days []event.WorkDay) {
	var last time.Time
	for _, p := range sc.periods(roles) {
		first := len(days) == 0 || !p.continuesDay(days[len(days)-1].Day, last)
		if first {
			days = append(days, event.WorkDay{Day: dayNumber(p.minutes), Start: sc.text(p.at)})
		}
		last = times.Later(last, p.end)
		if !first || p.end.After(p.at) {
			days[len(days)-1].End = sc.text(times.Later(last, p.until()))
		}
	}
	return days
}

// continuesDay reports whether a period is on a work day, or in the following night and soon after that day's last one.
func (p period) continuesDay(day int, last time.Time) bool {
	if day == dayNumber(p.minutes) {
		return true
	}
	return day == dayNumber(p.minutes-nightEnds) && p.at.Sub(last) <= 6*time.Hour
}

// WithDaysOff adds the days on which a person has had items and no longer does.
func (sc *Schedule) WithDaysOff(days []event.WorkDay, ever []int) []event.WorkDay {
	for _, day := range ever {
		if slices.ContainsFunc(days, func(d event.WorkDay) bool { return d.Day == day }) {
			continue
		}
		off := event.WorkDay{Day: day, Off: true}
		if sc.known {
			off.Start = sc.Date(day)
		}
		days = append(days, off)
	}
	return days
}
