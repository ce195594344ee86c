package hold

import (
	"time"

	"github.com/wedsync/wedsync/actors/delivery"
	"github.com/wedsync/wedsync/actors/event"
)

// State is all that can hold a delivery back. In the zero value, nothing does.
type State struct {
	Delivery

	// The integration's configuration. A text says why it applies.
	Suspended     string
	Disabled      string // or deleted
	Unconfigured  bool
	Pause         *event.Pause
	Misconfigured error
	AccountPaused error // or disabled

	// The vendor.
	Breaker   delivery.BreakerState
	NextProbe time.Time // of an open breaker
	Throttled time.Time // the vendor accepts no calls before this time
	LastError string
	Since     time.Time // when the integration's health last changed
	Account   Outage

	// The limits.
	RateAt        time.Time // the integration's own rate limit allows no call before this time
	Permit        Permit
	AtMaxInFlight bool
	HostLimited   bool // its host has as many calls as it may
	AwaitsSlot    bool // the integration is in the queue for a call slot
	OwnerLimited  bool // its owner has used up a share of the slots

	// The node.
	NoLease    bool
	Standby    bool // the shard's previous leaseholder is finishing its calls
	Blockage   Blockage
	AwaitsTurn bool // requests to the log or to weddings wait for the node's window
	Asking     int  // calls that wait for their weddings
	AskingFull bool // no further call may ask

	InFlight int  // calls that have left their lanes, and have no result yet
	Pending  bool // there are deliveries in memory
}

// Delivery is the part of a State that concerns one delivery.
type Delivery struct {
	Unreviewed   bool      // its wedding awaits a review after a restore
	NotBefore    time.Time // it is scheduled for this time
	QuietUntil   time.Time
	LimitedUntil time.Time // its recipient's rate limit allows no call before this time
	Refusal      string    // the vendor's words, if it has refused the delivery without blaming the account or the address
	RetryAt      time.Time
	PausedUntil  time.Time // its lane continues at this time
	Unwritten    bool      // that is because its message could not be written
	Behind       bool      // an earlier delivery to its recipient has not finished
	BehindUntil  time.Time // that one is not attempted before this time
}

// Outage is the outage of a shared account. The zero value means that there is none.
type Outage struct {
	Due    time.Time // when the integration may send a probe
	Since  time.Time
	State  event.State
	Detail string
}

// Permit is an attempt's wait for the budget and the rate limit of a shared account.
type Permit struct {
	Account string
	Asking  bool      // it is being requested, perhaps together with a message from the wedding
	Waits   bool      // the account had no room
	At      time.Time // the reserved time, or zero if there is none yet
	Slow    bool      // the last wait has exceeded the latency objective
}

// Blockage is a period in which this node cannot connect to a vendor that another node reaches, or its proxy is down.
type Blockage struct {
	Cause error // nil if there is none
	Proxy bool  // the proxy is the cause
	Until time.Time
}

// probeAt returns when the one call that an outage allows may start, or the zero time while that call is in flight.
func (s *State) probeAt(due time.Time) time.Time {
	if s.InFlight > 0 {
		return time.Time{}
	}
	return due
}

// breakerAt returns when the circuit breaker allows a call, or the zero time while its probe is in flight.
func (s *State) breakerAt(now time.Time) time.Time {
	if s.Breaker == delivery.Closed {
		return now
	}
	return s.NextProbe
}
