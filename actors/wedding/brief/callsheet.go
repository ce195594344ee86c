package brief

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/wedding/facts"
	"github.com/wedsync/wedsync/actors/wedding/runsheet"
	"github.com/wedsync/wedsync/actors/wedding/team"
)

// SheetOf returns a person's sheet, or nil.
func (sn *Snapshot) SheetOf(key string) *runsheet.Sheet { return runsheet.SheetOf(sn.Sheets, key) }

// ScheduleFor returns a person's current value of the schedule.
func (sn *Snapshot) ScheduleFor(key string) string {
	if sheet := sn.SheetOf(key); sheet != nil {
		return sheet.Values[0].Value
	}
	return facts.CompactValue(facts.Schedule, sn.Facts.Value(facts.Schedule))
}

// PersonalSheet turns the result of CurrentList into a person's schedule. Once there are items, its stamp orders the person's values,
// whichever events have caused them.
func (sn *Snapshot) PersonalSheet(key string, current facts.DeliveredValue) facts.DeliveredValue {
	current.Value = sn.ScheduleFor(key)
	if sn.Itemized() {
		current.Stamp.At, current.Stamp.Accepted = sn.Sheets.At, sn.Sheets.At
	}
	return current
}

// ValueFor returns a person's current value of a fact that can be minor.
func (sn *Snapshot) ValueFor(key, name string) string {
	if name == facts.Schedule {
		return sn.ScheduleFor(key)
	}
	return sn.Current(name).Value
}

// CallSheetSince returns a person's items, and how they differ from the given value of the schedule. It returns nil if the wedding has
// no schedule.
func (sn *Snapshot) CallSheetSince(key, known string) *event.CallSheet {
	if !sn.Facts.Stated(facts.Schedule) {
		return nil
	}
	return sn.Schedule().CallSheet(sn.Sheets, key, known)
}

// CallSheet returns a person's items, without changes, or nil if the wedding has no schedule.
func (sn *Snapshot) CallSheet(key string) *event.CallSheet { return sn.Brief(key).Sheet("") }

// formerSheet returns the days of a person who has been removed, or nil if there were none.
func (sn *Snapshot) formerSheet(key string, roles []*team.Participant) *event.CallSheet {
	if sn.Sheets == nil {
		return nil
	}
	sc := sn.Schedule()
	days := sc.WithDaysOff(sc.WorkDays(roles), sn.Sheets.Former[key])
	if len(days) == 0 {
		return nil
	}
	return &event.CallSheet{Days: days}
}

// WorkDates returns the local dates on which a participant works at the wedding.
func (sn *Snapshot) WorkDates(p *team.Participant) (dates []string) {
	start, key := sn.Facts.Start(), p.PersonKey()
	if start.IsZero() {
		return nil
	}
	if sheet := sn.SheetOf(key); sheet == nil || !sheet.Apart {
		dates = append(dates, start.Format(time.DateOnly))
	}
	if sn.Itemized() {
		schedule := sn.Schedule()
		for _, day := range schedule.WorkDays(sn.Team.ParticipantsOf(key)) {
			dates = append(dates, schedule.Date(day.Day))
		}
	}
	return slices.Compact(slices.Sorted(slices.Values(dates)))
}

// CallTimes returns when a participant's work begins on each working day. A participant without individual hours comes for the first
// item or for the ceremony. There are none if the participant's bookings are cancelled.
func (sn *Snapshot) CallTimes(p *team.Participant) (times []string) {
	sheet := sn.CallSheetSince(p.PersonKey(), "")
	switch {
	case sn.Withdrawn(p.Owner):
		return nil
	case sheet.HasHours():
		return sheet.CallTimes(time.Time{})
	case sheet != nil && sheet.Call != "":
		return []string{sheet.Call}
	case sn.Facts.Start().IsZero(), sn.Facts.Start().AllDay:
		return nil
	}
	return []string{sn.Facts.Start().Text}
}

// callTime returns a person's first call time after the given time, or else the last. It is zero if there is none.
func (sn *Snapshot) callTime(key string, after time.Time) (call time.Time) {
	sheet := sn.CallSheetSince(key, "")
	if sheet == nil {
		return call
	}
	call = facts.ParseMoment(sheet.Call).Time
	for _, day := range sheet.Days {
		if !day.Off && !call.After(after) {
			call = facts.ParseMoment(day.Start).Time
		}
	}
	if len(sheet.Days) == 0 && !call.After(after) {
		return time.Time{} // the ceremony may still be ahead
	}
	return call
}

// DeadlineOf returns by when a person must know the details: the person's call time, or else the result of [facts.Set.Deadline].
func (sn *Snapshot) DeadlineOf(key string, since time.Time) time.Time {
	return cmp.Or(sn.callTime(key, since), sn.Facts.Deadline())
}

// OwnTimes describes when and where a participant must be: the call times, and the items that name the participant.
func (sn *Snapshot) OwnTimes(key string) string {
	sheet := sn.CallSheet(key)
	if sheet == nil || len(sn.Team.ParticipantsOf(key)) == 0 {
		return ""
	}
	var text []byte
	if !facts.Same(facts.Start, sheet.Call, sn.Facts.Start().Text) || len(sheet.Days) > 0 {
		// without items, the person comes for the start anyway
		text = []byte(sheet.Call)
	}
	for _, day := range sheet.Days {
		text = fmt.Appendln(text, day.Start)
	}
	for _, l := range sheet.Lines {
		if l.Own {
			text = fmt.Appendln(text, l.Start, l.End, l.Place)
		}
	}
	return string(text)
}
