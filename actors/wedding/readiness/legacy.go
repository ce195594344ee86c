package readiness

import (
	"slices"

	"github.com/wedsync/wedsync/actors/wedding/messaging"
	"github.com/wedsync/wedsync/actors/wedding/tracking"
)

// wasLeftOut reports whether release 1.7 has not sent a participant or the couple a value that the mappings let through. The wedding
// sends it with its next change.
func (ck *Checker) wasLeftOut(row *messaging.Row) bool {
	if ck.Snapshot.Telling || !ck.Snapshot.HasPolicy || row.Reason != "" || ck.isMuted(row) {
		return false
	}
	filter := ck.Book.Filter
	return slices.ContainsFunc(row.Methods, func(m tracking.Method) bool {
		r := ck.Recipients.Peek(m.Address)
		roles := filter.RolesAt(r)
		if p := ck.Team.ParticipantByID(row.Participant); p != nil {
			roles = ck.Team.ParticipantsOf(p.PersonKey())
		} else if r.Owner.Couple() == "" {
			return false
		}
		return slices.ContainsFunc(row.Missing, func(name string) bool { return filter.Passes(roles, m.Address, name, row.Delivered[name]) })
	})
}
