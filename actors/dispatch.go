package actors

import (
	"time"

	"github.com/wedsync/wedsync/actors/adapter"
	"github.com/wedsync/wedsync/actors/delivery"
	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/routing"
)

// pump starts deliveries: the first of each lane, as far as breaker, rate limits, the node's call slots and the lease
// allow.
func (in *integration) pump() {
	if !in.own.valid() {
		return
	}
	if reason, over := in.over(); over {
		in.leaveLine()
		in.returnPermit()
		in.skipAll(reason)
		return
	}
	in.expire()
	if _, why := in.resting(); why != "" && !in.asks() {
		in.leaveLine()
		in.returnPermit()
		return
	}
	for in.startNext(in.sys.cfg.Now()) {
	}
}

// leaveLine gives up the place in the queue for a call slot.
func (in *integration) leaveLine() {
	if in.queued {
		in.queued = false
		in.sys.gate.Leave(in.id)
	}
}

// startNext starts one attempt, or arranges to be woken when one may be started, and reports which.
func (in *integration) startNext(now time.Time) bool {
	if !in.startable(now) {
		in.leaveLine()
		return false
	}
	if in.queued = !in.acquireSlot(); in.queued {
		root, self := in.sys.root, in.self
		in.sys.gate.Wait(in.id, func() { root.Send(self, slotFree{}) })
		return false
	}
	t := in.permit.task
	hasPermit := t != nil
	if in.permit.task = nil; !hasPermit {
		_, item, _ := in.lanes.Next(now)
		t = *item
	}
	if in.setAside(t, now) {
		in.sys.gate.Release(in.id)
		return true
	}
	if !hasPermit {
		if wait := in.recipientWait(t, now); wait > 0 {
			in.sys.gate.Release(in.id)
			in.lanes.Pause(t.d.Lane(), now.Add(wait))
			return true
		}
		if wait := in.limiter.Take(now); wait > 0 {
			in.sys.gate.Release(in.id)
			in.lanes.Pause(t.d.Lane(), time.Time{})
			in.wakeAt(now.Add(wait))
			return false
		}
		if in.requestPermit(t) {
			in.sys.gate.Release(in.id)
			return false
		}
	}
	in.permit.turn = turn{}
	in.breaker.Allow(now)
	in.startAttempt(t, in.breaker.State() == delivery.HalfOpen)
	return true
}

// setAside skips a lane's head or pauses the lane if the delivery must not be sent now. It reports whether it did.
func (in *integration) setAside(t *task, now time.Time) bool {
	if in.sys.erased.Has(t.d) {
		in.settle(t, event.Skipped, event.ReasonErased, "")
		return true
	}
	if until := in.quietUntil(t.d, now); !until.IsZero() {
		in.holdQuiet(t.d.Lane(), t.d, until)
		return true
	}
	if _, all := in.blockedRecipients(t.d); all {
		in.lanes.Pause(t.d.Lane(), now.Add(slotPause))
		return true
	}
	return false
}

// startable reports whether a lane's head and the breaker are ready for an attempt now; if they will
// be by themselves, the actor is woken then.
func (in *integration) startable(now time.Time) bool {
	at, ok := in.lanes.Wake(now)
	if in.permit.task != nil {
		at, ok = in.permit.turn.at, true
	}
	if in.breaker.State() == delivery.Open && at.Before(in.breaker.NextProbe()) {
		at = in.breaker.NextProbe()
	}
	if at.Before(in.rest) {
		at = in.rest
	}
	switch {
	case in.permit.asking:
		return false
	case !ok, in.breaker.State() == delivery.HalfOpen: // the probe is out; its answer decides
		return false
	case at.After(now):
		in.wakeAt(at)
		return false
	}
	return true
}

// recipientWait is how long the task's recipient must be left alone, where the vendor limits that.
func (in *integration) recipientWait(t *task, now time.Time) time.Duration {
	if in.recipients == nil {
		return 0
	}
	recipient := recipientOf(in.conn, t.d, now)
	if recipient == "" {
		return 0 // the attempt itself will tell what is wrong
	}
	return in.recipients.Take(recipient, now)
}

func recipientOf(conn adapter.Connection, d *event.Delivery, now time.Time) string {
	var err error
	defer routing.Recovered(&err)
	call, err := conn.Call(d, now)
	if err != nil {
		return ""
	}
	return call.Recipient
}

// expire ends what has waited longer than the integration's park limit.
func (in *integration) expire() {
	now, limit := in.sys.cfg.Now(), time.Duration(in.limits.ParkLimit)
	if now.Before(in.nextExpiry) {
		return
	}
	in.nextExpiry = now.Add(min(max(limit/20, 100*time.Millisecond), time.Minute))
	for _, t := range in.lanes.Expire(func(t **task) bool { return in.waited((*t).d, now) > limit }) {
		t.out = true
		in.settle(t, event.Dead, event.ReasonExpired, "the delivery was pending for longer than the integration's limit of "+limit.String())
	}
}

// skipAll ends everything that waits, since the integration is no more.
func (in *integration) skipAll(reason string) {
	for _, t := range in.lanes.Expire(func(**task) bool { return true }) {
		t.out = true
		in.settle(t, event.Skipped, reason, "")
	}
}
