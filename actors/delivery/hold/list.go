package hold

import (
	"cmp"
	"time"

	"github.com/wedsync/wedsync/actors/delivery"
	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/internal/times"
)

// Whose a hold is.
const (
	OfAddress     = "address"
	ofIntegration = "integration"
	ofAccount     = "account"
	ofOwner       = "owner"
	ofWedding     = "wedding"
	ofNode        = "node"
)

// Holds returns the holds that apply, in order. The first is the one that is shown, so causes precede their effects.
func (s *State) Holds(now time.Time) List {
	l := List{now: now}
	s.configuration(&l)
	s.outages(&l)
	s.delivery(&l)
	s.turns(&l)
	s.queues(&l)
	return l
}

func (s *State) configuration(l *List) {
	const halts = Halts | Stops | Recalls
	if s.Suspended != "" {
		l.add(event.HoldSuspended, ofIntegration, halts, Hold{State: event.Suspended, Detail: s.Suspended, Remedy: "an admin reinstates the integration"})
	}
	if s.Disabled != "" {
		l.add(event.HoldDisabled, ofIntegration, halts, Hold{State: event.DisabledState, Detail: s.Disabled, Remedy: "nothing; it will be skipped"})
	}
	if s.Unconfigured {
		const detail = "this node cannot find the integration's configuration, and has no record of its deletion"
		l.add(event.HoldUnconfigured, ofNode, halts, Hold{State: event.Paused, Detail: detail, Remedy: "the node receives the configuration"})
	}
	if p := s.Pause; p.Wanted() {
		l.add(event.HoldPaused, ofIntegration, halts, Hold{State: event.Paused, Detail: cmp.Or(p.Reason, "paused by an admin"), Remedy: "an admin resumes the integration", Since: p.At})
	}
	if err := s.Misconfigured; err != nil {
		l.add(event.HoldMisconfigured, ofIntegration, halts, Hold{State: event.Paused, Detail: err.Error(), Remedy: "an admin corrects the integration or its account"})
	} else if err := s.AccountPaused; err != nil {
		l.add(event.HoldPaused, ofAccount, halts, Hold{State: event.Paused, Detail: err.Error(), Remedy: "an admin resumes or enables the account"})
	}
}

func (s *State) outages(l *List) {
	if a := &s.Account; !a.Due.IsZero() {
		l.add(event.HoldAccount, ofAccount, Stops|Vendor, Hold{
			State: a.State, Detail: a.Detail, Remedy: "a probe through the account succeeds", Since: a.Since, Until: s.probeAt(a.Due),
		})
	}
	if p := s.Pause; p != nil && !p.Wanted() {
		l.add(event.HoldRejected, ofIntegration, Stops, Hold{
			State: event.Paused, Detail: p.Reason, Remedy: "an admin corrects the integration, or a probe succeeds", Since: p.At, Until: s.breakerAt(l.now),
		})
	}
	if b := &s.Blockage; b.Cause != nil && !b.Proxy && s.Pending {
		h := Hold{State: event.Degraded, Detail: b.Cause.Error(), Remedy: "this node reaches the vendor, or another takes over", Until: s.probeAt(b.Until)}
		if s.Breaker != delivery.Closed {
			h.State = event.Open
		}
		l.add(event.HoldNetwork, ofNode, 0, h)
	}
	if s.Breaker != delivery.Closed {
		l.add(event.HoldBreaker, ofIntegration, Stops|Vendor, Hold{
			State: event.Open, Detail: "the vendor failed: " + s.LastError, Remedy: "a probe succeeds, or an admin resets the breaker",
			Since: s.Since, Until: s.breakerAt(l.now),
		})
	}
	if until := s.Throttled; until.After(l.now) {
		l.add(event.HoldVendorLimit, ofIntegration, Vendor|Recalls, s.limited("the vendor accepts no calls", until))
	}
}

func (s *State) delivery(l *List) {
	if s.Unreviewed {
		l.add(event.HoldReview, ofWedding, 0, Hold{Detail: "its wedding awaits a review after a restore", Remedy: "a planner reviews the wedding"})
	}
	if until := s.NotBefore; until.After(l.now) {
		l.add(event.HoldScheduled, OfAddress, 0, Hold{Detail: "it is held for quiet hours, a digest or pacing", Remedy: "its time comes", Until: until})
	}
	if until := s.QuietUntil; until.After(l.now) {
		l.add(event.HoldQuietHours, OfAddress, 0, Hold{Detail: "the recipient has quiet hours", Remedy: "they end", Until: until})
	}
	if until := s.LimitedUntil; until.After(l.now) {
		l.add(event.HoldRecipientLimit, OfAddress, Vendor, s.limited("the vendor accepts no calls for a recipient", until))
	}
	if s.Refusal != "" {
		l.add(event.HoldRefused, OfAddress, 0, Hold{
			State: event.Degraded, Detail: "the vendor has refused a message, which is being retried: " + s.Refusal, Remedy: "a retry succeeds",
			Until: times.Later(s.RetryAt, l.now),
		})
	}
	if until := s.RetryAt; until.After(l.now) {
		l.add(event.HoldRetry, OfAddress, 0, Hold{Detail: "its last attempt has failed", Remedy: "its retry is due, or an admin resets the integration", Until: until})
	}
	if until := s.PausedUntil; until.After(l.now) && s.Unwritten {
		l.add(event.HoldWedding, ofWedding, 0, Hold{Detail: "its wedding cannot be read", Remedy: "the wedding responds", Until: until})
	} else if until.After(l.now) {
		l.add(event.HoldPace, OfAddress, 0, Hold{Detail: "calls for its recipient are spaced out", Remedy: "its turn comes", Until: until})
	}
}

