package event

import "strings"

// Exclusion is the reason why a finished delivery does not count toward the SLO. It is empty for a delivery that
// counts. See docs/slo.md.
type Exclusion string

// Reasons for excluding a delivery from the SLO.
const (
	ExcludedSkipped  Exclusion = "skipped"   // there was nothing to send
	ExcludedReplay   Exclusion = "replay"    // the original delivery was already counted
	ExcludedOptOut   Exclusion = "opted_out" // the recipient opted out
	ExcludedPaused   Exclusion = "paused"    // it expired, and an admin had paused the integration for part of that time
	ExcludedReminder Exclusion = "reminder"  // it repeats a change that was already counted
)

// Excluded returns why the record does not count toward the SLO, or "" if it counts. A record without a result
// never counts.
func (r *DeliveryRecord) Excluded() Exclusion {
	switch {
	case r.Replay > 0:
		return ExcludedReplay
	case r.Result == nil || r.Result.Outcome == Skipped:
		return ExcludedSkipped
	case r.IsReminder():
		return ExcludedReminder
	case r.Result.Outcome != Dead:
		return ""
	case r.Result.Reason == ReasonOptedOut, r.Result.Reason == ReasonUnsubscribed, r.Result.Reason == ReasonComplained:
		return ExcludedOptOut
	case r.Result.Reason == ReasonExpired && !r.PausedUntil.IsZero():
		return ExcludedPaused
	}
	return ""
}

// IsReminder reports whether the delivery reminds a person to answer.
func (r *DeliveryRecord) IsReminder() bool { return strings.HasPrefix(r.Channel, RemindersChannel) }
