package event

import "time"

// State is the health state of an integration.
type State string

// Integration states. Healthy and degraded integrations receive deliveries. Blocked ones receive at most probes.
const (
	Healthy       State = "healthy"
	Degraded      State = "degraded" // attempts are failing, or the last health probe failed
	Open          State = "open"     // the circuit breaker is open or half-open
	Paused        State = "paused"   // by an admin, or after a response that only an admin can fix
	DisabledState State = "disabled"
	Suspended     State = "suspended" // its actor crashed too often; an admin must reinstate it
	Idle          State = "idle"      // it has no actor because it has no work
	Unknown       State = "unknown"   // its node is not responding, or deliveries are late and no call has finished yet
)

// Words returns the label that user interfaces show for the state.
func (s State) Words() string {
	switch s {
	case Degraded:
		return "failing"
	case Open:
		return "down"
	case Idle:
		return "no events now"
	case Unknown:
		return "not known"
	}
	return string(s)
}

// Health is the current status of an integration, as reported by its actor.
type Health struct {
	Integration string    `json:"integration"`
	Vendor      string    `json:"vendor"`
	State       State     `json:"state"`
	Reason      string    `json:"reason,omitempty"` // why it is not healthy, or what limits it
	LastError   string    `json:"lastError,omitempty"`
	LastErrorAt time.Time `json:"lastErrorAt,omitzero"`
	SuccessRate float64   `json:"successRate"` // over Attempts and Unsent; 1 if there were none
	Waiting     int       `json:"waiting"`     // pending deliveries in memory
	Parked      uint64    `json:"parked"`      // pending deliveries parked in the log; the oldest may also be in memory
	Queued      uint64    `json:"queued"`      // all pending deliveries, each counted once, except scheduled ones
	InFlight    int       `json:"inFlight"`
	Scheduled   uint64    `json:"held"`                // not due yet, because of quiet hours or a digest; those pending before quiet hours began are also in the counts above
	NextDue     time.Time `json:"heldUntil,omitzero"`  // when the next scheduled delivery is due
	NextProbe   time.Time `json:"nextProbe,omitzero"`  // set while the circuit breaker is open; zero while a probe is in flight
	LastProbe   *Probe    `json:"lastProbe,omitempty"` // nil if not probed yet, or if the vendor has no health probe
	Inbox       *Inbox    `json:"inbox,omitempty"`     // status of recent webhooks; nil if there were none
	Since       time.Time `json:"since"`               // when the state began
	Late        uint64    `json:"late,omitempty"`      // pending deliveries that have already missed the latency objective
	// Behind reports that the deliveries are late because wedsync is behind, and that the vendor is neither failing nor slow.
	Behind bool `json:"behind,omitempty"`
	// WaitingSince is when the oldest delivery in memory was routed.
	WaitingSince time.Time `json:"waitingSince,omitzero"`
	// Attempts is the number of calls to the vendor in the last five minutes.
	Attempts int `json:"attempts,omitempty"`
	// Unsent is the number of deliveries that failed in the last five minutes because no request could be built.
	Unsent int `json:"unsent,omitempty"`
	// Refusals is the number of deliveries that are being retried because a shared account's vendor has refused them.
	Refusals int `json:"refusals,omitempty"`
	// StoppedBy is the shared account whose outage is the cause of State. It may be the integration itself.
	StoppedBy string `json:"stoppedBy,omitempty"`
	// Unreviewed is the number of deliveries that wait for their weddings' reviews after a restore. Queued includes them.
	Unreviewed uint64 `json:"unreviewed,omitempty"`
	// Shared is set for an account that other integrations share. Its Attempts and SuccessRate include theirs.
	Shared SharedHealth `json:"shared,omitzero"`

	// Only the API sets the remaining fields.
	Condition   Condition `json:"condition,omitempty"`
	DeadLetters uint64    `json:"deadLetters,omitempty"`
}

// SharedHealth sums up the integrations that share an account.
type SharedHealth struct {
	Addresses    int       `json:"addresses"` // the number of those integrations
	Pending      uint64    `json:"pending"`
	Scheduled    uint64    `json:"held"`
	WaitingSince time.Time `json:"waitingSince,omitzero"`
}

// WithShared returns a copy whose pending and scheduled deliveries include those of the integrations that share the account.
func (h *Health) WithShared() Health {
	all := *h
	all.Queued = h.InLine() + h.Shared.Pending
	all.Scheduled += h.Shared.Scheduled
	if at := h.Shared.WaitingSince; !at.IsZero() && (h.WaitingSince.IsZero() || at.Before(h.WaitingSince)) {
		all.WaitingSince = at
	}
	return all
}

// HealthChange records that an integration changed state.
type HealthChange struct {
	Integration string    `json:"integration"`
	Vendor      string    `json:"vendor"`
	Before      State     `json:"before"` // Healthy if the actor has just started
	State       State     `json:"state"`
	Reason      string    `json:"reason,omitempty"`  // why it is not healthy
	ByAdmin     bool      `json:"byAdmin,omitempty"` // State is Paused at an admin's request
	At          time.Time `json:"at"`
}

// AddScheduled adds count scheduled deliveries, the first of which is due at until.
func (h *Health) AddScheduled(count uint64, until time.Time) {
	if count == 0 {
		return
	}
	h.Scheduled += count
	if h.NextDue.IsZero() || until.Before(h.NextDue) {
		h.NextDue = until.UTC()
	}
}

// Probe is the result of a health check: a request to the vendor that has no side effects. A vendor is probed
// every minute while its integration has an actor. Requesting the health of an integration that has not been
// probed yet also starts a probe.
type Probe struct {
	At       time.Time `json:"at"`
	OK       bool      `json:"ok"`
	Reason   string    `json:"reason,omitempty"` // why the probe failed
	Duration Duration  `json:"duration"`
}

// InLine returns the number of pending deliveries, except scheduled ones. It also works for reports from earlier
// releases, which do not set Queued.
func (h *Health) InLine() uint64 { return max(h.Queued, h.Parked, uint64(max(h.Waiting, 0))) }
