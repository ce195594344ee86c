package tracking

import (
	"slices"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/wedding/facts"
)

// Absorb adds a recipient from an absorbed wedding.
func (rs *Recipients) Absorb(other *Recipient) {
	r := rs.Ensure(other.Address)
	if r.DeliveredAt.Before(other.DeliveredAt) || r.DeliveredAt.IsZero() && len(r.Pending) == 0 {
		*r, *other = *other, *r
	}
	r.Finished, r.Setbacks = max(r.Finished, other.Finished), r.Setbacks+other.Setbacks
	r.Record.inheritEchoes(&other.Record)
	for name := range other.Delivered { // r has had the later delivery
		best, last := other.best(name), other.Delivered[name]
		if own, ok := r.Delivered[name]; ok {
			last = own
		}
		r.noteArrival(event.Fact{Name: name, Value: best.Value, Stamp: best.Stamp}, true)
		r.noteArrival(event.Fact{Name: name, Value: last.Value, Stamp: last.Stamp}, false)
	}
	for _, p := range other.Pending {
		if !slices.ContainsFunc(r.Pending, func(own *Pending) bool { return own.Stamp == p.Stamp && own.Correction == p.Correction }) {
			r.Pending = append(r.Pending, p)
		}
	}
	DoubtAttempts(r) // the other wedding's actor may have started an attempt
}

// OverruleSystems keeps a duplicate's values from counting as newer at its systems, where a correction would repeat them. It drops
// the systems whose job is closed, and those that have a separate one for the wedding.
func (rs *Recipients) OverruleSystems(other *Recipients) {
	*other = slices.DeleteFunc(*other, func(r *Recipient) bool {
		dropped := !r.Personal && (r.Dismissed || WasSent(rs.Peek(r.Address)))
		if dropped && len(r.Record.Echoes) > 0 { // the duplicate's webhooks now reach the wedding
			own := rs.Ensure(r.Address)
			if own.Owner == nil {
				own.Owner = r.Owner
			}
			own.Record.inheritEchoes(&r.Record)
		}
		return dropped
	})
	for _, r := range *other {
		if r.Personal {
			continue
		}
		r.Owed, r.Pending = nil, nil
		for name, delivered := range r.Delivered {
			r.Delivered[name] = facts.DeliveredValue{Value: delivered.Value}
		}
	}
}

// NoteShownPlace records the place for the people who have read it only in the duplicate's cancellation.
func (tr *Tracker) NoteShownPlace() {
	for _, r := range *tr.Recipients {
		readCancellation := r.Personal && r.Delivered[facts.Status].Value == facts.Cancelled
		if readCancellation && r.Delivered[facts.Place].Value == "" && tr.Facts.Value(facts.Place) != "" {
			r.Delivered[facts.Place] = tr.Snapshot.Current(facts.Place)
		}
	}
}
