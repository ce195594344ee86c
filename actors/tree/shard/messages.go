package shard

import (
	"sync/atomic"

	"github.com/wedsync/wedsync/cluster/journal/shards"
)

// ConfigChanged makes an integration's actor, if it is running, read its configuration again.
type ConfigChanged struct{ Integration string }

// Messages from the shard's Handle.
type (
	// EventsPulled carries the next events from the log.
	EventsPulled struct {
		Events []*shards.RoutedEvent
		Early  bool // they were read before their turn
	}

	// queuedPulled reports new entries in the work queue.
	queuedPulled struct{ entries []shards.Queued }

	// drain ends the handover. When Offers is empty, and all children have stopped or are only finishing their calls, the
	// actor sets calling to the list of the latter.
	drain struct {
		calling  *atomic.Pointer[[]*child]
		mayLeave bool // otherwise all children must stop
	}
)
