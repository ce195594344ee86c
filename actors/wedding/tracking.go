package wedding

import (
	"slices"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/wedding/facts"
	"github.com/wedsync/wedsync/actors/wedding/messaging"
	"github.com/wedsync/wedsync/actors/wedding/tracking"
)

// Recipient returns a recipient, which it adds if necessary. If the wedding has too many, the result is not stored, so its deliveries
// are neither superseded nor corrected.
func (w *Wedding) Recipient(a tracking.Address) *tracking.Recipient { return w.recipients().Ensure(a) }

// Peek returns the recipient at an address, or an empty one that it does not add to the wedding.
func (w *Wedding) Peek(a tracking.Address) *tracking.Recipient { return w.recipients().Peek(a) }

// Reached notes the address at which a delivery through a method has ended. Call it before [Wedding.Report].
func (w *Wedding) Reached(m tracking.Method) { w.recipients().Reached(m) }

// Doubt assumes that an attempt is in flight for every pending delivery. Call it if the stored wedding may be missing the effects of
// Begin, which need not be stored.
func (w *Wedding) Doubt() { w.recipients().Doubt() }

// Calling reports whether an attempt has begun whose result may still be reported.
func (w *Wedding) Calling() bool { return w.recipients().Calling() }

// Corrections returns the corrections that a recipient needs for the given facts, or for all if there are none. It leaves out the
// facts for which a delivery of the same or a newer value is pending.
func (w *Wedding) Corrections(r *tracking.Recipient, about []event.Fact) (all []tracking.Correction) {
	return w.parts().tracker.Corrections(r, about)
}

// PersonKey returns the key of the person whom a recipient reaches, or "" if the recipient is a system.
func (w *Wedding) PersonKey(r *tracking.Recipient) string { return w.parts().tracker.PersonKey(r) }

// Personal returns what a delivery says to a recipient if it was composed without the wedding. A person who has had the whole list has
// had the relevant part of it.
func (w *Wedding) Personal(r *tracking.Recipient, c event.Content) event.Content {
	return w.parts().tracker.Personalize(r, c)
}

// Holding reports whether the recipient has the wedding's current value of a fact.
func (w *Wedding) Holding(r *tracking.Recipient, fact string) bool {
	return w.parts().tracker.HasCurrent(r, fact)
}

// Unreported returns the recipients at which a deferred report was lost before it was stored. The stored wedding always has the
// delivery as pending, and whoever loads it after a loss calls [Wedding.Doubt].
func (w *Wedding) Unreported(m *messaging.Report) []tracking.Address {
	return w.recipients().Unreported(m.To, m.Content)
}

// Track returns the recipient for a delivery of a statement, which it adds if necessary. It adds a problem if there is no room for the
// recipient.
func (w *Wedding) Track(a tracking.Address, s *facts.Statement) *tracking.Recipient {
	r := w.Recipient(a)
	if len(w.Recipients) == tracking.MaxWeddingRecipients && !slices.Contains(w.Recipients, r) {
		w.NoteSurplus(limitRecipients, a.Integration, s)
	}
	return r
}
