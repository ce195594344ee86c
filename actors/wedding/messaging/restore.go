package messaging

import (
	"slices"
	"time"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/wedding/reach"
	"github.com/wedsync/wedsync/actors/wedding/team"
	"github.com/wedsync/wedsync/actors/wedding/tracking"
)

// ForgetLost stops waiting for the deliveries from before a restore other than the kept ones, so that the comparison sends what they
// would have said. A backup copies the weddings after the work queue, so it can lack a delivery that is noted as pending.
func (ms *Messenger) ForgetLost(dir reach.Directory, kept []*event.Delivery, now time.Time) {
	for _, r := range *ms.Recipients {
		var contents []event.Content
		for _, d := range kept {
			reaches := d.Integration == r.Integration && (d.Recipient == "" || d.Recipient == r.To)
			if reaches && len(d.OtherWeddings) == 0 { // otherwise it may wait for further reviews
				contents = append(contents, d.Contents...)
			}
		}
		removal := ms.Tracker.ForgetLost(r, contents, ms.Snapshot.Restored)
		if !removal || !tracking.IsOwedRemoval(r) || ms.Snapshot.Admits(r.Owner) {
			continue
		}
		if m, ok := dir.Describe(r.Address); ok && ms.Team.EverIncluding(r.Owner) != nil {
			ms.repeatRemoval(r, m, now)
		}
	}
}

// updateNewcomers brings the participants who have joined since a restore up to date, while the others wait for the review. It reports
// whether any must be compared again.
func (ms *Messenger) updateNewcomers(dir reach.Directory, now time.Time) (again bool) {
	isNew := func(p *team.Participant) bool { return p.Joined.After(ms.Snapshot.Restored) }
	for _, p := range ms.Team.FirstRoles() {
		if roles := ms.Team.ParticipantsOf(p.PersonKey()); slices.ContainsFunc(roles, isNew) && !ms.Queue.Crowded() {
			again = ms.updatePerson(dir, roles, reach.MethodsOf(dir, roles), now) || again
		}
	}
	return again
}