func (s *State) turns(l *List) {
	if p := &s.Permit; p.Waits || p.Slow && s.Pending {
		h := Hold{
			Detail: "deliveries are waiting for the rate limit of the shared account " + p.Account,
			Remedy: "its turn comes, or an admin raises the account's limits.perSecond", Until: p.At,
		}
		if !p.Waits { // the health stays the same between two long waits
			h.Until = l.now
		}
		if p.Slow && s.Pending {
			h.State = event.Degraded
		}
		l.add(event.HoldAccountRate, ofAccount, 0, h)
	}
	if s.Standby {
		const detail = "not known yet: deliveries wait for a slow call that the shard's previous owner is finishing"
		l.add(event.HoldHandover, ofNode, 0, Hold{State: event.Unknown, Detail: detail, Remedy: "that call finishes"})
	} else if s.NoLease {
		l.add(event.HoldHandover, ofNode, Recalls, Hold{Detail: "the integration is moving to another node", Remedy: "that node takes over"})
	}
	if b := &s.Blockage; b.Proxy && s.Pending {
		l.add(event.HoldProxy, ofNode, 0, Hold{
			State: event.Healthy, Detail: "deliveries are waiting, because " + b.Cause.Error(),
			Remedy: "an operator repairs the proxy, or corrects delivery.proxy", Until: s.probeAt(b.Until),
		})
	}
	if s.Behind {
		h := Hold{Detail: "an earlier delivery has not finished", Remedy: "that delivery finishes"}
		if s.BehindUntil.After(l.now) {
			h.Until = s.BehindUntil
		}
		l.add(event.HoldOrder, OfAddress, 0, h)
	}
}

func (s *State) queues(l *List) {
	const moreSlots = "raise delivery.maxConcurrentWebhooks"
	if s.AtMaxInFlight {
		l.add(event.HoldConcurrency, ofIntegration, Limit|Queue, Hold{
			Detail: "limited by its number of concurrent calls", Remedy: "raise its limits.maxInFlight if the vendor allows more",
		})
	} else if s.HostLimited {
		l.add(event.HoldConcurrency, ofIntegration, Limit|Queue, Hold{
			Detail: "limited by the number of concurrent calls to its host", Remedy: "raise delivery.callsPerHost if the host allows more",
		})
	}
	if s.AwaitsSlot && s.OwnerLimited {
		l.add(event.HoldOwnerSlots, ofOwner, Limit|Queue, Hold{Detail: "limited by its share of the call slots", Remedy: moreSlots + " or owners.callPercent"})
	} else if s.AwaitsSlot {
		l.add(event.HoldCallSlots, ofNode, Limit|Queue, Hold{Detail: "limited by its share of the call slots", Remedy: moreSlots})
	}
	if until := s.RateAt; until.After(l.now) {
		l.add(event.HoldRate, ofIntegration, Limit, Hold{Detail: "limited by its rate limit", Remedy: "raise its limits.perSecond if the vendor allows more", Until: until})
	}
	if s.AwaitsTurn {
		l.add(event.HoldBusy, ofNode, Queue, Hold{Detail: "the node is behind", Remedy: "it catches up"})
	}
	if s.Asking > 0 {
		traits := Queue
		if s.AskingFull {
			traits = 0
		}
		l.add(event.HoldWedding, ofWedding, traits, Hold{Detail: "weddings are being asked for their current facts", Remedy: "they respond"})
	}
	if p := &s.Permit; p.Asking { // last, because the request may be waiting for the node or for a wedding
		l.add(event.HoldAccountRate, ofAccount, 0, Hold{Detail: "the limits of the account " + p.Account + " are being checked", Remedy: "the log responds"})
	}
}

// limited returns the hold of a vendor's rate limit.
func (s *State) limited(what string, until time.Time) Hold {
	detail := what + " until " + until.UTC().Format(time.RFC3339) + ": " + s.LastError
	return Hold{State: event.Degraded, Detail: detail, Remedy: "the vendor's limit ends", Until: until}
}
