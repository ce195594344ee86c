package simulation

import (
	"time"

	"github.com/wedsync/wedsync/actors/delivery/core"
	"github.com/wedsync/wedsync/actors/delivery/hold"
	"github.com/wedsync/wedsync/actors/event"
)

// holdsOf returns what the product's rule says about a task.
func (a *actor) holdsOf(t *core.Task, now time.Time) hold.List {
	s := hold.State{
		Delivery: a.inbox.Place(t), Throttled: a.inbox.Throttled(), AtMaxInFlight: a.calls >= a.concurrency,
		NoLease: !a.leaseholder.valid || a.leaseholder.closing, Standby: a.inbox.OnStandby(),
	}
	s.QuietUntil = a.quietUntil(t.Delivery, now)
	if a.paused > 0 {
		s.Pause = &event.Pause{By: "admin"}
	}
	return s.Holds(now)
}

// checkUnheld reports a task that is about to be sent although it has a hold.
func (a *actor) checkUnheld(t *core.Task, now time.Time) {
	if h := a.holdsOf(t, now).First(); h.Reason != "" {
		a.w.fail("%v sent %s despite its hold %s", a, t.Delivery.ID, h.Reason)
	}
}

// checkHolds runs after each dispatch. Every task in a lane must have a hold, and the actor must wake up when a head's last one ends.
func (a *actor) checkHolds(now time.Time) {
	for t := range a.inbox.Tasks() {
		if t.State() != core.Waiting {
			continue
		}
		holds := a.holdsOf(t, now)
		if holds.First().Reason == "" {
			a.w.fail("%v leaves %s waiting without a hold", a, t.Delivery.ID)
		}
		if holds.Has(hold.Queue) || holds.Applies(event.HoldOrder) {
			continue
		}
		if _, end := holds.MayStart(); !end.IsZero() && (!a.wake.set || a.wake.at.After(end)) {
			a.w.fail("%v does not wake up when the hold of %s ends at %s", a, t.Delivery.ID, describe(end))
		}
	}
}
