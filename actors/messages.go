package actors

import (
	"time"

	"github.com/wedsync/wedsync/actors/adapter"
	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/internal/status"
	"github.com/wedsync/wedsync/actors/registry"
	"github.com/wedsync/wedsync/cluster/journal"
)

// Messages between the log readers, the shard and its children.
type (
	eventsPulled struct{ events []*journal.RoutedEvent }
	worksPulled  struct{ works []*journal.Work }

	// askIdle asks a child that has received no work for a while whether it can be stopped. If so, the child replies
	// with idle and the number of work messages it has seen. The shard uses that number to check that no work is
	// still in the child's mailbox.
	askIdle struct{}
	idle    struct {
		child *child
		seen  uint64
	}
	tick struct{}

	// resume reports that the lease is valid again, so that work can continue.
	resume struct{}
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
	// parkedFound lists the integrations that have parked deliveries.
	parkedFound struct {
		ids []string
		err error
	}
	// survey asks every integration actor of the shard for its health.
	survey struct{ to *collector }
)

// Messages to an integration's actor.
type (
	getHealth    struct{}
	resetBreaker struct{}
	reinstate    struct{}
	wake         struct{ generation uint64 }
	slotFree     struct{}
	reload       struct{}
	lookAgain    struct{} // check for parked deliveries again
	// queueAhead reports that something other than a channel's actor added deliveries to the work queue.
	queueAhead struct{}

	// getPendingStatus asks when deliveries will next be attempted. The reply, pendingStatus, covers those in memory.
	getPendingStatus struct{ Deliveries []string }
	pendingStatus    = status.Pending
)

// Reports from an actor's workers. Each names the incarnation that started the worker, so that a restarted actor
// can ignore it.
type (
	routed struct {
		incarnation uint64
		plan        *plan
		err         error
	}
	withheld struct { // the call was not made because the lease was no longer valid
		incarnation uint64
		task        *task
		probe       bool
	}
	permitted struct {
		incarnation uint64
		task        *task
		turn        turn
		refusal     *event.OwnerLimitError // set if the owner's budget is spent
	}
	attempted struct {
		incarnation uint64
		task        *task
		attempt     event.Attempt
		verdict     adapter.Verdict
		heard       bool // the result says something about the vendor's health
		more        bool // follow-up deliveries were added to the work queue
	}
	announced struct{ incarnation uint64 } // a state change was published
	settled   struct {
		incarnation uint64
		task        *task
	}
	probed struct {
		incarnation uint64
		entry       *registry.Entry // the configuration that the probe used
		outcome     event.Probe
	}
	ahead struct {
		incarnation uint64
		position    uint64 // position of the newest delivery in the work queue
	}
	comingBack struct {
		incarnation uint64
		next        uint64 // position of the next delivery in the work queue; 0 if there is none
	}
	parked struct {
		incarnation uint64
		count       int   // how many of the oldest deliveries were parked
		err         error // why the rest were not
	}
	unparked struct {
		incarnation uint64
		count       uint64        // first read only: number of parked deliveries
		newest      uint64        // first read only: position of the newest delivery in the work queue
		before      *event.Health // first read only: the integration's last stored health, or nil
		items       []journal.Parked
		limit       int // if len(items) equals limit, there may be more
		err         error
	}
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
