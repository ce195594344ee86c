package integration

import (
	"slices"
	"time"

	"github.com/wedsync/wedsync/actors/adapter/contract"
	"github.com/wedsync/wedsync/actors/delivery"
	"github.com/wedsync/wedsync/actors/delivery/core"
	"github.com/wedsync/wedsync/actors/delivery/hold"
	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/event/priority"
	"github.com/wedsync/wedsync/actors/pipeline/exchange"
	"github.com/wedsync/wedsync/actors/routing"
)

// dispatch starts an attempt for the head of each lane, as far as the holds and the node's call slots allow.
func (in *integration) dispatch(holds hold.List) {
	in.recallCleared(holds)
	if !in.Own.MayCall() {
		in.leaveLine()
		in.leaveRateLine()
		return
	}
	reason, ended := holds.Ended()
	if !ended {
		in.skipErased()
		in.expire()
	}
	if holds.Has(hold.Halts) {
		in.leaveLine()
		in.returnPermit()
		if ended {
			in.skipAll(reason)
		}
		return
	}
	in.makeWay()
	in.doubtPause()
	in.followRateLine(in.cfg.Now())
	for in.startNext(in.cfg.Now()) {
	}
}

// leaveLine gives up the place in the queue for a call slot.
func (in *integration) leaveLine() {
	if in.queued {
		in.queued = false
		in.cfg.Gate.Leave(in.id)
	}
}

// startNext tries to start one attempt, and reports whether it is worth trying another. If it is not, the actor is
// woken when that changes.
func (in *integration) startNext(now time.Time) bool {
	class, fromLanes := in.nextClass(now)
	if len(in.cleared) == 0 && !fromLanes {
		in.leaveLine()
		return false
	}
	in.queued = !in.acquireSlot(class)
	if in.queued {
		in.cfg.Gate.Wait(in.id, func() { in.Call(func() {}) })
		return false
	}
	turn, _ := in.turns.Next(func(c priority.Class) bool { return c == class || in.firstCleared(c) >= 0 })
	if i := in.firstCleared(turn); i >= 0 {
		in.startCleared(in.cleared[i])
		in.cleared = slices.Delete(in.cleared, i, i+1)
		return true
	}
	permitted := in.permit.task != nil
	t, more := in.nextTask(now)
	if t == nil {
		in.cfg.Gate.Release(in.id)
		return more || len(in.cleared) > 0
	}
	in.breaker.Allow(now)
	switch c := in.newCall(t); {
	case unwritten(t):
		in.cfg.Gate.Release(in.id)
		in.write(c, permitted)
	case c.mustAskWedding():
		in.askUnlessGranted(c)
	default:
		in.startAttempt(c)
	}
	in.permit.reservation = reservation{}
	return true
}

// nextClass returns the highest class that is waiting for a call slot, and whether a task of that class must be taken from the
// lanes. Within a class, the cleared calls go first.
func (in *integration) nextClass(now time.Time) (class priority.Class, fromLanes bool) {
	ready := in.readyClass(now)
	class = priority.Bulk
	for _, c := range in.cleared {
		class = max(class, in.inbox.LaneClass(c.task))
	}
	passesCleared := len(in.cleared) == 0 || ready > class && len(in.cleared) < 2*mostAskingWeddings
	if passesCleared && in.mayStart(now) {
		return ready, true
	}
	return class, false
}

// readyClass returns the highest class of the lanes that are ready or have the permit.
func (in *integration) readyClass(now time.Time) priority.Class {
	if t := in.permit.task; t != nil {
		return max(in.inbox.ReadyClass(now), in.inbox.LaneClass(t))
	}
	return in.inbox.ReadyClass(now)
}

// firstCleared returns the index of the first cleared call of a class, or -1.
func (in *integration) firstCleared(class priority.Class) int {
	return slices.IndexFunc(in.cleared, func(c call) bool { return in.inbox.LaneClass(c.task) == class })
}

