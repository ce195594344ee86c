package tree

import (
	"sync/atomic"

	"github.com/asynkron/protoactor-go/actor"
)

// Child is what an actor shares with its parent. It outlives the actor's restarts.
type Child struct {
	Spec      Spec
	ID        string                 // the channel's name, or the ID of the integration or wedding
	Seen      uint64                 // work messages received; only the actor uses it
	Suspended atomic.Pointer[string] // why the actor is suspended; the parent sets it, and the actor clears it
}

// Idle returns the message with which the actor reports that it may be stopped.
func (c *Child) Idle() Idle { return Idle{Child: c, Seen: c.Seen} }

// Factory is called once for each child of a shard. The producer that it returns is called again for each restart, so
// it can keep the state that must survive a panic.
type Factory func(own *Leasehold, child *Child) actor.Producer
