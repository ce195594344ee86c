package rendering

import (
	"slices"

	"github.com/wedsync/wedsync/actors/adapter/internal/payload"
	"github.com/wedsync/wedsync/actors/event"
)

// lacksDate reports whether an event changes the wedding's date without naming a new one.
func lacksDate(ev *event.Event, p payload.Object) bool {
	return ev.Type == event.TypeWeddingDateChanged && !p.Has(payload.CeremonyTime) && !p.Has(payload.WeddingDate)
}

// isOpen reports whether the fact of a payload field has had a value, and is now to be announced.
func (s *news) isOpen(field string) bool {
	switch field {
	case payload.CeremonyTime:
		return s.Start == "" && s.PostponedFrom != ""
	case payload.EndTime:
		if s.End == "" && s.PostponedFrom != "" {
			return true
		}
	}
	return slices.ContainsFunc(s.Cleared, func(name string) bool { return fieldOf(name) == field })
}

// addDate adds a change of the date as one of the start, if the date is all that is known of the start.
func (s *news) addDate(c event.FactChange) {
	if _, moved := s.changes[payload.CeremonyTime]; !moved && sameValue(c.Value, s.Start) {
		s.addChange(event.FactChange{Fact: "start", Value: c.Value, Previous: c.Previous})
	}
}

// dropImplied removes the changes that go without saying, given the others.
func (s *news) dropImplied() {
	if start, stated := s.changes[payload.CeremonyTime]; s.changes[payload.TimeZone].Previous == "" &&
		(stated && start.Previous == "" || s.Occasion == event.Introduction) {
		delete(s.changes, payload.TimeZone) // a first message has only local times
	}
	var implied []string
	if _, moved := s.changes[payload.Venue]; moved {
		implied = append(implied, payload.Room, payload.Capacity)
	}
	if s.postpones {
		implied = append(implied, payload.EndTime, payload.SetupTime)
	}
	for _, field := range implied {
		if s.isOpen(field) {
			delete(s.changes, field)
		}
	}
}

// markPostponed makes a message that does not lead with the news report a postponement.
func (n *Message) markPostponed() {
	n.retitle(n.Words.Say("Wedding postponed, new date to be announced"))
}

// retitle replaces the title of the event's type by the reason why the recipient is no longer expected.
func (n *Message) retitle(title string) { n.Title, n.Cancels, n.retitled = title, true, true }
