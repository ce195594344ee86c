package messaging

import (
	"cmp"
	"slices"

	"github.com/wedsync/wedsync/actors/wedding/brief"
	"github.com/wedsync/wedsync/actors/wedding/facts"
	"github.com/wedsync/wedsync/actors/wedding/outreach"
	"github.com/wedsync/wedsync/actors/wedding/tracking"
)

// factState compares one fact with what a recipient has.
func (cp *comparison) factState(r *tracking.Recipient, name string) outreach.FactState {
	delivered, _ := tracking.ValueOf(r, name)
	state := outreach.FactState{State: cp.state(r, name), Overtaken: delivered.Overtaken}
	if state.State == outreach.Empty || state.State == outreach.Current && !state.Overtaken { // the usual case
		return state
	}
	if cp.to != nil && !cp.isAddressee(r) && !slices.ContainsFunc(cp.methods, func(m tracking.Method) bool { return m.Preferred }) {
		return state // the pending message does not depend on the rest
	}
	if cp.routing && !cp.includes(cp.about, name) {
		return state
	}
	failure, failed := r.Failures[name]
	state.Failed = failed && cp.brief.Matches(name, failure.Value) || cp.refused(r, name)
	state.Named = slices.ContainsFunc(r.Pending, func(p *tracking.Pending) bool { return slices.Contains(p.Facts, name) })
	state.Waiting = cp.waiting(r, name) || state.State == outreach.Outdated && cp.waiting(r, cp.messenger.Facts.Cause(name))
	state.Minor = cp.messenger.Book.Minor(cp.brief.Key, name, cp.previous(r, name))
	routed := cp.isAddressee(r) && facts.HasFact(cp.about, name)
	state.Wanted = state.Waiting || routed || cp.wanted(r, name)
	mayRide := state.Wanted || state.Named
	if mayRide && cp.isAddressee(r) && !routed {
		state.Rewritten = cp.messenger.Filter.Rewrites(cp.senders(), r.Address, name, cp.previous(r, name))
	}
	roles := cp.brief.Roles
	state.Kept = len(roles) == 0 && cp.messenger.Tracker.KeepsTrue(r, name) // a participant decides that with Notify
	if len(roles) > 0 && roles[0].Joined.Before(cp.messenger.Snapshot.Changed) && (movesWithDelay(name) || len(r.Delivered) == 0) {
		state.Ready = cp.messenger.delayDue()
	}
	return state
}

func (cp *comparison) state(r *tracking.Recipient, name string) outreach.State {
	_, ok := tracking.ValueOf(r, name)
	_, sawOther := cp.confirmedOther(name)
	switch {
	case tracking.IsUnsure(r, name), tracking.SendingOther(r, name, cp.current(name).Value) && !cp.ignoresTime(r, name):
		return outreach.Unsure
	case sawOther && (ok || cp.brief.Matches(name, "")):
		return outreach.Outdated
	case cp.messenger.Tracker.IsCurrentAt(cp.brief, r, name):
		return outreach.Current
	case ok:
		return outreach.Outdated
	case cp.empty(name) && cp.brief.Matches(name, cp.believed(r, name).Value):
		return outreach.Empty
	}
	return outreach.Untold
}

// empty reports whether there is nothing to tell about a fact to a person who has had no value of it.
func (cp *comparison) empty(name string) bool {
	switch {
	case facts.IsStart(name) && cp.messenger.Facts.Postponed(): // the person may know the old date from elsewhere
		return false
	case name == facts.Schedule && !cp.messenger.Snapshot.Itemized(): // the person gets a published list even if it has only the ceremony
		return cp.messenger.Snapshot.CurrentList().Value == ""
	}
	return cp.brief.Matches(name, "")
}

// ignoresTime reports whether a fact is the start, of which the person needs only the date, and the recipient has that date.
func (cp *comparison) ignoresTime(r *tracking.Recipient, name string) bool {
	return name == facts.Start && cp.brief.Apart && cp.messenger.Tracker.KnowsDate(r)
}

// believed returns the value of a fact that the person has read last. That is the recipient's own, unless it has none or is overtaken.
// An overtaken value counts if no address has a later one, because the later message then went to a wrong address.
func (cp *comparison) believed(r *tracking.Recipient, name string) facts.DeliveredValue {
	own, ok := tracking.ValueOf(r, name)
	if ok && !own.Overtaken {
		return own
	}
	last := lastRead(cp.recipients, name)
	if last.Overtaken {
		last = lastRead(cp.withFormer(), name)
	}
	if ok && last.Overtaken {
		return own
	}
	return last
}

