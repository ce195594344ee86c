package replies

import (
	"slices"
	"time"

	"github.com/wedsync/wedsync/actors/internal/collect"
	"github.com/wedsync/wedsync/actors/wedding/tracking"
)

// Agencies share the installation's accounts, so a reply that names no wedding may be meant for any of them.

// lastAgency returns the agency that wrote to the sender last or, if none has, the first membership's agency.
func (s *sender) lastAgency(memberships []membership) (agency string) {
	var last time.Time
	for i, at := range memberships {
		if i == 0 {
			agency = at.w.Agency
		}
		for _, m := range at.row.Methods {
			if written := at.w.Recipients.Peek(m.Address).DeliveredAt; s.uses(m) && written.After(last) {
				agency, last = at.w.Agency, written
			}
		}
	}
	return agency
}

// addressed returns the memberships of the agencies that a reply may be meant for. An agency that has only entered the sender's
// address must not learn when the sender writes to others.
func (s *sender) addressed(memberships []membership) []membership {
	agencies := map[string]bool{s.lastAgency(memberships): true}
	for _, at := range memberships {
		if at.contacted() {
			agencies[at.w.Agency] = true
		}
	}
	return collect.Filter(memberships, func(at membership) bool { return agencies[at.w.Agency] })
}

// contacted reports whether a message about the wedding may have reached the person, by any method.
func (at membership) contacted() bool {
	return slices.ContainsFunc(at.row.Methods, func(m tracking.Method) bool {
		r := at.w.Recipients.Peek(m.Address)
		return !r.DeliveredAt.IsZero() || len(r.Pending) > 0
	})
}

func severalAgencies(memberships []membership) bool {
	return slices.ContainsFunc(memberships, func(at membership) bool { return at.w.Agency != memberships[0].w.Agency })
}
