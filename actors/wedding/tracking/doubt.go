package tracking

import (
	"maps"
	"slices"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/internal/collect"
	"github.com/wedsync/wedsync/actors/wedding/facts"
	"github.com/wedsync/wedsync/actors/wedding/outreach"
)

// IsUnsure reports whether a recipient may have read another value of a fact than it has.
func IsUnsure(r *Recipient, name string) bool {
	_, owed := r.Owed[name]
	return owed || r.Delivered[name].Unsure || slices.Contains(r.Doubts, name)
}

// MarkUnsure notes that a recipient may have read another value of a fact than the one that is noted.
func MarkUnsure(r *Recipient, name string) {
	if delivered, ok := r.Delivered[name]; ok {
		delivered.Unsure, delivered.Overtaken = true, false
		r.Delivered[name] = delivered
	} else {
		r.Doubts = collect.AppendNew(r.Doubts, name)
	}
}

// doubtsCalendar reports whether a recipient doubts any fact that an invitation shows.
func (r *Recipient) doubtsCalendar() bool {
	if r.Delivered[facts.Status].Value == facts.Cancelled { // the person's entries are withdrawn, whatever their times
		return IsUnsure(r, facts.Status)
	}
	names := slices.AppendSeq(slices.Clone(r.Doubts), maps.Keys(r.Delivered))
	return slices.ContainsFunc(names, func(name string) bool { return facts.InCalendar(name) && IsUnsure(r, name) })
}

// SendingOther reports whether an attempt with another value of a fact is in flight.
func SendingOther(r *Recipient, name, value string) bool {
	return slices.ContainsFunc(r.Pending, func(p *Pending) bool {
		at := slices.Index(p.Facts, name)
		inFlight := p.state().calling()
		return inFlight && at >= 0 && p.Values[at] != facts.Hash(value)
	})
}

// toldSince reports whether a recipient was told a later value of a fact while a message was waiting for its first attempt. A message
// has the values of the time when it is written, so its event's own value can no longer have followed.
func (r *Recipient) toldSince(p *Pending, name string) bool {
	unwritten := p.Written == outreach.Nothing && (p.Event != 0 || p.Kind != outreach.Nothing)
	delivered := r.Delivered[name].Stamp
	later := delivered.Accepted > p.Stamp.Accepted || delivered.After(p.Stamp) // the pending message's event may have been outdated on arrival
	return !p.state().observed() && unwritten && later
}

// SuspectAttempts allows for the attempts that have begun and have no result. The person may have read any of them.
func (tr *Tracker) SuspectAttempts(r *Recipient) {
	for _, p := range r.Pending {
		if !p.state().mayArrive() {
			continue
		}
		if p.isRemoval() {
			tr.NoteDismissal(r)
			continue
		}
		for i, name := range p.Facts {
			if !facts.IsDetail(name) && !r.hasValueHash(name, p.Values[i]) && !r.toldSince(p, name) {
				MarkUnsure(r, name)
			}
		}
		invites := p.Invites
		if !p.state().observed() { // the stored wedding has lost what the attempt said
			tr.suspectChanges(r, p.Stamp)
			invites = invites || p.Kind == outreach.Calendar || r.doubtsCalendar()
		}
		if invites && r.Calendar != "" {
			r.Calendar = UnknownCalendar
		}
	}
}

// suspectChanges allows for a message with any value that a fact has had since a stamp, if the fact has returned to the delivered value.
func (tr *Tracker) suspectChanges(r *Recipient, since event.Stamp) {
	for _, c := range tr.Snapshot.History {
		delivered, ok := r.Delivered[c.Fact]
		untold := ok && c.Stamp.Accepted > max(since.Accepted, delivered.Stamp.Accepted)
		if untold && facts.Same(c.Fact, c.Value, delivered.Value) {
			MarkUnsure(r, c.Fact)
		}
	}
}

// CloseAttempts assumes that the attempts without a result may have arrived, and ends them. Call it when no result can follow any more.
func (tr *Tracker) CloseAttempts(r *Recipient) {
	tr.SuspectAttempts(r)
	for _, p := range r.Pending {
		p.close()
	}
}
