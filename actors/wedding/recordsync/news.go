package recordsync

import (
	"cmp"
	"slices"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/wedding/facts"
	"github.com/wedsync/wedsync/actors/wedding/record"
)

// News returns a wedding as a message to the system presents it. written is the result of Fill.
func (s System) News(w *record.Wedding, written []event.Fact) *event.WeddingSummary {
	sum := w.Summary()
	sum.Sheet, sum.TimeZone, sum.GuestCount = nil, w.Values[record.FactTimeZone], w.Values[facts.GuestCount]
	if sum.Cancelled && s.Snapshot.Facts.Status() != facts.Cancelled {
		sum.Cancelled, sum.Withdrawn = false, true
	}
	all := make([]event.FactChange, 0, len(written))
	for _, f := range written {
		change := s.change(w, f)
		if change.Value != "" {
			all = append(all, change)
		}
		if !s.isNews(f) {
			continue
		}
		sum.Changes = append(sum.Changes, change)
		if change.Value == "" && f.Value == "" {
			sum.Cleared = append(sum.Cleared, change.Fact)
		}
	}
	returned := s.Recipient.Record.Marked && w.Status == record.Planned && s.delivered(facts.Status) != facts.Cancelled && len(sum.Changes) == 0
	if len(s.Recipient.Delivered) == 0 || returned {
		sum.Occasion, sum.Changes = event.Introduction, all
	}
	if w.Sheet != nil && slices.ContainsFunc(sum.Changes, func(c event.FactChange) bool { return c.Fact == facts.Schedule }) {
		sum.Sheet = new(*w.Sheet)
		sum.Sheet.Listed = true
	}
	return sum
}

// Farewell returns the wedding for a message about the removal of the system's owner. It has only delivered values.
func (s System) Farewell() *event.WeddingSummary {
	told := func(name string) string {
		if len(s.Recipient.Record.Mapped[s.storedAs(name)]) > 0 { // a mapping has hidden the real value
			return ""
		}
		return s.local(name, s.delivered(name))
	}
	return &event.WeddingSummary{Couple: told(facts.Couple), Start: told(facts.Start), Occasion: event.Removal, Withdrawn: true}
}

// isNews reports whether the system may lack a value.
func (s System) isNews(f event.Fact) bool {
	delivered := s.Recipient.Delivered[f.Name]
	if f.Name == facts.Status {
		return (f.Value == facts.Cancelled) != (delivered.Value == facts.Cancelled)
	}
	return delivered.Unsure || !facts.Same(f.Name, delivered.Value, f.Value)
}

// change returns how a value differs from the delivered one.
func (s System) change(w *record.Wedding, f event.Fact) event.FactChange {
	name, previous := f.Name, s.Recipient.Delivered[f.Name].Value
	if facts.IsStart(name) {
		name, previous = facts.Start, cmp.Or(previous, s.Recipient.Delivered[facts.Start].Value, s.Recipient.Delivered[facts.Date].Value)
	}
	if w.Rewritten[name] || name == facts.Schedule || facts.Same(name, previous, f.Value) { // a mapping may hide the real values
		return event.FactChange{Fact: name, Value: w.Values[name]}
	}
	return event.FactChange{Fact: name, Value: s.local(name, f.Value), Previous: s.local(name, previous)}
}
