package host

import (
	"time"

	"github.com/wedsync/wedsync/actors/tree/shard"
)

// Messages from the node.
type (
	// Reconcile makes the host compare the shards that it owns with those that it should own.
	Reconcile struct{}

	// HandOver makes the host release all shards and claim no more. Calls in flight may finish until the deadline. The
	// reply is HandedOver.
	HandOver struct{ Deadline time.Time }

	// HandedOver reports that the host has no shards left.
	HandedOver struct{}
)

// Messages from the host's workers.
type (
	// claimed reports the end of a claim. Either handle or err is set.
	claimed struct {
		number int
		handle *shard.Handle
		err    error
	}

	// released reports that a shard's lease has been released.
	released struct{ number int }
	// stopped follows released, when the shard's last calls have finished.
	stopped struct{}
)
