package wedding

import (
	"slices"
	"time"

	"github.com/wedsync/wedsync/actors/event"
)

// A supplier's hours cover the items that name her or her role, and the items for everybody.

// openEnd is how long an item without a duration counts as lasting, if it is her last.
const openEnd = time.Hour

// stint is a time at which a person is needed.
type stint struct {
	at, end time.Time // equal if the duration is unknown
	minutes int       // see calendar
	place   string
}

// until returns the stint's end, or a guess.
func (s stint) until() time.Time {
	if s.end.Equal(s.at) {
		return s.at.Add(openEnd)
	}
	return s.end
}

// apart reports whether a person has items of her own, and the ceremony does not concern her.
func (p *plan) apart(roles []*Participant) bool {
	ceremony := p.find(Ceremony)
	if !p.known || ceremony == nil || ceremony.concerns(roles) {
		return false
	}
	return slices.ContainsFunc(p.slots, func(s *slot) bool { return s.timed && s.names(roles) })
}

// stints returns when a person is needed, in order of time. Somebody who attends the wedding and is not named on its day is needed
// for all of it. There are none if that says everything.
func (p *plan) stints(roles []*Participant) (all []stint) {
	if !p.known || !p.itemized || len(roles) == 0 {
		return nil
	}
	var named, namedOnTheDay bool
	for _, s := range p.slots {
		own := s.names(roles)
		if s.timed && (own || s.forEverybody()) {
			all = append(all, stint{at: s.at, end: s.end(), minutes: s.minutes, place: s.Place})
			named = named || own
			namedOnTheDay = namedOnTheDay || own && dayNumber(s.minutes) == 0
		}
	}
	if !named && !slices.ContainsFunc(all, p.outsideWedding) {
		return nil
	}
	if p.hasTime() && !namedOnTheDay && !p.apart(roles) {
		all = append(all, p.wholeWedding())
		slices.SortStableFunc(all, func(a, b stint) int { return a.at.Compare(b.at) })
	}
	return all
}

// wholeWedding returns the time from the ceremony to the wedding's end. The start must have a time of day.
func (p *plan) wholeWedding() stint {
	at := p.start.Truncate(time.Minute)
	whole := stint{at: at, end: at, minutes: p.minutesOf(at)}
	if !p.end.AllDay && p.end.After(at) {
		whole.end = p.end.Time
	}
	return whole
}

// outsideWedding reports whether a calendar entry for the wedding itself would not cover a stint.
func (p *plan) outsideWedding(s stint) bool {
	if !p.hasTime() {
		return dayNumber(s.minutes) != 0
	}
	whole := p.wholeWedding()
	return s.at.Before(whole.at) || !s.at.Before(whole.until()) || s.end.After(whole.until())
}

// workDays returns a person's hours on each day.
func (p *plan) workDays(roles []*Participant) (days []event.WorkDay) {
	var last time.Time
	for _, s := range p.stints(roles) {
		first := len(days) == 0 || !s.continuesDay(days[len(days)-1].Day, last)
		if first {
			days = append(days, event.WorkDay{Day: dayNumber(s.minutes), Start: p.text(s.at), Place: s.place})
		}
		last = later(last, s.end)
		if !first || s.end.After(s.at) {
			days[len(days)-1].End = p.text(later(last, s.until()))
		}
	}
	return days
}

func later(a, b time.Time) time.Time {
	if b.After(a) {
		return b
	}
	return a
}

// continuesDay reports whether a stint is on a work day, or in the following night and soon after that day's last one.
func (s stint) continuesDay(day int, last time.Time) bool {
	if day == dayNumber(s.minutes) {
		return true
	}
	return day == dayNumber(s.minutes-nightEnds) && s.at.Sub(last) <= 6*time.Hour
}

// WorkDates returns the local dates on which a participant works at the wedding.
func (w *Wedding) WorkDates(p *Participant) (dates []string) {
	start, key := w.Start(), p.PersonKey()
	if start.IsZero() {
		return nil
	}
	if sheet := w.sheetOf(key); sheet == nil || !sheet.Apart {
		dates = append(dates, start.Format(time.DateOnly))
	}
	if w.itemized() {
		plan := w.plan()
		for _, day := range plan.workDays(w.ParticipantsOf(key)) {
			dates = append(dates, plan.date(day.Day))
		}
	}
	return slices.Compact(slices.Sorted(slices.Values(dates)))
}

// CallTimes returns when a participant's work begins on each of her days. Without hours of her own, she comes for her first item or
// for the ceremony.
func (w *Wedding) CallTimes(p *Participant) (times []string) {
	sheet := w.callSheet(p.PersonKey(), "")
	if !sheet.HasHours() {
		switch {
		case sheet != nil && sheet.Call != "":
			return []string{sheet.Call}
		case w.Start().IsZero(), w.Start().AllDay:
			return nil
		}
		return []string{w.Start().Text}
	}
	for _, day := range sheet.Days {
		if !day.Off {
			times = append(times, day.Start)
		}
	}
	return times
}

// callTime returns a person's first call time after the given time, or else her last. It is zero if she has none.
func (w *Wedding) callTime(key string, after time.Time) (call time.Time) {
	sheet := w.callSheet(key, "")
	if sheet == nil {
		return call
	}
	call = moment(sheet.Call).Time
	for _, day := range sheet.Days {
		if !day.Off && !call.After(after) {
			call = moment(day.Start).Time
		}
	}
	if len(sheet.Days) == 0 && !call.After(after) {
		return time.Time{} // the ceremony may still be ahead
	}
	return call
}
