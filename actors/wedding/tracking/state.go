package tracking

import (
	"slices"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/wedding/brief"
	"github.com/wedsync/wedsync/actors/wedding/facts"
	"github.com/wedsync/wedsync/actors/wedding/record"
	"github.com/wedsync/wedsync/actors/wedding/runsheet"
)

// State says how far the current facts have come with a person or a system.
type State string

// The states. Only a person's explicit answer leads to StateConfirmed or Declined.
const (
	Unreachable    State = "unreachable"  // no mapping reaches the participant, or all their addresses are known to fail
	Declined       State = "declined"     // the person cannot make it
	Failed         State = "failed"       // a delivery of a current value was dead-lettered, or has a permanent Refusal
	NotNotified    State = "not_notified" // a current value was not routed there, or was skipped
	StatePending   State = "pending"
	Delivered      State = "delivered"
	StateConfirmed State = "confirmed"

	BookingCancelled State = "booking_cancelled" // the participant is not coming; see brief.Snapshot.Withdrawn
)

// Rank orders the states, worst first.
func Rank(s State) int {
	return slices.Index([]State{Unreachable, Declined, BookingCancelled, Failed, NotNotified, StatePending, Delivered, StateConfirmed}, s)
}

// FactState returns how far the current value of a fact has come with the best of some recipients. b is the brief of the person
// whom they reach, and may be nil if all are systems.
func (tr *Tracker) FactState(b *brief.Brief, recipients []*Recipient, name string) (state State, reason string) {
	state = NotNotified
	claim := tr.Facts[name].Current()
	if name == facts.Schedule {
		claim = tr.Facts.NewestSchedulePart()
	}
	for _, r := range recipients {
		current := tr.currentFor(r, name)
		_, owed := r.Owed[name]
		failure, failed := r.Failures[name]
		isCurrent := func(value string) bool {
			return facts.Same(name, value, current.Value) || tr.derives(r, name) && facts.Same(name, value, claim.Value)
		}
		bringsValue := func(p *Pending) bool {
			at := slices.Index(p.Facts, name)
			if at < 0 {
				return false
			}
			asStated := claim.Value != "" && p.Values[at] == facts.Hash(facts.CompactValue(name, claim.Value))
			return p.Values[at] == facts.Hash(current.Value) || asStated || facts.SamePublish(p.Stamp, claim.Stamp)
		}
		causesUpdate := func(p *Pending) bool {
			return r.Delivered[name].Value != "" && !tr.derives(r, name) && slices.Contains(p.Facts, tr.Facts.Cause(name))
		}
		pending, refusal := r.pendingState(func(p *Pending) bool { return bringsValue(p) || causesUpdate(p) })
		switch {
		case tr.arrived(b, r, name):
			return Delivered, ""
		case pending == Failed && state == StatePending: // another address is getting it
		case pending != "":
			state, reason = pending, refusal
		case owed && !failed:
			state, reason = StatePending, ""
		case state != NotNotified || !failed || !isCurrent(failure.Value):
		case failure.Reason == record.ReasonEdited && failure.Stamp != current.Stamp: // the value has been stated again
		case failure.Outcome == event.Dead:
			state, reason = Failed, failure.Reason
		default:
			reason = failure.Reason
		}
	}
	return state, reason
}

// arrived reports whether a recipient has the current value of a fact, and it is neither in doubt nor overtaken. b is as for
// Tracker.FactState.
func (tr *Tracker) arrived(b *brief.Brief, r *Recipient, name string) bool {
	if !r.Personal {
		return !r.Delivered[name].Unsure && tr.HasCurrent(r, name)
	}
	delivered, _ := ValueOf(r, name)
	return !delivered.Unsure && !delivered.Overtaken && tr.reached(b, r, name)
}

// HasCurrent reports whether the recipient has the wedding's current value of a fact.
func (tr *Tracker) HasCurrent(r *Recipient, name string) bool {
	if r.Personal {
		return tr.reached(tr.BriefAt(r), r, name)
	}
	delivered, ok := r.Delivered[name]
	start, hasStart := r.Delivered[facts.Start]
	startGivesDate := name == facts.Date && hasStart && !delivered.Stamp.After(start.Stamp)
	switch {
	case startGivesDate && start.Stamp == tr.Facts[name].Current().Stamp:
		return true // an event has repeated the date as its start
	case !ok:
		return false
	case name == facts.Schedule:
		return tr.Snapshot.IsWholeList(delivered.Value)
	case tr.canDerive(r, name):
		return !tr.setBack(r, name)
	}
	return facts.Same(name, delivered.Value, tr.Snapshot.Current(name).Value)
}

