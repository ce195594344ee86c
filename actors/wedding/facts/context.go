package facts

import (
	"slices"

	"github.com/wedsync/wedsync/actors/event"
)

// contextAt is the Stamp.At of a value that an event has only for context. It is older than any statement, so a message shows the
// wedding's value instead, and a system that gets an outdated one is corrected.
const contextAt = DissentAt + 1

// givesContext reports whether an event has a built-in type that is about something else than the facts that it mentions.
func givesContext(ev *event.Event) bool {
	switch ev.Type {
	case event.TypeClientMessage, event.TypeClientProfile, event.TypeAvailabilityChanged, event.TypeDeliveryStatus,
		event.TypeMessageReceived, event.TypeMessageEdited, event.TypeMessageDeleted, event.TypeReactionReceived:
		return !ev.OwnIntent().Declared
	}
	return false
}

// OnlyContext reports whether a statement has values, and none of them can change a wedding.
func OnlyContext(s *Statement) bool {
	return slices.ContainsFunc(s.Facts, func(f event.Fact) bool { return f.Stamp.At == contextAt })
}

// demoteToContext keeps the statement's values from changing any fact.
func (s *Statement) demoteToContext() {
	s.Problems = nil
	s.Facts = slices.DeleteFunc(s.Facts, func(f event.Fact) bool { return f.Value == "" })
	for i, f := range s.Facts {
		if !Repeats(s, f.Name) {
			s.Facts[i].Stamp.At = contextAt
		}
	}
}
