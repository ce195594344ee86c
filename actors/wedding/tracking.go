package wedding

import (
	"slices"

	"github.com/wedsync/wedsync/actors/wedding/facts"
	"github.com/wedsync/wedsync/actors/wedding/messaging"
	"github.com/wedsync/wedsync/actors/wedding/tracking"
)

// Unreported returns the recipients at which a deferred report was lost before it was stored. The stored wedding always has the
// delivery as pending, and whoever loads it after a loss calls [Wedding.Doubt].
func (w *Wedding) Unreported(m *messaging.Report) []tracking.Address {
	return w.Recipients.Unreported(m.To, m.Content)
}

// Track returns the recipient for a delivery of a statement, which it adds if necessary. It adds a problem if there is no room for the
// recipient.
func (w *Wedding) Track(a tracking.Address, s *facts.Statement) *tracking.Recipient {
	r := w.Recipients.Ensure(a)
	if len(w.Recipients) == tracking.MaxWeddingRecipients && !slices.Contains(w.Recipients, r) {
		w.NoteSurplus(limitRecipients, a.Integration, s)
	}
	return r
}
