package upgrade_test

import (
	"context"

	"github.com/wedsync/wedsync/actors/wedding/messaging"
	"github.com/wedsync/wedsync/actors/wedding/tracking"
)

// This file checks what only the default settings of release 1.7 have allowed, and what its archive therefore has.

const (
	lenientRelease   = "475938d"
	outdatedWedding  = "c72" // has moved from the Old Mill without the knowledge of outdatedSupplier
	outdatedSupplier = "florist72"
)

// checkStrictReport checks the incident about an undeclared type and a token without a weddingViewer, which have changed a wedding.
// The incident ends a week after a later release has first opened the data.
func (s *fixture) checkStrictReport(ctx context.Context) {
	s.t.Helper()
	s.await(ctx, "/api/incidents", "declare rsvp.received", "may publish timeline.updated")
}

// checkOutdatedSupplier checks that the upgrade has neither sent nor queued a message for the supplier.
func (s *fixture) checkOutdatedSupplier(ctx context.Context) {
	s.t.Helper()
	s.routed(ctx)
	s.row(ctx, outdatedWedding, outdatedSupplier, func(r messaging.Row) bool {
		return r.State == tracking.NotNotified && r.Delivered["place"] == "Old Mill"
	})
	if n := s.mailsWith(outdatedSupplier, ""); n > 0 {
		s.t.Errorf("the upgrade has sent %d mails to %s", n, outdatedSupplier)
	}
}
