package circuits

import (
	"time"

	"github.com/wedsync/wedsync/actors/delivery/circuit"
	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/internal/shorthash"
	"github.com/wedsync/wedsync/actors/internal/times"
)

// Account is one integration's view of one version of its account. The zero Account, and one that no integration shares,
// allow every call.
type Account struct {
	ID string

	service   *Service
	version   version
	perSecond float64 // its rate limit, or 0
	user      *event.Integration
	userHash  string
}

// hash keeps IDs and addresses out of the stored breaker, so that an erasure need not change it.
func hash(text string) string { return shorthash.Of(text, 8) }

func (a Account) shared() bool { return a.service != nil && a.service.cfg.Registry.IsAccount(a.ID) }

// State returns this node's copy of the account's breaker.
func (a Account) State() circuit.State {
	if a.service == nil {
		return circuit.State{}
	}
	r, _ := a.service.read(a.ID)
	if r.Unhealthy() && !a.shared() {
		return circuit.State{}
	}
	return r.at(a.version).State
}

// Due returns when the integration may next try to send a probe. It returns the zero time if it may send freely.
func (a Account) Due() time.Time { return a.State().Due(a.userHash) }

// Describe puts the account's outage into the health of the account, or of an integration that it stops.
// Only the account's own health quotes the vendor, whose text may concern another owner.
func (a Account) Describe(h *event.Health) {
	state := a.State()
	if !state.Open() {
		if state.Refusing() && a.user.ID == a.ID {
			describeStreak(h, state.Streak)
		}
		return
	}
	o, own := state.Outage, a.user.ID == a.ID
	switch o.Class {
	case circuit.Fault:
		h.State, h.Reason = event.Open, "the vendor failed: "+o.Reason
	case circuit.Throttled:
		h.State, h.Reason = event.Degraded, "the vendor accepts no calls until "+o.NextProbe.UTC().Format(time.RFC3339)+": "+o.Reason
	default:
		h.State, h.Reason = event.Paused, "the vendor refuses its messages: "+o.Reason
	}
	if !own {
		h.Reason = "waiting for the shared account " + a.ID + ", because " + h.Reason
	} else if o.Detail != "" {
		h.Reason += ": " + o.Detail
	}
	h.StoppedBy = a.ID
	h.Since, h.NextProbe = o.Since.UTC(), o.NextProbe.UTC()
	h.LastError = o.Reason
	h.LastErrorAt = times.Later(h.LastErrorAt, h.Since)
}

// describeStreak marks an account through which nothing passes as degraded, unless its state is worse.
func describeStreak(h *event.Health, k circuit.Streak) {
	if h.State != event.Healthy && h.State != event.Idle {
		return
	}
	h.State, h.Since = event.Degraded, k.Since.UTC()
	h.Reason = "the vendor has refused the latest messages, and has accepted none since: " + k.Cause.Reason
	if k.Cause.Detail != "" {
		h.Reason += ": " + k.Cause.Detail
	}
}
