package actors

import (
	"context"
	"time"

	"github.com/asynkron/protoactor-go/actor"
)

// incarnation is the part of a shard, channel or integration actor that lasts from one start to the next restart. It
// runs the actor's workers and timers, whose results come back as callbacks.
type incarnation struct {
	own  *ownership
	sys  *System
	self *actor.PID

	timer *time.Timer
	alarm time.Time // when timer fires; zero if it is not running
}

func newIncarnation(own *ownership) *incarnation { return &incarnation{own: own, sys: own.sys} }

// call runs a function in the actor. It may be called from any goroutine.
func (a *incarnation) call(run func()) { a.sys.root.Send(a.self, callback{a, run}) }

// handle runs a callback, and reports whether it was meant for this incarnation.
func (a *incarnation) handle(m callback) bool {
	if m.to != a {
		return false
	}
	m.run()
	return true
}

// work runs do in a worker. If do returns a function, the actor runs it. work returns false if the shard has stopped.
func (a *incarnation) work(do func(ctx context.Context) (then func())) bool {
	return a.own.workers.Go(func(ctx context.Context) {
		if then := do(ctx); then != nil {
			a.call(then)
		}
	})
}

// setAlarm runs ring in the actor at the given time, unless an earlier alarm is set.
func (a *incarnation) setAlarm(at, now time.Time, ring func()) {
	if !a.alarm.IsZero() && !at.Before(a.alarm) {
		return
	}
	a.stopAlarm()
	a.alarm = at
	a.timer = time.AfterFunc(at.Sub(now), func() {
		a.call(func() {
			if a.alarm.Equal(at) {
				a.alarm = time.Time{}
				ring()
			}
		})
	})
}

func (a *incarnation) stopAlarm() {
	if a.timer != nil {
		a.timer.Stop()
	}
}
