package wedding

import (
	"slices"

	"github.com/wedsync/wedsync/actors/wedding/facts"
	"github.com/wedsync/wedsync/actors/wedding/tracking"
)

// Track returns the recipient for a delivery of a statement, which it adds if necessary. It adds a problem if there is no room for the
// recipient.
func (w *Wedding) Track(a tracking.Address, s *facts.Statement) *tracking.Recipient {
	r := w.Recipients.Ensure(a)
	if len(w.Recipients) == tracking.MaxWeddingRecipients && !slices.Contains(w.Recipients, r) {
		w.Problems.NoteSurplus(limitRecipients, a.Integration, s)
	}
	return r
}
