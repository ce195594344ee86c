package messaging

import (
	"slices"
	"time"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/internal/collect"
	"github.com/wedsync/wedsync/actors/wedding/outreach"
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
		if ms.Tracker.ForgetLost(r, contents, ms.Snapshot.Restored) {
			ms.repeatLostRemoval(dir, r, now)
		}
	}
}

// repeatLostRemoval sends a removal again whose delivery no longer exists, unless the recipient has stopped needing it.
func (ms *Messenger) repeatLostRemoval(dir reach.Directory, r *tracking.Recipient, now time.Time) {
	if !tracking.IsOwedRemoval(r) || ms.Snapshot.Admits(r.Owner) {
		return
	}
	if m, ok := dir.Describe(r.Address); ok && ms.Team.EverIncluding(r.Owner) != nil {
		ms.repeatRemoval(r, m, now)
	}
}

// DoubtRestored notes that the recipients of a wedding that awaits review may have later values, which the restore has lost. Call it at
// the review, because the comparison would otherwise send them the restored values before that.
func (ms *Messenger) DoubtRestored(now time.Time) {
	if ms.Snapshot.Over(now) {
		return
	}
	for _, r := range *ms.Recipients {
		ms.Tracker.DoubtRestored(r)
	}
}

// RepeatAfterReview sends the recipients of a reviewed wedding the facts that are in doubt. Many weddings are reviewed together, so
// that is bulk work. An update that only repeats values does not count toward the SLO.
func (ms *Messenger) RepeatAfterReview(dir reach.Directory, now time.Time) {
	before := *ms.Queue.Last
	for _, r := range *ms.Recipients {
		if !r.Personal && ms.Tracker.InDoubt(r) {
			ms.repairSystem(dir, r, now)
		}
	}
	ms.BringUpToDate(dir, now)
	for i, n := range *ms.Queue.List {
		if n.Number <= before || n.Update == nil {
			continue
		}
		n.Update.Bulk = true
		r := ms.Recipients.Peek(n.To)
		if slices.ContainsFunc(n.Update.Facts, func(name string) bool { return ms.Facts.Stated(name) && !ms.Tracker.HasCurrent(r, name) }) {
			continue
		}
		(*ms.Queue.List)[i].News = nil
		p := collect.First(r.Pending, func(p *tracking.Pending) bool { return p.Correction == UpdateKey(n.Number) })
		if p != nil && p.Kind == outreach.Correction { // for most people nothing has changed, so it must not announce a new date
			p.Kind = outreach.Introduction
		}
	}
}

// repairSystem sends a system the facts that it lacks or doubts, even if it is not kept up to date.
func (ms *Messenger) repairSystem(dir reach.Directory, r *tracking.Recipient, now time.Time) {
	if !ms.Snapshot.SendsUpdates() || ms.Snapshot.Over(now) || !ms.Snapshot.Admits(r.Owner) || ms.Queue.Crowded() {
		return
	}
	m, ok := dir.Describe(r.Address)
	if !ok || r.To != "" || m.Kind != tracking.KindSystem || m.Unreachable != "" {
		return
	}
	owner := r.Owner
	if ms.updateSystem(ms.Filter.RolesAt(r), m, anyNew, now) || len(owner) > 0 {
		return
	}
	for _, p := range ms.Team.FirstRoles() { // the product's own system may be mapped only to the participants' channels
		if ms.updateSystem(ms.Team.ParticipantsOf(p.PersonKey()), m, anyNew, now) {
			r.Owner = owner
			return
		}
	}
}

// markUnverified corrects the rows that look up to date, but rest on what was sent before a restore. Their answers count again after
// the review.
func (tb *Table) markUnverified(rows []Row) {
	if !tb.Snapshot.Unreviewed {
		return
	}
	for i := range rows {
		row := &rows[i]
		if row.State != tracking.Delivered && row.State != tracking.StateConfirmed {
			continue
		}
		personal := collect.Filter(row.Methods, func(m tracking.Method) bool { return m.Kind != tracking.KindSystem })
		if len(personal) == 0 {
			personal = row.Methods
		}
		for _, m := range personal {
			if names := tb.Tracker.Unverified(tb.Recipients.At(m)); len(names) > 0 {
				row.State, row.Missing = tracking.NotNotified, collect.AppendNew(row.Missing, names...)
			}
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
