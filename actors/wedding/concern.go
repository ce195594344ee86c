package wedding

import (
	"slices"

	"github.com/wedsync/wedsync/actors/event"
)

// These methods decide whether an event's message goes to a person, and what it says about her items.

// Address makes a summary one for a recipient, with her own items. listed says whether the message tells them.
func (w *Wedding) Address(sum *event.WeddingSummary, r *Recipient, listed bool) {
	key, known := w.PersonKey(r), r.Holds[FactSchedule].Value
	if w.Facts[FactDelay] != nil { // another of her addresses may have had newer times
		known = newestHeld(w.recipientsOf(key), FactSchedule).Value
	}
	sum.Sheet = w.callSheet(key, known)
	if sum.Sheet == nil {
		return
	}
	own := w.sheetOf(key)
	sum.Changes = slices.DeleteFunc(slices.Clone(sum.Changes), func(c event.FactChange) bool {
		if own == nil {
			return false
		}
		irrelevantTime := c.Fact == FactStart && own.Apart && dateOf(c.Value) == dateOf(c.Previous)
		return c.Fact == FactSchedule || irrelevantTime
	})
	sum.Outdated = slices.DeleteFunc(slices.Clone(sum.Outdated), func(field string) bool { return field == FactSchedule && listed })
	sum.Sheet.Listed = listed
	if listed && own != nil && known != own.Values[0].Value {
		sum.Changes = append(sum.Changes, event.FactChange{Fact: FactSchedule})
	}
}

// Tells returns what a message about a statement says to a person, given the content for others. listed reports whether that
// includes her items: if the statement has the schedule, or has moved the ceremony and her items with it.
func (w *Wedding) Tells(r *Recipient, s *Statement, c event.Content) (_ event.Content, listed bool) {
	if !r.Personal || w.Sheets == nil {
		return c, false
	}
	states := func(name string) bool {
		return slices.ContainsFunc(s.Facts, func(f event.Fact) bool { return f.Name == name && !s.disputes(f) })
	}
	lacks := !w.holdsSchedule(r) && r.Holds[FactSchedule].Value+w.scheduleFor(w.PersonKey(r)) != ""
	movesItems := w.itemized() && states(FactStart) && !s.Keep
	if states(FactSchedule) || movesItems && lacks {
		return w.withSheet(r, c), true
	}
	return c, false
}

// Unaffected reports whether a statement has only times that do not concern a participant, so that she needs no message. That
// is also so for a delay, which she hears of once the planner has finished adjusting it.
func (w *Wedding) Unaffected(r *Recipient, s *Statement) bool {
	p := w.ParticipantOf(r.Owner)
	if p == nil || !r.Personal || !w.itemized() {
		return false
	}
	if s.Keep || s.hasRemarks() || len(s.Facts) == 0 {
		return false
	}
	if w.updates() && slices.ContainsFunc(s.Facts, func(f event.Fact) bool { return f.Name == FactDelay && !s.disputes(f) }) {
		return true
	}
	own := func(seq uint64) bool { return seq == s.Stamp.Seq && seq != 0 } // the event is being routed again
	if own(r.Holds[FactSchedule].Stamp.Seq) || slices.ContainsFunc(r.Pending, func(p *Pending) bool { return own(p.Stamp.Seq) }) {
		return false
	}
	return w.expects(r) && !slices.ContainsFunc(s.Facts, func(f event.Fact) bool {
		if isPart(f.Name) || f.Name == FactSchedule || s.repeats(f.Name) {
			return false
		}
		return f.Name != FactStart || !w.holdsDate(r) || awaitsOtherStart(r)
	})
}

// awaitsOtherStart reports whether a delivery may replace the start that a recipient holds.
func awaitsOtherStart(r *Recipient) bool {
	held := r.Holds[FactStart]
	return held.Unsure || slices.ContainsFunc(r.Pending, func(p *Pending) bool {
		at := slices.Index(p.Facts, FactStart)
		return at >= 0 && p.Values[at] != hash(held.Value) || slices.Contains(p.Facts, FactDate)
	})
}

// expects reports whether a person will have her current items once her pending deliveries have arrived.
func (w *Wedding) expects(r *Recipient) bool {
	key := w.PersonKey(r)
	current, held := w.scheduleFor(key), r.Holds[FactSchedule]
	for _, p := range slices.Backward(r.Pending) {
		if at := slices.Index(p.Facts, FactSchedule); at >= 0 {
			return p.Values[at] == hash(current)
		}
	}
	if held.Value != current && w.Facts[FactDelay] != nil {
		held = newestHeld(w.recipientsOf(key), FactSchedule)
	}
	return held.Value == current && !held.Unsure
}