// nextTask returns a task that may be sent now. If it returns nil, more reports whether another lane may have one.
func (in *integration) nextTask(now time.Time) (t *core.Task, more bool) {
	t = in.permit.task
	in.permit.task = nil
	in.leaveRateLine()
	permitted := t != nil
	if !permitted {
		t = in.inbox.Next(now)
	}
	if t == nil || in.finishUnsent(t) {
		return nil, true
	}
	if in.recheck(t) || in.holdBack(t, now) || in.awaitRelease(t) {
		return nil, true
	}
	if permitted {
		in.limiter.Take(now) // no other call has started while the task waited for its permit
		return t, true
	}
	wait := in.paceWait(t, now)
	if wait == 0 {
		wait = in.recipientWait(t.Delivery, now)
	}
	if wait > 0 {
		in.step(core.Postpone{Task: t, Until: now.Add(wait)})
		return nil, true
	}
	if !unwritten(t) && in.requestPermit(t) {
		return nil, false
	}
	in.limiter.Take(now) // mayStart has checked it
	return t, true
}

// finishUnsent finishes a task that needs no attempt, and reports whether it did.
func (in *integration) finishUnsent(t *core.Task) bool {
	switch {
	case in.cfg.Erased(t.Delivery):
		in.giveUp(t, event.Skipped, event.ReasonErased, "")
	case t.Carrier != nil:
		in.finishCovered(t)
	case in.expired(t):
		in.deadLetterExpired(t)
	default:
		return false
	}
	return true
}

// recipientWait returns how long a delivery must wait for the vendor's rate limit per recipient. That applies only once it has a body.
func (in *integration) recipientWait(d *event.Delivery, now time.Time) time.Duration {
	if in.recipients == nil || d.Unencoded {
		return 0
	}
	recipient := recipientOf(in.conn, d, now)
	if recipient == "" {
		return 0 // the attempt reports the error
	}
	return in.recipients.Take(recipient, now)
}

func recipientOf(conn contract.Connection, d *event.Delivery, now time.Time) string {
	var err error
	defer routing.Recovered(&err)
	call, err := conn.Call(d, now)
	if err != nil {
		return ""
	}
	return call.Recipient
}

// skipErased skips the deliveries in memory that a new erasure covers. Otherwise they would count as pending until the vendor
// recovers. One that cannot leave its lane now is skipped when its turn comes.
func (in *integration) skipErased() {
	version := in.cfg.ErasureVersion()
	if version == in.erasureVersion {
		return
	}
	in.erasureVersion = version
	for _, t := range slices.Collect(in.inbox.Tasks()) {
		if in.cfg.Erased(t.Delivery) && in.inbox.Abandon(t) {
			in.giveUp(t, event.Skipped, event.ReasonErased, "")
		}
	}
}

// expire dead-letters the deliveries that have been pending for longer than the integration's park limit.
func (in *integration) expire() {
	now, limit := in.cfg.Now(), time.Duration(in.limits.ParkLimit)
	if now.Before(in.nextExpiry) {
		return
	}
	in.nextExpiry = now.Add(min(max(limit/20, 100*time.Millisecond), time.Minute))
	for _, t := range in.inbox.Expire(in.expired) {
		in.deadLetterExpired(t)
	}
}

func (in *integration) expired(t *core.Task) bool {
	return in.excuses.Waited(t.Delivery, in.cfg.Now()) > time.Duration(in.limits.ParkLimit)
}

func (in *integration) deadLetterExpired(t *core.Task) {
	limit := time.Duration(in.limits.ParkLimit).String()
	in.giveUp(t, event.Dead, event.ReasonExpired, "the delivery was pending for longer than the integration's limit of "+limit)
}

// skipAll skips the pending deliveries of a deleted or disabled integration.
func (in *integration) skipAll(reason string) {
	for _, t := range in.inbox.Expire(func(*core.Task) bool { return true }) {
		in.giveUp(t, event.Skipped, reason, "")
	}
}

// acquireSlot tries to take a call slot for the integration. If it fails, the integration is in the gate's queue.
func (in *integration) acquireSlot(class priority.Class) bool {
	c := in.slotRequest(class)
	c.Heavy = in.inbox.RankIn(class).Heavy() || in.bottleneck.hogsSlots
	if len(in.cleared) == 0 { // the calls that are asking their weddings come first
		c.Limit -= in.askingWeddings
	}
	if in.cfg.Gate.TryAcquire(c) {
		return true
	}
	if !in.queued && in.cfg.Gate.OwnerLimited(in.id) {
		in.cfg.Metrics.Owners.WithLabelValues(exchange.CallSetting).Inc()
	}
	return false
}

func (in *integration) slotRequest(class priority.Class) delivery.Call {
	return delivery.Call{ID: in.id, Owner: in.tenant, Host: in.host, Account: in.mailbox, Limit: in.limits.MaxInFlight, Class: class}
}
