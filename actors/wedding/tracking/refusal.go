package tracking

import (
	"slices"

	"github.com/wedsync/wedsync/actors/event"
)

// Refusal says why the vendor has refused a delivery that is being retried. The zero Refusal means that it has not.
type Refusal struct {
	Reason string `json:"reason"`
	// Permanent is set unless the vendor has asked for a retry. The delivery then counts as failed until it arrives, so that the
	// planner and the person's other addresses do not wait for it.
	Permanent bool `json:"permanent,omitempty"`
}

// state returns the state of the values in a pending delivery.
func (f Refusal) state() State {
	if f.Permanent {
		return Failed
	}
	return StatePending
}

// NoteRefusal notes the refusal of a pending delivery, and reports whether that is new.
func NoteRefusal(r *Recipient, c event.Content, refusal Refusal) (changed bool) {
	for _, p := range r.Pending {
		if p.belongsTo(c) && p.Refusal != refusal {
			p.Refusal = refusal
			changed = true
		}
	}
	return changed
}

// IsRetrying reports whether a recipient has a pending delivery that was refused for the given reason.
func IsRetrying(r *Recipient, reason string) bool {
	return slices.ContainsFunc(r.Pending, func(p *Pending) bool { return p.Refusal.Reason == reason })
}

// ExpectsDelivery reports whether a recipient has a pending delivery that does not count as failed.
func ExpectsDelivery(r *Recipient) bool {
	return slices.ContainsFunc(r.Pending, func(p *Pending) bool { return !p.Refusal.Permanent })
}

// pendingState returns the best state of the pending deliveries that match, or "" if there are none.
func (r *Recipient) pendingState(match func(*Pending) bool) (state State, reason string) {
	for _, p := range r.Pending {
		if state != StatePending && match(p) {
			state, reason = p.Refusal.state(), p.Refusal.Reason
		}
	}
	return state, reason
}

// RemovalState returns how far the removal has come at an address. r.Farewell must not be nil.
func RemovalState(r *Recipient) (_ State, reason string) {
	if state, reason := r.pendingState((*Pending).isRemoval); state != "" && r.Farewell.State == StatePending {
		return state, reason
	}
	return r.Farewell.State, r.Farewell.Reason
}
