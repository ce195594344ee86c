package tree

import (
	"context"

	"github.com/asynkron/protoactor-go/actor"
)

// Incarnation is the part of an actor below the host that lasts from one start to the next restart. It runs the
// actor's workers and timers, whose results come back as callbacks.
type Incarnation struct {
	Runtime *Runtime
	Own     *Leasehold
	Self    *actor.PID
	Parent  *actor.PID

	technical, due, periodic alarm // see timers.go
}

// NewIncarnation returns the Incarnation for a new or restarted actor of a shard.
func NewIncarnation(own *Leasehold) *Incarnation { return &Incarnation{Runtime: own.runtime, Own: own} }

// Begin must be called when the actor receives actor.Started.
func (a *Incarnation) Begin(c actor.Context) {
	a.Self = c.Self()
	a.Parent = c.Parent()
}

// Call runs a function in the actor. It may be called from any goroutine.
func (a *Incarnation) Call(run func()) { a.Runtime.Send(a.Self, Callback{a, run}) }

// Run runs a callback, and reports whether it was meant for this incarnation.
func (a *Incarnation) Run(m Callback) bool {
	if m.to != a {
		return false
	}
	m.run()
	return true
}

// Work runs do in a worker. If do returns a function, the actor runs it. Work returns false if the shard has stopped.
func (a *Incarnation) Work(do func(ctx context.Context) (then func())) bool {
	return a.Own.Workers.Do(a.Own.worker, func(ctx context.Context) {
		if then := do(ctx); then != nil {
			a.Call(then)
		}
	})
}
