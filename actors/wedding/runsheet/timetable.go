package runsheet

import (
	"cmp"
	"time"

	"github.com/wedsync/wedsync/actors/wedding/facts"
)

// Timetable has the instant at which each item of a draft begins.
type Timetable struct {
	calendar
	starts map[string]time.Time // by ID; an item without a time is missing
	shifts map[string]int       // see delay.Shifts; nil unless the day still runs late with the draft
	pinned map[string]bool      // the items that the draft gives a new time while they are late
}

// Timetable places the items of a draft whose facts have the given values. If those postpone the wedding, the items keep their
// distance from its present start.
func (sc *Schedule) Timetable(values map[string]string, items []DraftItem) Timetable {
	if edited := sc.With(values); !edited.start.IsZero() {
		sc = edited
	}
	t := Timetable{calendar: sc.calendar, starts: map[string]time.Time{}}
	for _, item := range items {
		if clock, timed := readClock(item.Time); timed && item.ID != facts.Ceremony {
			t.starts[item.ID] = sc.at(item.Day*minutesPerDay + clock)
		}
	}
	if sc.hasTime() {
		t.starts[facts.Ceremony] = sc.start.Truncate(time.Minute)
	}
	if sc.delayed() {
		t.shifts = sc.delay.Shifts
		t.pinned = sc.withCeremony().retimedWhileLate(items)
	}
	return t
}

// retimedWhileLate returns the IDs of the items that have a new time, from which ending the delay would subtract its minutes.
func (sc *Schedule) retimedWhileLate(items []DraftItem) map[string]bool {
	retimed := map[string]bool{}
	for _, item := range items {
		minutes, _ := item.Minutes()
		current, anchor := sc.find(item.ID), cmp.Or(sc.find(item.After), sc.find(facts.Ceremony))
		late := sc.delay.Minutes != 0 && anchor.late+sc.delay.Shifts[item.ID] != 0
		retimed[item.ID] = late && (current == nil || current.minutes != minutes)
	}
	return retimed
}

// Place returns the item to store for one of the timetable's. An item whose anchor is gone follows the ceremony, and is fixed if
// that has no time either. current is the wedding's item with the same ID, or zero.
func (t Timetable) Place(draft DraftItem, current Item) Item {
	item := draft.Item
	at, timed := t.starts[draft.ID]
	if draft.ID == facts.Ceremony || !timed {
		item.Day = 0
		return item
	}
	clock, _ := readClock(item.Time)
	if item.After != "" && t.starts[item.After].IsZero() {
		item.After = facts.Ceremony
	}
	anchor := t.starts[item.After]
	if anchor.IsZero() || t.pinned[draft.ID] {
		item.Time, item.After, item.Offset = clockText(clock), "", 0
		return item
	}
	anchor = anchor.Add(time.Duration(t.shifts[draft.ID]) * time.Minute) // the draft's time includes the delay
	item.Offset = int(at.Sub(anchor) / time.Minute)
	if item.After == current.After && t.minutesOf(anchor.Add(time.Duration(current.Offset)*time.Minute)) == t.minutesOf(at) {
		item.Offset = current.Offset // the clocks may show its time twice
	}
	item.Time, item.Day = "", 0
	return item
}
