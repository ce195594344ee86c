package tree

import (
	"time"

	"github.com/wedsync/wedsync/cluster/clock"
)

// Linger runs a function in the actor after a delay that has only a technical reason; see clock.Clock.Linger.
func (a *Incarnation) Linger(delay time.Duration, run func()) clock.Timer {
	return a.Runtime.Clock.Linger(delay, func() { a.Call(run) })
}

// Poll runs a periodic check in the actor after a delay; see clock.Clock.Poll.
func (a *Incarnation) Poll(delay time.Duration, run func()) clock.Timer {
	return a.Runtime.Clock.Poll(delay, func() { a.Call(run) })
}

// WakeAt sends the actor an empty callback at a time when something is due, unless an earlier one is planned.
func (a *Incarnation) WakeAt(at, now time.Time) {
	if a.due.bringForward(at) {
		a.due.timer = a.Runtime.Clock.At(at, now, a.ringer(&a.due, func() {}))
	}
}

// PollAt is like WakeAt, for a periodic check.
func (a *Incarnation) PollAt(at, now time.Time) {
	if a.periodic.bringForward(at) {
		a.periodic.timer = a.Runtime.Clock.Poll(at.Sub(now), a.ringer(&a.periodic, func() {}))
	}
}

// SetAlarm runs ring in the actor at the given real time, unless an earlier alarm is set. A manual clock does not know of it.
func (a *Incarnation) SetAlarm(at, now time.Time, ring func()) {
	if a.technical.bringForward(at) {
		a.technical.timer = time.AfterFunc(at.Sub(now), a.ringer(&a.technical, ring))
	}
}

// StopAlarm cancels SetAlarm, WakeAt and PollAt. Call it when the actor stops or restarts.
func (a *Incarnation) StopAlarm() {
	a.technical.stop()
	a.due.stop()
	a.periodic.stop()
}

// ringer returns the function for an alarm's timer. It runs ring in the actor, unless the alarm has been moved since.
func (a *Incarnation) ringer(al *alarm, ring func()) func() {
	at := al.at
	return func() {
		a.Call(func() {
			if al.at.Equal(at) {
				al.at = time.Time{}
				ring()
			}
		})
	}
}

// alarm is one timer for the earliest of several times.
type alarm struct {
	timer clock.Timer
	at    time.Time // when timer fires; zero if it is not running
}

// bringForward moves the alarm unless it rings by then anyway. If it returns true, the caller must start a new timer.
func (al *alarm) bringForward(at time.Time) bool {
	if !al.at.IsZero() && !at.Before(al.at) {
		return false
	}
	al.stop()
	al.at = at
	return true
}

func (al *alarm) stop() {
	if al.timer != nil {
		al.timer.Stop()
	}
}
