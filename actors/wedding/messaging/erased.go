package messaging

import (
	"time"

	"github.com/wedsync/wedsync/actors/wedding/facts"
	"github.com/wedsync/wedsync/actors/wedding/reach"
	"github.com/wedsync/wedsync/actors/wedding/tracking"
)

// ForgetErased stops waiting for the deliveries that an erasure has removed, so that their facts are sent again. Call it after the
// wedding has been scrubbed. It reports whether there were any, in which case [Messenger.BringUpToDate] must follow.
func (ms *Messenger) ForgetErased(dir reach.Directory, e tracking.Erased, now time.Time) (found bool) {
	for _, r := range *ms.Recipients {
		names, removal := ms.Tracker.ForgetErased(r, e)
		if len(names) == 0 && !removal {
			continue
		}
		found = true
		switch {
		case removal:
			ms.repeatLostRemoval(dir, r, now)
		case !ms.Snapshot.Admits(r.Owner), ms.Snapshot.Over(now):
		case !r.Personal:
			ms.repairSystem(dir, r, now)
		case !ms.Filter.Keeps(ms.Filter.RolesAt(r)...):
			ms.oweCorrection(r, names)
		}
	}
	return found
}

// oweCorrection makes some facts due at an address that lacks them. A person who is not kept up to date gets only corrections.
func (ms *Messenger) oweCorrection(r *tracking.Recipient, names []string) {
	roles := ms.Filter.RolesAt(r)
	for _, name := range names {
		lacks := !facts.IsDetail(name) && !ms.Tracker.HasCurrent(r, name)
		if lacks && ms.Snapshot.ConcernsPerson(roles, name, r.Delivered[name].Value) {
			tracking.MarkUnsure(r, name)
		}
	}
}