// withFormer returns the comparison's recipients plus the person's former addresses. Messages are written with both in view. If
// updates were decided without the former addresses, the same update could be created and skipped without end.
func (cp *comparison) withFormer() []*tracking.Recipient {
	former := slices.DeleteFunc(cp.messenger.Tracker.RecipientsOf(cp.brief.Key), func(r *tracking.Recipient) bool {
		return slices.ContainsFunc(cp.recipients, func(own *tracking.Recipient) bool { return own.Address == r.Address })
	})
	return slices.Concat(cp.recipients, former)
}

// lastRead returns a value of a fact that is not overtaken, or else the first that is.
func lastRead(recipients []*tracking.Recipient, name string) (overtaken facts.DeliveredValue) {
	for _, r := range recipients {
		delivered, ok := tracking.ValueOf(r, name)
		if ok && !delivered.Overtaken {
			return delivered
		}
		overtaken = cmp.Or(overtaken, delivered)
	}
	return overtaken
}

// confirmedOther returns the value of a fact that the person has confirmed, if it has changed and no message has followed. The person
// may have read that value on the page before any message had it.
func (cp *comparison) confirmedOther(name string) (string, bool) {
	if !cp.messenger.Book.YesCovers(cp.brief, name) {
		return "", false
	}
	p := cp.messenger.People.Get(cp.brief.Key)
	value, ok := p.Values[name]
	since := func(delivered facts.DeliveredValue) bool { return delivered.Stamp.Accepted > p.Answer.At.UnixMicro() }
	if !ok || !since(cp.current(name)) || cp.brief.Matches(name, value) {
		return "", false
	}
	return value, !slices.ContainsFunc(cp.withFormer(), func(r *tracking.Recipient) bool { return since(r.Delivered[name]) })
}

// previous returns the value that a message to a recipient replaces.
func (cp *comparison) previous(r *tracking.Recipient, name string) string {
	believed := cp.believed(r, name).Value
	if value, ok := cp.confirmedOther(name); ok && (believed != "" || cp.brief.Matches(name, "")) {
		return value
	}
	if !cp.brief.Matches(name, believed) {
		return believed
	}
	own, _ := tracking.ValueOf(r, name)
	return own.Value
}

// waiting reports whether a recipient has a pending message for the current value of a fact, which does not count as failed.
func (cp *comparison) waiting(r *tracking.Recipient, name string) bool {
	return slices.ContainsFunc(r.Pending, func(p *tracking.Pending) bool { return !cp.countsAsFailed(r, p) && cp.brings(p, name) })
}

// refused reports whether a recipient has a pending message for the current value of a fact, which counts as failed.
func (cp *comparison) refused(r *tracking.Recipient, name string) bool {
	return slices.ContainsFunc(r.Pending, func(p *tracking.Pending) bool { return cp.countsAsFailed(r, p) && cp.brings(p, name) })
}

// countsAsFailed reports whether a message has been refused permanently. That does not change what its own address is sent.
func (cp *comparison) countsAsFailed(r *tracking.Recipient, p *tracking.Pending) bool {
	return p.Refusal.Permanent && !cp.isAddressee(r)
}

func (cp *comparison) brings(p *tracking.Pending, name string) bool {
	at := slices.Index(p.Facts, name)
	return at >= 0 && p.Values[at] == facts.Hash(cp.current(name).Value)
}

// wanted reports whether a fact concerns the person, and the mappings would send its usual event to a recipient.
func (cp *comparison) wanted(r *tracking.Recipient, name string) bool {
	ms, known := cp.messenger, cp.previous(r, name)
	if !ms.Snapshot.HasPolicy {
		return false
	}
	inMessage := facts.HasFact(cp.about, name) || cp.to != nil && known != ""
	renamed := name == facts.Couple && inMessage // it is no reason for an update, but every message shows it
	concerns := tracking.IsUnsure(r, name) || renamed || cp.concerns(r, name, known)
	return concerns && (cp.unfiltered || ms.Filter.Passes(cp.senders(), r.Address, name, known))
}

// concerns reports whether a fact is of any use at a recipient. A newcomer must learn that the date is open, because a postponed
// wedding may have nothing else to introduce it.
func (cp *comparison) concerns(r *tracking.Recipient, name, known string) bool {
	openDate := facts.IsStart(name) && cp.brief.Need == brief.NeedPostponed
	return openDate && len(r.Delivered) == 0 || cp.messenger.Snapshot.ConcernsPerson(cp.brief.Roles, name, known)
}
