package messaging

import (
	"slices"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/internal/collect"
	"github.com/wedsync/wedsync/actors/wedding/facts"
	"github.com/wedsync/wedsync/actors/wedding/outreach"
	"github.com/wedsync/wedsync/actors/wedding/runsheet"
	"github.com/wedsync/wedsync/actors/wedding/tracking"
)

// addChanges sets what a message presents as new. A reminder starts from what the person has confirmed, and any other from what the
// person was told.
func (cp *comparison) addChanges(content *MessageContent, r *tracking.Recipient, c event.Content, changed []string) {
	sum := content.Summary
	switch {
	case content.Kind == outreach.Reminder:
		q := cp.messenger.Book.Question(cp.brief.Key, sum.At)
		sum.Changes, sum.Sheet = q.Changes, q.Sheet
		changed = collect.Filter(changed, func(name string) bool { return !cp.brief.Matches(name, cp.believed(r, name).Value) })
	case c.Correction != "", content.Kind == outreach.Introduction:
		sum.Occasion = occasionOf(content.Kind)
	}
	for _, name := range changed {
		change := cp.change(r, name, c)
		if content.Kind == outreach.Introduction {
			change.Previous = ""
		}
		if change.Value == "" && change.Previous != "" && cp.messenger.Facts[name] == nil { // the person had it from a duplicate
			sum.Cleared = append(sum.Cleared, name)
		}
		if cp.messenger.Book.Minor(cp.brief.Key, name, cp.previous(r, name)) {
			sum.Minor = append(sum.Minor, change.Fact)
		}
		if name == facts.Schedule && cp.onlyLosesTimes(r, content) {
			continue
		}
		if !hasChange(sum.Changes, change.Fact) && !cp.isContext(r, change, c, content.Kind) {
			sum.Changes = append(sum.Changes, change)
		}
	}
	if sum.Sheet != nil && facts.HasFact(content.Facts, facts.Schedule) {
		sum.Sheet.Listed = true
	}
	if cp.reintroduces(r, c, changed) {
		sum.Occasion = event.Introduction
	}
}

// reintroduces reports whether a pending introduction only repeats what a recipient has, as after a restore's review.
func (cp *comparison) reintroduces(r *tracking.Recipient, c event.Content, changed []string) bool {
	own := tracking.PendingOf(r, c)
	if own == nil || own.Kind != outreach.Introduction || len(changed) == 0 {
		return false
	}
	isNews := func(name string) bool {
		return r.Delivered[name].Overtaken || !cp.messenger.Tracker.IsCurrentAt(cp.brief, r, name)
	}
	return !slices.ContainsFunc(changed, isNews)
}

// onlyLosesTimes reports whether a recipient's items differ only because the wedding has been postponed.
func (cp *comparison) onlyLosesTimes(r *tracking.Recipient, content *MessageContent) bool {
	sheet := content.Summary.Sheet
	if sheet == nil || !cp.messenger.Facts.Postponed() || content.Kind != outreach.Change || tracking.IsUnsure(r, facts.Schedule) {
		return false
	}
	marked := slices.ContainsFunc(sheet.Lines, func(l event.SheetLine) bool { return l.Change != "" })
	return !marked && runsheet.IsComparable(cp.messenger.Snapshot.Sheets, cp.previous(r, facts.Schedule))
}

func hasChange(changes []event.FactChange, name string) bool {
	return slices.ContainsFunc(changes, func(c event.FactChange) bool { return c.Fact == name })
}

// isContext reports whether an event only repeats a value that is new to a recipient, as a product does that sends the venue with
// every change. The message shows it, but not as news.
func (cp *comparison) isContext(r *tracking.Recipient, change event.FactChange, c event.Content, kind outreach.Kind) bool {
	name := change.Fact
	alwaysNews := facts.IsBooking(name) || slices.Contains([]string{facts.Start, facts.GuestCount, facts.Status, facts.Schedule}, name)
	_, told := tracking.ValueOf(r, name)
	first := !told && change.Previous == ""
	routed := kind == outreach.Change && c.Correction == "" && facts.HasFact(c.Facts, name)
	if alwaysNews || !routed {
		return false
	}
	return first && cp.messenger.Snapshot.History.ChangeBy(c, name).Fact == ""
}

// change returns how a fact differs from what a recipient was told. A person who was told nothing may know the value that an event has
// replaced.
func (cp *comparison) change(r *tracking.Recipient, name string, c event.Content) event.FactChange {
	ms := cp.messenger
	change := event.FactChange{Fact: name, Value: cp.current(name).Value, Previous: cp.previous(r, name)}
	switch {
	case name == facts.Schedule:
		return event.FactChange{Fact: name}
	case name == facts.Status && ms.Facts.Status() == facts.Planned:
		return event.FactChange{Fact: name, Value: facts.Planned, Previous: facts.Cancelled}
	case facts.IsStart(name):
		change.Fact, change.Value = facts.Start, ms.Facts.Start().Text
	}
	if _, told := tracking.ValueOf(r, name); !told && change.Previous == "" && c.Correction == "" {
		change.Previous = ms.Snapshot.History.ChangeBy(c, change.Fact).Previous
	}
	if facts.Same(name, change.Previous, change.Value) {
		change.Previous = ""
	}
	return change
}
