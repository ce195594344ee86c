package event

import (
	"strings"
	"time"
)

// News marks an update or a reminder as the first message that brings something to its recipient. Such a message counts
// toward the SLO, as the delivery of a routed event does. It is immutable.
type News struct {
	Since  time.Time `json:"since"`            // when the oldest of its changes was accepted
	Causes []Cause   `json:"causes,omitempty"` // empty if no event has caused it, as for a new participant
}

// Cause identifies an event that has changed a wedding.
type Cause struct {
	ID   string `json:"id"`
	Type string `json:"type"`
}

// Exclusion is the reason why a finished delivery does not count toward the SLO. It is empty for a delivery that
// counts. See docs/measure/slo.md.
type Exclusion string

// Reasons for excluding a delivery from the SLO.
const (
	ExcludedSkipped  Exclusion = "skipped"   // there was nothing to send
	ExcludedReplay   Exclusion = "replay"    // it does not count itself, but changes the outcome of the original delivery
	ExcludedOptOut   Exclusion = "opted_out" // the recipient opted out
	ExcludedPaused   Exclusion = "paused"    // it expired, and an admin had paused the integration for part of that time
	ExcludedReminder Exclusion = "reminder"  // it repeats a change that was already counted
	ExcludedLoadTest Exclusion = "load_test" // its integration or its wedding belongs to a load test
)

// Excluded returns why the record does not count toward the SLO, or "" if it counts. A record without a result
// never counts.
func (r *DeliveryRecord) Excluded() Exclusion {
	switch {
	case r.Replay > 0:
		return ExcludedReplay
	case LoadRun(r.Integration) != "", LoadRun(r.WeddingID) != "": // an unreachable participant has no integration
		return ExcludedLoadTest
	case r.Result == nil || r.Result.Outcome == Skipped:
		return ExcludedSkipped
	case r.IsReminder():
		return ExcludedReminder
	case r.Result.Outcome != Dead:
		return ""
	case IsOptOut(r.Result.Reason):
		return ExcludedOptOut
	case r.Result.Reason == ReasonExpired && !r.PausedUntil.IsZero():
		return ExcludedPaused
	}
	return ""
}

// IsReminder reports whether the delivery is a reminder or an update that only repeats an earlier message.
func (r *DeliveryRecord) IsReminder() bool {
	return r.News == nil && strings.HasPrefix(r.Channel, RemindersChannel)
}

// IsOptOut reports whether a reason means that the recipient wants no more messages.
func IsOptOut(reason string) bool {
	return reason == ReasonOptedOut || reason == ReasonUnsubscribed || reason == ReasonComplained
}

// RevokesSuccess reports whether the record is the first late failure of a delivery that was counted as delivered.
// Counters that cannot look up the delivery's earlier results use it.
func (r *DeliveryRecord) RevokesSuccess() bool {
	if r.LateFailure != 1 || r.Replay != 1 {
		return false
	}
	original := *r
	original.Replay = 0
	return original.Excluded() == ""
}