// reached reports whether a person's address has the current value of a fact. If a fact has only followed its cause, the cause alone
// counts as missing.
func (tr *Tracker) reached(b *brief.Brief, r *Recipient, name string) bool {
	return tr.IsCurrentAt(b, r, name) || tr.canDerive(r, name) && !tr.setBack(r, name)
}

// IsCurrentAt reports whether what one of the person's addresses was last told about a fact is still true. Messages and rows both
// depend on this comparison.
func (tr *Tracker) IsCurrentAt(b *brief.Brief, r *Recipient, name string) bool {
	delivered, ok := ValueOf(r, name)
	switch {
	case !ok:
		return false
	case !tr.sentOnlyCause(r, name):
	case tr.canDerive(r, name):
		return !tr.setBack(r, name)
	case tr.onlyRestated(r, name):
		return true
	}
	return b.Matches(name, delivered.Value)
}

// KnowsDate reports whether a recipient has a start on the wedding's date.
func (tr *Tracker) KnowsDate(r *Recipient) bool {
	delivered := r.Delivered[facts.Start].Value
	return delivered != "" && facts.DayOf(tr.Facts.Local(delivered)).Equal(facts.DayOf(tr.Facts.Start()))
}

// derives reports whether a recipient needs no message when a fact only follows another. A message to a person shows
// the result, and the product's own systems know the rule.
func (tr *Tracker) derives(r *Recipient, name string) bool {
	if tr.Facts.Cause(name) == "" {
		return false
	}
	return r.Personal || !tr.Snapshot.HasPolicy || tr.Team.ParticipantOf(r.Owner) == nil
}

// canDerive reports whether a recipient derives a fact from its cause, and has the last statement about the fact itself.
func (tr *Tracker) canDerive(r *Recipient, name string) bool {
	delivered, ok := r.Delivered[name]
	if !ok || !tr.derives(r, name) {
		return false
	}
	stated := tr.Facts[name].Current()
	return facts.Same(name, delivered.Value, stated.Value) || delivered.Stamp.After(stated.Stamp)
}

// sentOnlyCause reports whether a person was sent an event with a fact's cause but without the fact, such as a new date without an
// end. Unlike a message, that message has shown the result without recording it.
func (tr *Tracker) sentOnlyCause(r *Recipient, name string) bool {
	cause, ok := r.Delivered[tr.Facts.Cause(name)]
	return ok && cause.By == 0 && cause.Stamp.After(r.Delivered[name].Stamp)
}

// onlyRestated reports whether a fact has followed its cause at a person, and later statements have not changed it.
func (tr *Tracker) onlyRestated(r *Recipient, name string) bool {
	cause := r.Delivered[tr.Facts.Cause(name)].Stamp
	since := func(c facts.Change) bool { return c.Stamp.Accepted > cause.Accepted }
	restated := cause.After(r.Delivered[name].Stamp) && tr.Facts[name].Current().Stamp.Accepted > cause.Accepted
	historyCovers := len(tr.Snapshot.History) > 0 && !since(tr.Snapshot.History[0])
	changesIt := func(c facts.Change) bool { return c.Fact == name && since(c) }
	return restated && historyCovers && !slices.ContainsFunc(tr.Snapshot.History, changesIt)
}

// setBack reports whether a fact has followed its cause at a recipient, and a statement has since restored its value.
func (tr *Tracker) setBack(r *Recipient, name string) bool {
	stated, cause := tr.Facts[name].Current().Stamp, r.Delivered[tr.Facts.Cause(name)].Stamp
	restated := cause.After(r.Delivered[name].Stamp) && stated.After(cause) && !facts.SamePublish(stated, cause)
	changesIt := func(c facts.Change) bool { return c.Fact == name && c.Stamp.After(cause) && !c.Stamp.After(stated) }
	return restated && slices.ContainsFunc(tr.Snapshot.History, changesIt)
}

// Drifted reports whether a system has a value that has since followed another fact, as an end follows the date. A schedule may have,
// once it has items, and a start if an event has restated the planned start during a delay.
func (tr *Tracker) Drifted(r *Recipient, name string) bool {
	if name == facts.Schedule {
		return tr.Snapshot.Itemized() && r.Delivered[name].Value != ""
	}
	if name == facts.Start {
		delivered := r.Delivered[name]
		return delivered.Stamp.After(tr.Facts[facts.Delay].Current().Stamp) && runsheet.IsPlannedStart(tr.Facts, delivered.Value)
	}
	delivered, cause, stated := r.Delivered[name], tr.Facts.Cause(name), tr.Facts[name].Current()
	if delivered.Value == "" || cause == "" || tr.derives(r, name) {
		return false
	}
	hasStatement := !stated.Stamp.After(delivered.Stamp) || facts.Same(name, stated.Value, delivered.Value)
	return hasStatement && !tr.HasCurrent(r, name) && tr.HasCurrent(r, cause)
}
