package wedding

import (
	"maps"
	"slices"
	"time"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/internal/collect"
	"github.com/wedsync/wedsync/actors/wedding/facts"
)

// Release 1.2 stored every list as the whole schedule, even one that was published for one supplier. A supplier's newer list
// only adds to the whole schedule, so it would never remove the old entries. The old list therefore gets its scope once there
// is such a newer list. Until then, the schedule stays as everybody knows it.

// ExtendedList returns the whole schedule if a supplier's list adds to it, now or after the given statements.
func (w *Wedding) ExtendedList(statements ...*facts.Statement) (facts.Claim, bool) {
	whole := w.Facts[facts.Schedule].Current()
	if whole.Value == "" || w.Private != nil {
		return facts.Claim{}, false
	}
	extends := func(s *facts.Statement) bool {
		return s.Scope != "" && !s.Derived && slices.ContainsFunc(s.Facts, func(f event.Fact) bool {
			return f.Name == facts.Schedule && f.Stamp.After(whole.Stamp)
		})
	}
	return whole, slices.ContainsFunc(statements, extends) || slices.ContainsFunc(w.Facts.ScheduleParts(), facts.IsList)
}

// ScopeOfOldList returns the scope of the whole schedule if release 1.2 has stored it and it was delivered to one supplier
// alone. Otherwise it returns "". It is for a list whose event has expired.
func (w *Wedding) ScopeOfOldList() string {
	published := w.Facts[facts.Schedule].Current().Stamp
	if w.Sheets != nil && w.Sheets.At != published.At { // only adoptSheets dates the sheets like their list
		return ""
	}
	var scopes []string
	for _, r := range w.Recipients {
		delivered := r.Delivered[facts.Schedule].Stamp
		switch {
		case !facts.SamePublish(delivered, published):
		case delivered != published: // a copy on another channel
			return ""
		case len(r.Owner) > 0:
			scopes = collect.AppendNew(scopes, r.Owner.Scope())
		}
	}
	if len(scopes) != 1 {
		return ""
	}
	return scopes[0]
}

// ScopeList turns the whole schedule into the list of one supplier, and of each other supplier to whom the same list had
// been published before. Their items do not change, so their confirmations still count.
func (w *Wedding) ScopeList(scope string, now time.Time) {
	w.adoptSheets()
	whole, inEffect := w.Facts[facts.Schedule].Current(), w.Facts.ScheduleParts()
	scopes := collect.AppendNew(w.earlierHolders(whole), scope)
	unchanged := map[string]string{} // the value of the schedule of each supplier without a newer list
	for _, key := range scopes {
		if !slices.Contains(inEffect, facts.ListPrefix+key) {
			unchanged[key] = w.Snapshot().ScheduleFor(key)
		}
	}
	maps.DeleteFunc(w.Facts, func(name string, _ *facts.Fact) bool { return facts.IsList(name) && !slices.Contains(inEffect, name) })
	w.Facts[facts.Schedule].Claims = nil
	for _, key := range scopes {
		w.Facts.Add(facts.ListPrefix+key, whole)
	}
	w.noteChanges(w.currentState(), now)
	w.renameSchedules(func(key, value string) bool { return value != "" && value == unchanged[key] })
}

// earlierHolders returns the scopes of the suppliers who have the whole schedule from an earlier event than its own.
func (w *Wedding) earlierHolders(whole facts.Claim) (scopes []string) {
	for _, r := range w.Recipients {
		earlier := whole.Stamp.After(r.Delivered[facts.Schedule].Stamp)
		if scope := r.Owner.Scope(); scope != "" && earlier && w.Tracker().HasCurrent(r, facts.Schedule) {
			scopes = collect.AppendNew(scopes, scope)
		}
	}
	return scopes
}

// adoptSheets gives people their own values in a stored wedding from an earlier release, where they have the hash of the whole list.
func (w *Wedding) adoptSheets() {
	if w.Sheets != nil || !w.Facts.Stated(facts.Schedule) {
		return
	}
	whole, since := facts.CompactValue(facts.Schedule, w.Facts.Value(facts.Schedule)), uint64(0)
	for _, c := range w.History {
		if c.Fact == facts.Schedule {
			since = c.Version
		}
	}
	w.noteSheets(since, w.Facts[facts.Schedule].Current().Stamp.Time())
	w.renameSchedules(func(_, value string) bool { return value == whole })
}

// renameSchedules gives people their current value of the schedule in place of another that stands for the same items.
func (w *Wedding) renameSchedules(sameItems func(person, value string) bool) {
	for _, r := range w.Recipients {
		if delivered, ok := r.Delivered[facts.Schedule]; ok && r.Personal && sameItems(w.Tracker().PersonKey(r), delivered.Value) {
			delivered.Value = w.Snapshot().ScheduleFor(w.Tracker().PersonKey(r))
			r.Delivered[facts.Schedule] = delivered
		}
	}
	for key, p := range w.People {
		if value, ok := p.Values[facts.Schedule]; ok && sameItems(key, value) {
			p.Values[facts.Schedule] = w.Snapshot().ScheduleFor(key)
		}
	}
}
