package facts

import (
	"slices"

	"github.com/wedsync/wedsync/actors/adapter"
	"github.com/wedsync/wedsync/actors/event"
)

// contextAt is the Stamp.At of a value that an event has only for context. It is older than any statement, so a message shows the
// wedding's value instead, and a system that gets an outdated one is corrected.
const contextAt = DissentAt + 1

// IsContext reports whether an event has a value only for context.
func IsContext(f event.Fact) bool { return f.Stamp.At == contextAt }

// GivesContext reports whether an event has a built-in type that is about something else than the facts that it mentions.
func GivesContext(ev *event.Event) bool {
	switch ev.Type {
	case adapter.TypeClientMessage, event.TypeClientProfile, adapter.TypeAvailabilityChanged, adapter.TypeDeliveryStatus,
		adapter.TypeMessageReceived, adapter.TypeMessageEdited, adapter.TypeMessageDeleted, adapter.TypeReactionReceived:
		return !ev.OwnIntent().Declared
	}
	return false
}

// OnlyContext reports whether a statement has values, and none of them can change a wedding.
func OnlyContext(s *Statement) bool {
	return len(s.Fills) == 0 && slices.ContainsFunc(s.Facts, IsContext)
}

// demoteToContext keeps the statement's values from replacing any. If mayFill is set, they still count for facts that have none.
func (s *Statement) demoteToContext(mayFill bool) {
	s.Problems = nil
	s.Facts = slices.DeleteFunc(s.Facts, func(f event.Fact) bool { return f.Value == "" })
	for i, f := range s.Facts {
		if Repeats(s, f.Name) {
			continue
		}
		suppliersList := f.Name == Schedule && s.Scope != ""
		if mayFill && !Disputes(s, f) && !suppliersList {
			s.Fills = append(s.Fills, f.Name)
		}
		s.Facts[i].Stamp.At = contextAt
	}
}

// Gaps returns the facts in a statement's Fills that have never been stated. It returns none if the statement has another start or
// place than the wedding, because its end or its room would belong to those.
func (fs Set) Gaps(s *Statement) []string {
	outdated := func(f event.Fact) bool {
		startOrPlace := f.Name == Start || f.Name == Place
		return startOrPlace && fs.Stated(f.Name) && !Same(f.Name, f.Value, fs.Value(f.Name))
	}
	if len(s.Fills) == 0 || slices.ContainsFunc(s.Facts, outdated) {
		return nil
	}
	dated := fs.Stated(Start) || fs.Stated(Date)
	return slices.DeleteFunc(slices.Clone(s.Fills), func(name string) bool { return fs.Stated(name) || IsStart(name) && dated })
}
