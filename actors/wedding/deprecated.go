package wedding

import (
	"slices"
	"time"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/wedding/facts"
)

// Urgent reports whether a change must not be held until the given time.
//
// Deprecated: Use [Deadline].
func Urgent(s *event.WeddingSummary, heldUntil, now time.Time) bool {
	deadline := Deadline(s, now)
	return !deadline.IsZero() && heldUntil.After(deadline)
}

// Tells returns what a message about a statement says to a person, and whether that includes the person's items.
//
// Deprecated: Use [Wedding.Route].
func (w *Wedding) Tells(r *Recipient, s *Statement, c event.Content) (_ event.Content, listed bool) {
	return w.parts().tracker.RoutedContent(r, s, c)
}

// Replaceable reports whether newer values can supersede a digest, because its content, the result of [Join], has
// everything in a member's except older values of facts.
//
// Deprecated: [Wedding.Letter] decides whether a digest has anything left to say.
func Replaceable(digest event.Content, member []event.Content) bool {
	return len(member) == 1 && !member[0].Keep && !slices.ContainsFunc(member[0].Facts, func(f event.Fact) bool {
		same := func(own event.Fact) bool { return own.Name == f.Name && own.Value == f.Value }
		return facts.IsDetail(f.Name) && !slices.ContainsFunc(digest.Facts, same)
	})
}

// Unaffected reports whether a participant needs no message about a statement.
//
// Deprecated: Use [Wedding.Route].
func (w *Wedding) Unaffected(r *Recipient, s *Statement) bool {
	return w.parts().messenger.Unaffected(r, s)
}

// Address adds a recipient's own items to a summary. listed says whether the message lists them.
//
// Deprecated: Use [Wedding.Letter].
func (w *Wedding) Address(sum *event.WeddingSummary, r *Recipient, listed bool) {
	w.parts().messenger.Address(sum, r, listed)
}

// Restated returns the changes that an event brings to recipients although it changed nothing in the wedding.
//
// Deprecated: Use [Wedding.Letter].
func (w *Wedding) Restated(s *Statement, to []Address) []event.FactChange {
	return w.parts().messenger.Restated(s, to)
}

// Rebase makes the changes of a message that has waited start from what its recipient was told.
//
// Deprecated: Use [Wedding.Letter].
func (w *Wedding) Rebase(changes []event.FactChange, to Address, _ []uint64, since time.Time) {
	w.parts().messenger.Rebase(changes, to, since)
}

// Reminder returns the facts for a reminder to a person, and what that message says about the wedding.
//
// Deprecated: Use [Wedding.Letter].
func (w *Wedding) Reminder(key string, now time.Time) (*event.WeddingSummary, event.Content) {
	sum, c := w.parts().messenger.Reminder(key, now)
	sum.Token = w.Token(key)
	return sum, c
}
