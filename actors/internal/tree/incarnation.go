package tree

import (
	"context"
	"time"

	"github.com/asynkron/protoactor-go/actor"
)

// Incarnation is the part of an actor below the host that lasts from one start to the next restart. It runs the
// actor's workers and timers, whose results come back as callbacks.
type Incarnation struct {
	Runtime *Runtime
	Own     *Ownership
	Self    *actor.PID
	Parent  *actor.PID

	timer *time.Timer
	alarm time.Time // when timer fires; zero if it is not running
}

// NewIncarnation returns the Incarnation for a new or restarted actor of a shard.
func NewIncarnation(own *Ownership) *Incarnation { return &Incarnation{Runtime: own.runtime, Own: own} }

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
	return a.Own.Workers.Go(func(ctx context.Context) {
		if then := do(ctx); then != nil {
			a.Call(then)
		}
	})
}

// After runs a function in the actor after a delay. The caller may stop or reset the timer.
func (a *Incarnation) After(delay time.Duration, run func()) *time.Timer {
	return time.AfterFunc(delay, func() { a.Call(run) })
}

// SetAlarm runs ring in the actor at the given time, unless an earlier alarm is set.
func (a *Incarnation) SetAlarm(at, now time.Time, ring func()) {
	if !a.alarm.IsZero() && !at.Before(a.alarm) {
		return
	}
	a.StopAlarm()
	a.alarm = at
	a.timer = a.After(at.Sub(now), func() {
		if a.alarm.Equal(at) {
			a.alarm = time.Time{}
			ring()
		}
	})
}

// StopAlarm stops the timer of the alarm. Call it when the actor stops or restarts.
func (a *Incarnation) StopAlarm() {
	if a.timer != nil {
		a.timer.Stop()
	}
}
