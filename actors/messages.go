package actors

import (
	"sync/atomic"
	"time"

	"github.com/wedsync/wedsync/cluster/journal"
)

// The actors also exchange the inputs and effects of package core, such as core.Offer and core.Reply.

// Messages between the log readers, the shard and its children.
type (
	eventsPulled struct{ events []*journal.RoutedEvent }
	queuedPulled struct{ entries []journal.Queued }

	// askIdle asks a child that has received no work for a while whether it can be stopped. If so, the child replies
	// with idle and the number of work messages it has seen. The shard uses that number to check that no work is
	// still in the child's mailbox.
	askIdle struct{}
	idle    struct {
		child *child
		seen  uint64
	}

	// resume reports that the lease is valid again, or that the handover has begun.
	resume struct{}
	// drain ends the handover of a shard. Each child replies with idle when the log has all that its successor
	// needs. The shard then sets done.
	drain struct{ done *atomic.Bool }

	// callback is a function that a worker or a timer asks its actor to run. The actor ignores it if it has restarted
	// since.
	callback struct {
		to  any // the incarnation of the actor
		run func()
	}
)

// Messages to the shard about its integrations.
type (
	// toIntegration forwards a message to an integration's actor, and starts the actor if necessary.
	toIntegration struct {
		id      string
		message any
	}
	// configChanged notifies an integration's actor, if it is running, that its configuration changed.
	configChanged struct{ id string }
	// survey asks the shard's integration actors for their health: those with the given IDs, or all if ids is nil.
	survey struct {
		to  *collector
		ids []string
	}
)

// reload makes an integration's actor read its configuration again.
type reload struct{}

// command is a request to an integration's actor, from any node. The reply is its event.Health, except for doPendingStatus.
type command struct {
	Integration string   `json:"integration"`
	Do          string   `json:"do"`
	Deliveries  []string `json:"deliveries,omitempty"` // delivery IDs, for doPendingStatus
}

// The values of command.Do.
const (
	doHealth        = "health"
	doResetBreaker  = "reset-breaker"
	doReinstate     = "reinstate"
	doQueueAhead    = "queue-ahead" // a client of the actors has added deliveries to the log
	doPendingStatus = "awaited"     // the reply is a status.Pending for the deliveries that are in memory
)

// Messages between the system, the host and the host's workers.
type (
	reconcile struct{}
	claimed   struct {
		shard int
		own   *ownership
		err   error
	}
	shardStopped struct{ shard int }
	handOver     struct{ deadline time.Time }
	handedOver   struct{}
)
