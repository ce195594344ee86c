package event

import "time"

// HoldReason is why a pending delivery waits. The comments of the constants appear in docs/reference/holds.md.
type HoldReason string

// The reasons that concern the configuration.
const (
	HoldSuspended     HoldReason = "suspended"     // the integration has crashed repeatedly, until an admin reinstates it
	HoldDisabled      HoldReason = "disabled"      // the integration is disabled or deleted, so the delivery will be skipped
	HoldUnconfigured  HoldReason = "unconfigured"  // the node lacks the integration's configuration, until it receives it
	HoldPaused        HoldReason = "paused"        // an admin has paused the integration or its account
	HoldMisconfigured HoldReason = "misconfigured" // its settings or secrets are unusable, until an admin corrects them
)

// The reasons that concern outages.
const (
	HoldAccount     HoldReason = "account"      // the shared account is down, until a probe succeeds
	HoldRejected    HoldReason = "rejected"     // a refusal has paused the integration, until a probe succeeds
	HoldNetwork     HoldReason = "network"      // this node cannot reach a vendor that another node reaches
	HoldBreaker     HoldReason = "breaker"      // the circuit breaker is open, until a probe succeeds or an admin resets it
	HoldVendorLimit HoldReason = "vendor_limit" // the vendor's rate limit applies to all calls
)

// The reasons that concern the delivery itself.
const (
	HoldReview         HoldReason = "review"          // its wedding awaits a review after a restore
	HoldScheduled      HoldReason = "scheduled"       // it is not due yet, because of quiet hours, a digest or pacing
	HoldQuietHours     HoldReason = "quiet_hours"     // quiet hours began while it was pending
	HoldRecipientLimit HoldReason = "recipient_limit" // the vendor's rate limit applies to its recipient
	HoldRefused        HoldReason = "refused"         // the vendor has refused it, and it is retried
	HoldRetry          HoldReason = "retry"           // its last attempt has failed, and the next is not due yet
	HoldPace           HoldReason = "pace"            // calls for its recipient are spaced out
)

// The reasons that concern turns.
const (
	HoldAccountRate HoldReason = "account_rate" // the shared account's rate limit has no room (limits.perSecond)
	HoldHandover    HoldReason = "handover"     // the integration is moving to another node
	HoldProxy       HoldReason = "proxy"        // the proxy is down (delivery.proxy)
	HoldOrder       HoldReason = "order"        // an earlier delivery has not finished
)

// The reasons that concern queues.
const (
	HoldConcurrency HoldReason = "concurrency" // the integration or its host has as many calls as it may (limits.maxInFlight, delivery.callsPerHost)
	HoldOwnerSlots  HoldReason = "owner_slots" // the owner has used up its share of the call slots (owners.callPercent)
	HoldCallSlots   HoldReason = "call_slots"  // the node has no free call slot (delivery.maxConcurrentWebhooks)
	HoldRate        HoldReason = "rate"        // the integration's own rate limit has no room (limits.perSecond)
	HoldBusy        HoldReason = "busy"        // the node is overloaded
	HoldWedding     HoldReason = "wedding"     // its wedding has not responded yet
)

// HoldReasons returns every reason. If several apply, the first is shown.
func HoldReasons() []HoldReason {
	return []HoldReason{
		HoldSuspended, HoldDisabled, HoldUnconfigured, HoldPaused, HoldMisconfigured,
		HoldAccount, HoldRejected, HoldNetwork, HoldBreaker, HoldVendorLimit,
		HoldReview, HoldScheduled, HoldQuietHours, HoldRecipientLimit, HoldRefused, HoldRetry, HoldPace,
		HoldAccountRate, HoldHandover, HoldProxy, HoldOrder,
		HoldConcurrency, HoldOwnerSlots, HoldCallSlots, HoldRate, HoldBusy, HoldWedding,
	}
}

// Hold says why a pending delivery is not being sent.
type Hold struct {
	Reason HoldReason `json:"reason"`
	Of     string     `json:"of" enum:"address,integration,account,owner,wedding,node" doc:"Whose hold it is."`
	Detail string     `json:"detail" doc:"The reason in words."`
	Remedy string     `json:"remedy" doc:"What releases the delivery."`
	Since  time.Time  `json:"since,omitzero"`
	Until  time.Time  `json:"until,omitzero" doc:"When the hold ends or is tested again. It is omitted if no time ends it."`
}

// From returns a copy that begins no earlier than a delivery's wait. h may be nil.
func (h *Hold) From(waiting time.Time) *Hold {
	if h == nil {
		return nil
	}
	own := *h
	if own.Since.Before(waiting) {
		own.Since = waiting.UTC()
	}
	return &own
}
