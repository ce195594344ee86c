package messaging

import (
	"slices"
	"time"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/internal/collect"
	"github.com/wedsync/wedsync/actors/wedding/facts"
	"github.com/wedsync/wedsync/actors/wedding/outreach"
	"github.com/wedsync/wedsync/actors/wedding/tracking"
)

// Unaffected reports whether a participant needs no message about a statement.
//
// Deprecated: Use [Messenger.Route].
func (ms *Messenger) Unaffected(r *tracking.Recipient, s *facts.Statement) bool {
	c, _ := ms.Tracker.RoutedContent(r, s, s.Content(ms.Snapshot.Key()))
	return r.Personal && len(s.Facts) > 0 && ms.compareFor(r, c.Facts, ms.Snapshot.Changed).route(r, s, c, ms.Snapshot.Changed) != ""
}

// Address adds a recipient's own items to a summary. listed says whether the message lists them.
//
// Deprecated: Use [Messenger.Content].
func (ms *Messenger) Address(sum *event.WeddingSummary, r *tracking.Recipient, listed bool) {
	cp := ms.compareFor(r, nil, ms.Snapshot.Changed)
	known := cp.previous(r, facts.Schedule)
	if sum.Sheet = cp.brief.Sheet(known); sum.Sheet == nil {
		return
	}
	sum.Sheet.Listed = listed
	sum.Outdated = collect.Filter(sum.Outdated, func(field string) bool { return field != facts.Schedule || !listed })
	sum.Changes = collect.Filter(sum.Changes, func(c event.FactChange) bool {
		return c.Fact != facts.Schedule && (c.Fact != facts.Start || !cp.brief.Matches(c.Fact, c.Previous))
	})
	if listed && !cp.brief.Matches(facts.Schedule, known) {
		sum.Changes = append(sum.Changes, event.FactChange{Fact: facts.Schedule})
	}
}

// Restated returns the changes that an event brings to recipients although it changed nothing in the wedding.
//
// Deprecated: Use [Messenger.Content].
func (ms *Messenger) Restated(s *facts.Statement, to []tracking.Address) []event.FactChange {
	content := ms.Content(to, s.Content(ms.Snapshot.Key()), PendingMessage{Again: true}, ms.Snapshot.Changed)
	if content == nil {
		return nil
	}
	own := ms.Snapshot.Summary(s).Changes
	return collect.Filter(content.Summary.Changes, func(c event.FactChange) bool {
		return c.Fact != facts.Schedule && facts.States(s, c.Fact) && !hasChange(own, c.Fact)
	})
}

// Rebase makes the changes of a message that has waited start from what its recipient was told.
//
// Deprecated: Use [Messenger.Content].
func (ms *Messenger) Rebase(changes []event.FactChange, to tracking.Address, since time.Time) {
	r := ms.Recipients.PersonAt(to, nil)
	cp := ms.compareFor(r, nil, since)
	for i, c := range changes {
		if told := cp.previous(r, c.Fact); told != "" && !slices.Contains([]string{facts.Schedule, facts.End}, c.Fact) {
			changes[i].Previous = told
		}
	}
}

// Reminder returns the facts for a reminder to a person, and what that message says about the wedding.
//
// Deprecated: Use [Messenger.Content].
func (ms *Messenger) Reminder(key string, now time.Time) (*event.WeddingSummary, event.Content) {
	b := ms.Snapshot.Brief(key)
	r := &tracking.Recipient{Personal: true}
	if len(b.Roles) > 0 {
		r.Owner = b.Roles[0].Owner
	}
	c := ms.Tracker.ContentOf(r, ms.Book.RemindedFacts(key))
	c.Keep = false
	sum := ms.compare(b, []*tracking.Recipient{r}, nil, now).write(r, c, outreach.Decision{Kind: outreach.Reminder}, now).Summary

	return sum, c
}

// Said keeps the released name of the field that a MessageContent embeds.
type Said = tracking.SentValues

// Standing keeps the released name of the field that a MirroredChange embeds.
type Standing = MirroredState
