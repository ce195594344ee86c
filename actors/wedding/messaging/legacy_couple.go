package messaging

import (
	"time"

	"github.com/wedsync/wedsync/actors/wedding/reach"
	"github.com/wedsync/wedsync/actors/wedding/tracking"
)

// UpdateCouple adds a notice for each of the couple's addresses and systems that differs from the wedding. It is for a change that
// release 1.8 had yet to send them.
func (ms *Messenger) UpdateCouple(dir reach.Directory, now time.Time) {
	if !ms.Snapshot.SendsUpdates() || ms.Snapshot.Over(now) {
		return
	}
	couple := ms.Snapshot.Couple()
	for _, m := range dir.Methods(couple) {
		if m.Unreachable != "" {
			continue
		}
		r := ms.Recipients.Ensure(m.Address)
		r.Owner, r.Personal = couple.Owner, m.Kind != tracking.KindSystem
		if r.Personal {
			ms.updateOther(m, now)
		} else {
			ms.updateSystem(ms.Filter.RolesAt(r), m, anyNew, now)
		}
	}
}
