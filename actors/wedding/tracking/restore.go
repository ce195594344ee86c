package tracking

import (
	"maps"
	"slices"
	"time"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/internal/collect"
	"github.com/wedsync/wedsync/actors/wedding/facts"
	"github.com/wedsync/wedsync/actors/wedding/team"
)

// ForgetLost removes a recipient's pending entries from before a restore, unless they belong to one of the kept contents. A person may
// have read their messages. It reports whether a removal was among them.
func (tr *Tracker) ForgetLost(r *Recipient, kept []event.Content, restored time.Time) (removal bool) {
	return tr.forget(r, func(p *Pending) bool {
		old := !p.state().observed() && p.Stamp.Accepted < restored.UnixMicro()
		return old && !slices.ContainsFunc(kept, p.belongsTo)
	})
}

// forget removes the pending entries of deliveries that no longer exist, and reports whether a removal was among them.
func (tr *Tracker) forget(r *Recipient, lost func(*Pending) bool) (removal bool) {
	if !slices.ContainsFunc(r.Pending, lost) {
		return false
	}
	if r.Personal {
		tr.SuspectAttempts(r)
	}
	removal = slices.ContainsFunc(r.Pending, func(p *Pending) bool { return lost(p) && p.isRemoval() })
	r.Pending = slices.DeleteFunc(r.Pending, lost)
	r.Updated = ""
	return removal
}

// Unverified returns the facts that a recipient has had since before a restore, if the wedding awaits review. The recipient may have been
// sent later values, which the restore has lost. That does not apply to a newcomer, or to a person who knows the wedding only from a load.
func (tr *Tracker) Unverified(r *Recipient) []string {
	restored := tr.Snapshot.Restored.UnixMicro()
	return collect.Filter(tr.repeatable(r), func(name string) bool { return r.Delivered[name].Stamp.Accepted < restored })
}

// repeatable returns the facts that the review of a restored wedding may send a recipient again.
func (tr *Tracker) repeatable(r *Recipient) (names []string) {
	restored, roles := tr.Snapshot.Restored, []*team.Participant{{}}
	forwards := !r.Personal && r.To != "" // the recipients of its target channel have rows of their own
	if restored.IsZero() || forwards || !tr.Snapshot.Admits(r.Owner) {
		return nil
	}
	if p := tr.Team.ParticipantOf(r.Owner); p != nil {
		onlyLoaded := r.Personal && !p.Loaded.IsZero() && !tr.WrittenTo(p.PersonKey())
		if p.Joined.After(restored) || onlyLoaded {
			return nil
		}
		roles = tr.Team.ParticipantsOf(p.PersonKey())
	}
	for _, name := range slices.Sorted(maps.Keys(r.Delivered)) {
		delivered := r.Delivered[name]
		switch {
		case facts.IsDetail(name), name == facts.Couple:
		case facts.IsBooking(name) && delivered.Value != facts.Cancelled: // it would read as a new booking
		case !tr.Snapshot.Concerns(roles, name, delivered.Value):
		case !r.Personal, tr.Snapshot.ConcernsPerson(roles, name, delivered.Value):
			names = append(names, name)
		}
	}
	return names
}

// DoubtRestored notes that a recipient may have other values of its unverified facts, so that they are sent again.
func (tr *Tracker) DoubtRestored(r *Recipient) {
	names := tr.Unverified(r)
	if r.Personal && len(names) > 0 { // the message reads as the whole wedding
		names = tr.repeatable(r)
	}
	for _, name := range names {
		MarkUnsure(r, name)
		r.Updated = ""
		if r.Calendar != "" && facts.InCalendar(name) {
			r.Calendar = UnknownCalendar
		}
	}
}
