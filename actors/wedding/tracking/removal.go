package tracking

import (
	"cmp"
	"slices"
	"time"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/internal/collect"
	"github.com/wedsync/wedsync/actors/wedding/facts"
	"github.com/wedsync/wedsync/actors/wedding/outreach"
	"github.com/wedsync/wedsync/actors/wedding/team"
)

// RemovalStatus says how far the message about a person's removal has come at one of the person's addresses.
type RemovalStatus struct {
	State  State  `json:"state"` // StatePending, Delivered or Failed
	Reason string `json:"reason,omitempty"`
	By     uint64 `json:"by,omitempty"` // see SentValues.By
}

// FactRemoval is the only fact in the content of a removal's pending message. It is a detail, so that no release takes it for a wedding's.
const FactRemoval = facts.DetailPrefix + "removal"

// IsRemoval reports whether a delivery was created to tell a person of being removed.
func IsRemoval(c event.Content) bool { return facts.HasFact(c.Facts, FactRemoval) }

// isRemoval reports whether the last attempt announced a removal or, before the first attempt, whether the message was created for that.
func (p *Pending) isRemoval() bool { return cmp.Or(p.Written, p.Kind) == outreach.Removal }

// MayKnowWedding reports whether a message about the wedding may have reached a person's address, or still will.
func MayKnowWedding(r *Recipient) bool {
	arrives := func(p *Pending) bool { return p.state().mayArrive() || p.Correction == "" } // an introduction that still waits is dropped
	return len(r.Delivered)+len(r.Doubts) > 0 || slices.ContainsFunc(r.Pending, arrives)
}

// IsOwedRemoval reports whether the message about the last removal has yet to arrive at an address.
func IsOwedRemoval(r *Recipient) bool { return r.Farewell != nil && r.Farewell.State != Delivered }

// HasReadRemoval reports whether the last message that may have reached a person's address is the removal.
func HasReadRemoval(r *Recipient) bool { return r.Dismissed && len(r.Delivered) == 0 }

// knowsRemoval reports whether a removal has arrived. A system's is not tracked, and neither is one that an earlier release has sent.
func (r *Recipient) knowsRemoval() bool {
	switch {
	case !r.Personal:
		return r.Dismissed
	case r.Farewell == nil:
		return HasReadRemoval(r)
	}
	return r.Dismissed && r.Farewell.State == Delivered
}

// IsReleased reports whether a participant's recipient has been told of the removal, or that the wedding or all the participant's
// bookings are cancelled.
func IsReleased(r *Recipient, p *team.Participant) bool {
	if r.knowsRemoval() {
		return true
	}
	stands := func(name string) bool { return r.Delivered[name].Value != facts.Cancelled }
	return !stands(facts.Status) || len(p.Bookings) > 0 && !slices.ContainsFunc(p.Bookings, stands)
}

func (r *Recipient) endRemoval(result RemovalStatus) {
	if IsOwedRemoval(r) {
		r.Farewell = &result
	}
}

// NoteDismissal notes that a person may have read of the removal. A person who returns is introduced and asked again.
func (tr *Tracker) NoteDismissal(r *Recipient) {
	ForgetValues(r)
	r.Dismissed = true
	tr.Answers.Outdate(tr.BriefAt(r).Key)
}

// NoteReturn handles a participant who was removed and is back. A removal that is in flight counts as read, and skipped deliveries
// become due again. It reports whether any value is in doubt.
func (tr *Tracker) NoteReturn(p *team.Participant) (doubted bool) {
	for _, r := range *tr.Recipients {
		if !p.Owner.Includes(r.Owner) {
			continue
		}
		if slices.ContainsFunc(r.Pending, func(pending *Pending) bool { return pending.state().mayArrive() && pending.isRemoval() }) {
			tr.NoteDismissal(r)
		}
		r.forgetSkipped()
		doubted = doubted || tr.InDoubt(r)
	}
	return doubted
}

// CloseDoubtedRemovals assumes now that a person has read the removals that a takeover has left in doubt. If their next attempts did
// that, they would outdate an answer that the person has given since.
func (tr *Tracker) CloseDoubtedRemovals(key string) {
	for _, r := range tr.RecipientsOf(key) {
		for _, p := range r.Pending {
			if p.state() == unknown && p.Kind == outreach.Removal {
				tr.NoteDismissal(r)
				p.close()
			}
		}
	}
}

// SentAway returns, by person, when a supplier last read of not being needed. It has only the suppliers who still believe that.
func (tr *Tracker) SentAway() (times map[string]time.Time) {
	postponed := tr.Facts.Postponed()
	calledOff := postponed || tr.Facts.Status() == facts.Cancelled
	for _, p := range tr.Team {
		if !calledOff && p.Removed.IsZero() && len(p.Bookings) == 0 { // the usual case
			continue
		}
		key := p.PersonKey()
		for _, r := range tr.Recipients.Reaching(p) {
			lostDate := postponed && NewestValue([]*Recipient{r}, facts.Start).Value == ""
			away := r.Personal && (lostDate || IsReleased(r, p))
			if away && r.DeliveredAt.After(times[key]) {
				collect.Put(&times, key, r.DeliveredAt)
			}
		}
	}
	return times
}
