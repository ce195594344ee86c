package router

import (
	"bytes"
	"slices"
	"time"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/event/priority"
	"github.com/wedsync/wedsync/actors/planning/reminders"
	"github.com/wedsync/wedsync/actors/wedding"
	"github.com/wedsync/wedsync/actors/wedding/facts"
)

// ClassOf returns the highest class of some events. It reads no stored wedding, so it errs toward urgent on a wedding's day.
func (rt *Router) ClassOf(events ...*event.Event) priority.Class {
	if slices.ContainsFunc(events, rt.IsUrgent) {
		return priority.Urgent
	}
	if slices.ContainsFunc(events, func(ev *event.Event) bool { return !ev.Bulk }) {
		return priority.Normal
	}
	return priority.Bulk
}

// IsUrgent reports whether an event's class is priority.Urgent.
func (rt *Router) IsUrgent(ev *event.Event) bool {
	now := rt.Now()
	if e := rt.entryOf(ev); e != nil && e.Urgent(now) {
		return true
	}
	if reminders.Urgent(ev) || rt.movesToToday(ev, now) {
		return true
	}
	return rt.Registry.Critical(ev)
}

// entryOf returns the index entry of an event's wedding, or nil.
func (rt *Router) entryOf(ev *event.Event) *wedding.Entry {
	if name := event.ParseWeddingName(ev.WeddingID); name.ID != "" && !name.IsNumber() { // saves parsing the payload
		return rt.Weddings.Index.Lookup(ev.WeddingID)
	}
	_, vars := rt.Registry.Owners.Of(ev.Channel)
	if names := ev.WeddingNames(vars); len(names) > 0 {
		return rt.Weddings.Index.Lookup(names[0].String())
	}
	return nil
}

// movesToToday reports whether an event states a start that makes its wedding urgent.
func (rt *Router) movesToToday(ev *event.Event, now time.Time) bool {
	mentions := func(days int) bool {
		var date [len(time.DateOnly)]byte
		return bytes.Contains(ev.Payload, now.UTC().AddDate(0, 0, days).AppendFormat(date[:0], time.DateOnly))
	}
	if !slices.ContainsFunc([]int{-1, 0, 1}, mentions) { // saves parsing the payload
		return false
	}
	st := rt.Weddings.Statement(ev)
	return st != nil && slices.ContainsFunc(st.Facts, func(f event.Fact) bool {
		isStart := f.Name == facts.Start || f.Name == facts.Date
		return isStart && (&wedding.Entry{Start: f.Value}).Urgent(now)
	})
}
