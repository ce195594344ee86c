package admin

import (
	"slices"

	"github.com/wedsync/wedsync/actors/wedding"
	"github.com/wedsync/wedsync/edge/api"
)

// A search for a couple shows one list, so that finished deliveries cannot hide what has not arrived.

// merged reports whether the list has pending deliveries and unreachable people as well as finished deliveries.
// Reason and latency apply only to finished deliveries.
func (s *selection) merged() bool { return s.WeddingID != "" && s.Reason == "" && s.SlowerThan == "" }

// findOutstanding loads the pending deliveries and the unreachable people that lead a couple's list.
func (x *deliveriesView) findOutstanding(v *visit, pending []api.Waits) error {
	x.waiting = pending
	id := x.WeddingID
	if len(x.weddings) == 1 {
		id = x.weddings[0].ID
	}
	x.weddingPage = v.weddingLink(id)
	if x.weddingPage == "" || x.Integration != "" || x.Vendor != "" { // an unreachable person may have neither
		return nil
	}
	recipients, err := v.Recipients(v.Context(), id)
	x.unreachable = slices.DeleteFunc(slices.Clone(recipients.Items), func(r wedding.Row) bool { return r.State != wedding.Unreachable })
	x.coupleName = v.CoupleName(id, "")
	return err
}

// pendingCount returns the number on the Pending tab.
func (x *deliveriesView) pendingCount() string {
	if x.inLineMore {
		return count(x.inLine) + "+"
	}
	return count(x.inLine)
}

// allLabel returns the name of the tab without an outcome filter.
func (x *deliveriesView) allLabel() string {
	if x.merged() {
		return "All"
	}
	return "Finished"
}
