package integration

import (
	"context"
	"time"

	"github.com/wedsync/wedsync/actors/delivery/hold"
	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/analytics/model"
)

// An integration is degraded if its success rate is below degradedBelow. With fewer than degradedAfter attempts,
// the last attempt must also have failed. Once it is healthy again, only a new failure degrades it.
const (
	degradedBelow = 0.95
	degradedAfter = 10
)

// health returns the integration's health.
func (in *integration) health() event.Health {
	now, holds := in.cfg.Now(), in.holds()
	h := in.summary(holds)
	h.Integration, h.Vendor, h.LastProbe = in.id, in.entryVendor(), in.probes.last
	h.SuccessRate, h.Attempts = in.rate.Rate(now)
	h.Waiting, h.Parked, h.InFlight = in.inbox.Len()-in.calling(), in.inbox.Unread(), in.calling()
	for t := range in.inbox.Tasks() {
		if t.Parked() {
			h.Parked++
		}
		if routed := t.Delivery.RoutedAt.UTC(); h.WaitingSince.IsZero() || routed.Before(h.WaitingSince) {
			h.WaitingSince = routed
		}
	}
	h.Queued = in.pending()
	if _, ended := holds.Ended(); !ended { // otherwise they will be skipped
		h.Late = in.countLate(now)
	}
	h.Behind = h.Late > 0 && in.delayedByWedsync(holds, now)
	lateOnItsOwn := h.State == event.Healthy && h.Late > 0 && !h.Behind && in.mailbox == "" // mail waits for its account's limits
	if first := holds.First(); lateOnItsOwn && first.Has(hold.Limit) && !in.vendorAtFault(holds, now) {
		h.Reason = first.Detail + ", so " + first.Remedy
	}
	h.Refusals = len(in.inbox.Refused())
	h.AddScheduled(in.countQuiet(now))
	return h
}

// summary returns the health without its counts, which are expensive.
func (in *integration) summary(holds hold.List) event.Health {
	h := event.Health{LastError: in.lastError, LastErrorAt: in.lastErrorAt, Since: in.since.UTC(), NextProbe: in.breaker.NextProbe().UTC()}
	symptoms := hold.Symptoms{LogFull: in.cfg.Healths.LogFull(in.id)}
	if in.failing() {
		symptoms.Failing = "last error: " + in.lastError
	} else if p := in.probes.last; p != nil && !p.OK {
		symptoms.Failing = "the last health probe failed: " + p.Reason
	}
	h.State, h.Reason = holds.Health(symptoms)
	now := in.cfg.Now()
	_, tries := in.rate.Rate(now)
	healthyButUntried := h.State == event.Healthy && tries == 0
	if healthyButUntried && in.hasLate(now) && !in.delayedByWedsync(holds, now) {
		h.State, h.Reason = event.Unknown, "not known yet: deliveries are late and no call to the vendor has finished"
	}
	if !holds.Has(hold.Halts) {
		in.shared.Describe(&h)
	}
	return h
}

// pending returns the number of pending deliveries, except those in flight and those that are scheduled.
func (in *integration) pending() uint64 {
	return in.inbox.Unread() + uint64(max(in.inbox.Len()-in.inFlight, 0))
}

// countLate counts the pending deliveries that have already missed the latency objective. Parked deliveries are queued
// behind those in memory, so they all count as late as soon as one in memory is late.
func (in *integration) countLate(now time.Time) (n uint64) {
	for t := range in.inbox.Tasks() {
		if from, counts := in.countsFrom(t.Delivery); counts && now.Sub(from) > model.LatencyLimit {
			n++
		}
	}
	if n > 0 {
		n += in.inbox.Unread()
	}
	return n
}

// countQuiet returns the number of deliveries in memory that are in quiet hours, and when the first of them is due.
func (in *integration) countQuiet(now time.Time) (n uint64, until time.Time) {
	for t := range in.inbox.Tasks() {
		if end := in.excuses.QuietUntil(t.Delivery, now); !end.IsZero() && t.Delivery.NotBefore.Before(now) { // others count as scheduled
			n++
			if until.IsZero() || end.Before(until) {
				until = end
			}
		}
	}
	return n, until
}

// hasLate reports whether countLate is positive, or was a second ago. It is cheap enough to call after every message.
func (in *integration) hasLate(now time.Time) bool {
	oldest := in.oldestDue(now)
	return !oldest.IsZero() && now.Sub(oldest) > model.LatencyLimit
}

// countsFrom returns when a delivery's latency began to count, and whether the latency objective applies to it.
func (in *integration) countsFrom(d *event.Delivery) (from time.Time, counts bool) {
	r := in.excuses.Record(d, in.cfg.Now())
	return r.CountsFrom(), r.Replay == 0 && !r.IsReminder()
}

// failing reports whether too many recent attempts failed. If there were no recent attempts, it reports whether the
// last attempt failed and deliveries are still pending.
func (in *integration) failing() bool {
	rate, n := in.rate.Rate(in.cfg.Now())
	if n == 0 {
		return in.breaker.Failures() > 0 && in.inbox.Len() > 0
	}
	return rate < degradedBelow && (n >= degradedAfter && !in.recovered || in.breaker.Failures() > 0)
}

// announce records a change of state, and publishes it on integration:health:{id}.
func (in *integration) announce(holds hold.List) {
	if !in.inbox.Ready() || in.announcing { // the previous state is not loaded yet, or an announcement is in progress
		return
	}
	current := in.summary(holds)
	state := current.State
	if state == in.state || state == event.Unknown {
		return
	}
	if current.StoppedBy != "" && current.StoppedBy != in.id { // the account announces its outage
		return
	}
	before := in.state
	in.state = state
	in.recovered = in.recovered || state == event.Healthy
	in.since = in.cfg.Now()
	h := in.health()
	if h.State == event.Healthy {
		h.Reason = "" // a limit is not the reason for a recovery
	}
	byAdmin := state == event.Paused && in.paused.Wanted()
	in.announcing = in.Work(func(ctx context.Context) func() {
		in.cfg.Healths.Announce(ctx, h, before, byAdmin)
		return func() { in.announcing = false }
	})
}

// restoreHealth restores the health that the integration's previous actor stored. If the vendor was down, it stays down
// until a probe succeeds. That probe is due immediately.
func (in *integration) restoreHealth(last *event.Health) {
	if last == nil {
		return
	}
	now := in.cfg.Now()
	switch {
	case last.StoppedBy != "": // the account's breaker is stored separately
	case last.State == event.Open:
		in.breaker.Ask(now)
		in.rate.Add(now, false)
	case last.State == event.Degraded:
		if !last.LastErrorAt.IsZero() {
			if in.breaker.Failure(last.LastErrorAt, false) {
				in.breaker.Reset() // the breaker was closed, and there may be no pending delivery to close it again
			}
			in.rate.Add(last.LastErrorAt, false) // keeps the integration degraded for a few minutes
		}
		if p := last.LastProbe; p != nil && !p.OK {
			in.probes.last = p
		}
	}
	in.lastError, in.lastErrorAt = last.LastError, last.LastErrorAt
	in.state = last.State // so that announce reports a change from this state
	if in.summary(in.holds()).State == last.State {
		in.since = last.Since
	}
}

// replyHealth calls answer with the integration's health, as soon as the previous actor's state has been restored.
func (in *integration) replyHealth(answer func(event.Health)) {
	in.onceReady(func() { answer(in.health()) })
}
