package messaging

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/internal/times"
	"github.com/wedsync/wedsync/actors/wedding/brief"
	"github.com/wedsync/wedsync/actors/wedding/facts"
	"github.com/wedsync/wedsync/actors/wedding/outreach"
	"github.com/wedsync/wedsync/actors/wedding/reach"
	"github.com/wedsync/wedsync/actors/wedding/tracking"
)

// retryInvitations makes the refused invitations due again whose wait is over, and returns when the next one is.
func (ms *Messenger) retryInvitations(dir reach.Directory, now time.Time) (next time.Time) {
	for _, r := range *ms.Recipients {
		if r.Retry.At.IsZero() {
			continue
		}
		m, _ := dir.Describe(r.Address) // a deleted integration has no kind
		switch {
		case m.AddressKind != event.AddressEmail, m.Unreachable != "":
			r.Retry = outreach.Retry{}
		case !r.Retry.At.After(now):
			r.Retry = r.Retry.Next(now)
			r.Updated = ""
			r.Calendar = cmp.Or(r.Calendar, tracking.UnknownCalendar)
			ms.retryRemoval(r, m, now)
		}
		next = times.Earlier(next, r.Retry.At)
	}
	return next
}

// retryRemoval repeats a removal that has failed at a mailbox, if the person has learned of it in another way. The planner sees any
// other failure.
func (ms *Messenger) retryRemoval(r *tracking.Recipient, m tracking.Method, now time.Time) {
	if r.Farewell == nil || r.Farewell.State != tracking.Failed {
		return
	}
	b := ms.Tracker.BriefAt(r)
	if b.Need != brief.NeedRemoved {
		return
	}
	if state, _ := ms.Table.removalState(b.Roles[0]); state == tracking.Delivered {
		ms.repeatRemoval(r, m, now)
	}
}

// repeatRemoval sends a former participant's recipient the removal again. That does not count toward the SLO.
func (ms *Messenger) repeatRemoval(r *tracking.Recipient, m tracking.Method, now time.Time) {
	p := ms.Team.EverIncluding(r.Owner)
	p = cmp.Or(p.Former, p)
	ms.dismiss(p, m, removalOf(p), nil, now)
	if m.Kind == tracking.KindSystem { // even if the participant has since returned, answered and been removed silently
		ms.People.Outdate(p.PersonKey())
	}
}

// mayReopenJob reports whether a removed participant's system still awaits an event from before the removal. The removal is in another
// lane, so it can arrive first. Updates share its lane.
func (ms *Messenger) mayReopenJob(r *tracking.Recipient) bool {
	if r.Personal || !r.Dismissed {
		return false
	}
	return slices.ContainsFunc(r.Pending, func(p *tracking.Pending) bool {
		return !strings.HasPrefix(p.Correction, NoticeUpdate) && ms.Team.RemovedSince(r.Owner, &facts.Statement{Stamp: p.Stamp})
	})
}
