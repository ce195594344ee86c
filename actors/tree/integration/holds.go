package integration

import (
	"cmp"
	"slices"
	"time"

	"github.com/wedsync/wedsync/actors/delivery/core"
	"github.com/wedsync/wedsync/actors/delivery/hold"
	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/internal/times"
	"github.com/wedsync/wedsync/actors/monitoring/status"
	"github.com/wedsync/wedsync/actors/queue/quota"
)

// holdState returns what can hold back any of the integration's deliveries.
func (in *integration) holdState(now time.Time) hold.State {
	s := hold.State{
		Pause: in.paused, Misconfigured: in.connErr, AccountPaused: quota.AccountStopped(in.account),
		Breaker: in.breaker.State(), NextProbe: in.breaker.NextProbe(), Since: in.since, Throttled: in.inbox.Throttled(), LastError: in.lastError,
		NoLease: !in.Own.MayCall(), Standby: in.inbox.OnStandby(), Blockage: in.blockage.Blockage, AwaitsTurn: len(in.tickets) > 0,
		AwaitsSlot: in.queued, OwnerLimited: in.queued && in.cfg.Gate.OwnerLimited(in.id), HostLimited: in.queued && in.cfg.Gate.HostLimited(in.id),
		AtMaxInFlight: in.calling() >= in.limits.MaxInFlight,
		Asking:        in.askingWeddings, AskingFull: in.askingWeddings >= min(mostAskingWeddings, in.limits.MaxInFlight), InFlight: in.inFlight, Pending: in.inbox.Len() > 0,
	}
	if reason := in.child.Suspended.Load(); reason != nil {
		s.Suspended = *reason
	}
	switch {
	case in.entry == nil && in.cfg.Registry.Deleted(in.id):
		s.Disabled = event.ReasonDeleted
	case in.entry == nil:
		s.Unconfigured = true
	case in.entry.Integration.Disabled:
		s.Disabled = event.ReasonDisabled
	}
	if due := in.shared.Due(); !due.IsZero() {
		var h event.Health
		in.shared.Describe(&h)
		s.Account = hold.Outage{Due: due, Since: h.Since, State: h.State, Detail: h.Reason}
	}
	p := &in.permit
	s.Permit = hold.Permit{Account: cmp.Or(in.shared.ID, in.id), Asking: p.asking, Waits: p.task != nil, Slow: p.slow}
	if p.task != nil && !p.asking && !p.reservation.wanted {
		s.Permit.At = times.Later(p.reservation.at, now)
	}
	if at, ok := in.inbox.Wake(now); ok && !at.After(now) && p.task == nil {
		trial := in.limiter // a lane that is chosen too early would lose its turn
		s.RateAt = now.Add(trial.Take(now))
	}
	return s
}

// holds returns the integration's holds. It includes an address's hold if that affects the integration's health.
func (in *integration) holds() hold.List {
	now := in.cfg.Now()
	s := in.holdState(now)
	s.LimitedUntil = in.throttled.last()
	if refused := in.inbox.Refused(); len(refused) > 0 {
		s.Refusal = describeRefusal(refused[0])
	}
	return s.Holds(now)
}

// mayStart reports whether the next delivery may start. If it may later, the actor is woken then.
func (in *integration) mayStart(now time.Time) bool {
	at, ok := in.inbox.Wake(now)
	if in.permit.task != nil {
		at, ok = now, true
	}
	if !ok {
		return false
	}
	s := in.holdState(now)
	s.PausedUntil = at
	ok, lookAgain := s.Holds(now).MayStart()
	if !lookAgain.IsZero() {
		in.wakeAt(lookAgain)
	}
	return ok
}

// deliveryState returns what can hold back one task.
func (in *integration) deliveryState(t *core.Task, now time.Time) hold.Delivery {
	d := in.inbox.Place(t)
	d.QuietUntil, d.LimitedUntil = in.excuses.QuietUntil(t.Delivery, now), in.throttled[t.Delivery.Recipient]
	d.Behind, d.Unwritten = d.Behind || in.sendLockAhead(t) != nil, t.Unwritten
	if _, blocked := in.blockedRecipients(t.Delivery); blocked {
		d.Behind, d.BehindUntil, d.PausedUntil = true, now.Add(slotPause), time.Time{}
	}
	if t.Retry.Refusal.Times > 0 {
		d.Refusal = describeRefusal(t)
	}
	return d
}

// holdBack makes a task that has left its lane wait for its own hold, and reports whether it has one.
func (in *integration) holdBack(t *core.Task, now time.Time) bool {
	s := hold.State{Delivery: in.deliveryState(t, now)}
	switch h := s.Holds(now).First(); {
	case h.Reason == "":
		return false
	case h.Reason == event.HoldQuietHours: // its lane must notice them too, and let critical deliveries pass
		in.step(core.Postpone{Task: t})
	case h.Until.IsZero():
		lock := in.sendLockAhead(t)
		lock.behind = append(lock.behind, t)
	default:
		in.step(core.Postpone{Task: t, Until: h.Until})
	}
	return true
}

// pendingStatus says why the given deliveries are pending, and when they will next be attempted.
func (in *integration) pendingStatus(deliveries []string) status.Pending {
	now := in.cfg.Now()
	s := in.holdState(now)
	s.Behind = true // as any delivery that is only in the work queue
	parked := s.Holds(now)
	a := status.Pending{
		Reason: in.summary(in.holds()).Reason, Next: parked.NextAttempt(),
		Waiting:    in.pending() + uint64(max(in.inbox.Unrecorded(), 0)), // otherwise their records would seem to have expired
		Deliveries: map[string]time.Time{}, Holds: map[string]*event.Hold{},
	}
	if in.inbox.Unread() > 0 {
		a.Parked = parked.Shown()
	}
	for t := range in.inbox.Tasks() {
		d := t.Delivery
		if !slices.Contains(deliveries, d.ID) {
			continue
		}
		var holds hold.List
		if !in.hasStarted(t) {
			s.Delivery = in.deliveryState(t, now)
			s.NotBefore = d.NotBefore
			holds = s.Holds(now)
		}
		a.Deliveries[d.ID], a.Holds[d.ID] = holds.NextAttempt(), holds.Shown()
	}
	return a
}

// hasStarted reports whether a task's attempt is under way.
func (in *integration) hasStarted(t *core.Task) bool {
	cleared := slices.ContainsFunc(in.cleared, func(c call) bool { return c.task == t })
	behind := slices.ContainsFunc(in.sendLocks, func(lock *sendLock) bool { return slices.Contains(lock.behind, t) })
	waits := t.Asking || t == in.permit.task || cleared
	return t.State() >= core.Sending && !waits && !behind
}
