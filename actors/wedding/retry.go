package wedding

import (
	"cmp"
	"slices"
	"time"

	"github.com/wedsync/wedsync/actors/adapter"
	"github.com/wedsync/wedsync/actors/internal/outreach"
)

// invitationRefused plans another attempt after the letter of a turn has been dead-lettered, if it had an invitation.
func (r *Recipient) invitationRefused(p *Pending, now time.Time) {
	retried := r.Retry.Count > 0 && (p.Kind == outreach.Calendar || p.Kind == outreach.Removal)
	if p.Invites && !retried {
		r.Retry = outreach.Retry{}.Next(now)
	}
}

// retryInvitations makes the refused invitations due again whose wait is over, and returns when the next one is.
func (w *Wedding) retryInvitations(dir Directory, now time.Time) (next time.Time) {
	for _, r := range w.Recipients {
		if r.Retry.At.IsZero() {
			continue
		}
		m, _ := w.Describe(dir, r.Address) // a deleted integration has no kind
		switch {
		case adapter.ReachByKind(m.Kind).Address != adapter.AddressEmail, m.Unreachable != "":
			r.Retry = outreach.Retry{}
		case !r.Retry.At.After(now):
			r.Retry = r.Retry.Next(now)
			r.Updated = ""
			r.Calendar = cmp.Or(r.Calendar, unknownCalendar)
			w.retryRemoval(r, m, now)
		}
		next = earlier(next, r.Retry.At)
	}
	return next
}

// retryRemoval repeats a removal that has failed at a mailbox and reached another of her addresses. The planner sees any other failure.
func (w *Wedding) retryRemoval(r *Recipient, m Method, now time.Time) {
	if r.Farewell == nil || r.Farewell.State != Failed {
		return
	}
	if b := w.briefAt(r); b.Need == NeedRemoved && slices.ContainsFunc(w.reaching(b.roles[0]), (*Recipient).readRemoval) {
		p := cmp.Or(w.entryOf(b.roles[0].Owner).Former, b.roles[0])
		w.dismiss(p, m, removalOf(p), now)
		w.Notices[len(w.Notices)-1].News = nil // it is a repeat
	}
}
