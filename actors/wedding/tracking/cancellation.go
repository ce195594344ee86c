package tracking

import (
	"slices"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/internal/collect"
	"github.com/wedsync/wedsync/actors/wedding/facts"
)

// A system that goes by the last event takes any event for a sign that the wedding is on. So an earlier event that arrives after a
// cancellation sets it back, even if it is about other facts.

// OweCancellations notes that a system has accepted a delivery. The later cancellations that it has, or may just have got, become owed.
func OweCancellations(r *Recipient, c event.Content) {
	if r.Personal || len(c.Events) == 0 || facts.Cancels(c) {
		return
	}
	last := slices.Max(c.Events)
	for _, f := range r.cancellationsAfter(last) {
		collect.Put(&r.Owed, f.Name, r.best(f.Name))
		r.Setbacks++
	}
	for _, p := range r.Pending {
		for i, name := range p.Facts {
			if facts.DecidesNeed(name) && p.Values[i] == facts.Hash(facts.Cancelled) && p.Stamp.Seq > last {
				p.race(event.Fact{Name: name})
			}
		}
	}
}

// CancellationsToRepeat returns the cancellations whose corrections may have waited for a finished delivery. One correction follows
// the last of the earlier events.
func CancellationsToRepeat(r *Recipient, c event.Content) []event.Fact {
	first := slices.Min(append([]uint64{facts.NewestStamp(c).Seq}, c.Events...))
	return slices.DeleteFunc(r.cancellationsAfter(first), func(f event.Fact) bool {
		precedes := func(p *Pending) bool { return p.origin() != unexpected && p.Stamp.Seq < f.Stamp.Seq }
		return facts.HasFact(c.Facts, f.Name) || slices.ContainsFunc(r.Pending, precedes)
	})
}

// cancellationsAfter returns the cancellations that have reached the recipient, and follow a position in the log.
func (r *Recipient) cancellationsAfter(seq uint64) (all []event.Fact) {
	for name := range r.Delivered {
		if best := r.best(name); facts.DecidesNeed(name) && best.Value == facts.Cancelled && best.Stamp.Seq > seq {
			all = append(all, event.Fact{Name: name, Value: best.Value, Stamp: best.Stamp})
		}
	}
	return all
}
