package actors

import (
	"cmp"
	"context"
	"encoding/json"
	"slices"
	"time"

	"github.com/google/uuid"

	"github.com/wedsync/wedsync/actors/delivery"
	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/internal/deps"
	"github.com/wedsync/wedsync/actors/internal/quota"
	"github.com/wedsync/wedsync/actors/internal/status"
	"github.com/wedsync/wedsync/actors/registry"
	"github.com/wedsync/wedsync/analytics"
	"github.com/wedsync/wedsync/cluster/journal"
)

// An integration is degraded if its success rate is below degradedBelow. With fewer than degradedAfter attempts,
// the last attempt must also have failed.
const (
	degradedBelow = 0.95
	degradedAfter = 10
)

func (in *integration) health() event.Health {
	now := in.sys.cfg.Now()
	rate, attempts := in.rate.Rate(now)
	state, why := in.stateNow()
	h := event.Health{
		Integration: in.id, Vendor: in.entryVendor(), State: state, Reason: why,
		LastError: in.lastError, LastErrorAt: in.lastErrorAt, SuccessRate: rate, Attempts: attempts,
		Waiting: in.inbox.Len() - in.calling(), Parked: in.inbox.Unread(), InFlight: in.calling(),
		LastProbe: in.lastProbe, Since: in.since.UTC(),
	}
	for t := range in.inbox.Tasks() {
		if t.Parked() {
			h.Parked++
		}
		if routed := t.Delivery.RoutedAt.UTC(); h.WaitingSince.IsZero() || routed.Before(h.WaitingSince) {
			h.WaitingSince = routed
		}
	}
	h.Queued = in.pending()
	h.Late = in.countLate(now)
	h.AddHeld(in.countQuiet(now))
	if in.breaker.State() == delivery.Open {
		h.NextProbe = in.breaker.NextProbe().UTC()
	}
	return h
}

// pending returns the number of pending deliveries, except those in flight and those that are held.
func (in *integration) pending() uint64 {
	return in.inbox.Unread() + uint64(max(in.inbox.Len()-in.inFlight, 0))
}

// countLate counts the pending deliveries that have already missed the latency objective. Parked deliveries are queued
// behind those in memory, so they all count as late as soon as one in memory is late.
func (in *integration) countLate(now time.Time) (n uint64) {
	if _, over := in.over(); over {
		return 0 // they will be skipped
	}
	for t := range in.inbox.Tasks() {
		if r := in.record(t.Delivery); r.Replay == 0 && !r.IsReminder() && now.Sub(r.CountsFrom()) > analytics.LatencyLimit {
			n++
		}
	}
	if n > 0 {
		n += in.inbox.Unread()
	}
	return n
}

func (in *integration) stateNow() (event.State, string) {
	if state, why := in.resting(); why != "" {
		return state, why
	}
	if why := in.sys.logFull(in.id); why != "" {
		return event.Degraded, "the log cannot store delivery results: " + why
	}
	if in.breaker.State() != delivery.Closed {
		return event.Open, "the vendor failed: " + in.lastError
	}
	if until := in.inbox.Throttled(); until.After(in.sys.cfg.Now()) {
		return event.Degraded, "the vendor accepts no calls until " + until.UTC().Format(time.RFC3339) + ": " + in.lastError
	}
	if in.failing() {
		return event.Degraded, "last error: " + in.lastError
	}
	if p := in.lastProbe; p != nil && !p.OK {
		return event.Degraded, "the last health probe failed: " + p.Reason
	}
	if in.permit.slow && in.inbox.Len() > 0 {
		return event.Degraded, "deliveries are waiting for the rate limit of the shared account " + cmp.Or(in.entry.Integration.Account, in.id)
	}
	if _, tries := in.rate.Rate(in.sys.cfg.Now()); tries == 0 && in.countLate(in.sys.cfg.Now()) > 0 {
		return event.Unknown, "not known yet: deliveries are late and no call to the vendor has finished"
	}
	return event.Healthy, ""
}

// failing reports whether too many recent attempts failed. If there were no recent attempts, it reports whether the
// last attempt failed and deliveries are still pending.
func (in *integration) failing() bool {
	rate, n := in.rate.Rate(in.sys.cfg.Now())
	if n == 0 {
		return in.breaker.Failures() > 0 && in.inbox.Len() > 0
	}
	return rate < degradedBelow && (n >= degradedAfter || in.breaker.Failures() > 0)
}

// announce records a change of state, and publishes it on integration:health:{id}.
func (in *integration) announce() {
	if !in.inbox.Ready() || in.announcing { // the previous state is not loaded yet, or an announcement is in progress
		return
	}
	state, _ := in.stateNow()
	if state == in.state || state == event.Unknown {
		return
	}
	before := in.state
	in.state, in.since = state, in.sys.cfg.Now()
	h, byAdmin := in.health(), state == event.Paused && in.paused.Wanted()
	in.announcing = in.work(func(ctx context.Context) func() {
		if err := in.sys.storeHealth(ctx, &h); err != nil {
			in.log.Warn().Err(err).Str("state", string(h.State)).Msg("cannot store the integration's new state; it will be detected again after a restart")
		}
		change := event.HealthChange{Integration: h.Integration, Vendor: h.Vendor, Before: before, State: h.State, Reason: h.Reason, ByAdmin: byAdmin, At: h.Since}
		if err := in.sys.cfg.Journal.Record(ctx, "", &event.Record{V: event.Version, Node: in.sys.cfg.Node, Health: &change}); err != nil {
			in.log.Warn().Err(err).Str("state", string(h.State)).Msg("cannot record the integration's state change")
		}
		held := in.sys.heldCounts(ctx, h.Integration)[h.Integration]
		h.AddHeld(held.Count, held.Next)
		if err := in.sys.publishHealth(ctx, h); err != nil {
			in.log.Warn().Err(err).Str("state", string(h.State)).Msg("cannot publish the integration's state change")
		}
		return func() { in.announcing = false }
	})
}

func (s *System) publishHealth(ctx context.Context, h event.Health) error {
	id, err := uuid.NewV7()
	if err == nil {
		_, err = s.common.Publish(ctx, id.String(), event.HealthChannel+h.Integration, event.HealthChanged, h, h.Since)
	}
	return err
}

// checkSettings marks a healthy or idle integration as degraded if it is misconfigured.
func (s *System) checkSettings(h *event.Health) {
	entry, ok := s.cfg.Registry.Lookup(h.Integration)
	if !ok || h.State != event.Healthy && h.State != event.Idle {
		return
	}
	if _, err := entry.Connection(); err != nil {
		h.State, h.Reason = event.Degraded, "the integration is misconfigured: "+err.Error()
	}
}

// heldCounts counts the held deliveries of one integration, or of all if integration is empty.
func (s *System) heldCounts(ctx context.Context, integration string) map[string]journal.HeldCount {
	counts, err := s.cfg.Journal.HeldFor(ctx, integration)
	if err != nil && ctx.Err() == nil {
		s.log.Warn().Err(err).Msg("cannot count held deliveries; health reports omit them")
	}
	return counts
}

// inbox returns the status of an integration's recent webhooks, or nil if there is none.
func (s *System) inbox(ctx context.Context, integration string) *event.Inbox {
	box, err := registry.Inboxes{Bucket: s.common.Seen()}.Get(ctx, integration)
	if err != nil && ctx.Err() == nil {
		s.log.Warn().Err(err).Msg("cannot read the status of recent webhooks; health reports omit it")
	}
	return box
}

// idleHealth returns the health of an integration that has no actor.
func (s *System) idleHealth(in *event.Integration) event.Health {
	h := event.Health{Integration: in.ID, Vendor: in.Vendor, State: event.Idle, SuccessRate: 1}
	switch {
	case in.Disabled:
		h.State, h.Reason = event.DisabledState, event.ReasonDisabled
	case in.Paused != nil:
		h.State, h.Reason, h.Since = event.Paused, in.Paused.Reason, in.Paused.At
	default:
		if err := quota.AccountStopped(quota.AccountOf(s.cfg.Registry, in)); err != nil {
			h.State, h.Reason = event.Paused, err.Error()
		}
	}
	return h
}

// pendingStatus returns when the given pending deliveries will next be attempted, and why nothing is being sent now.
func (in *integration) pendingStatus(deliveries []string) status.Pending {
	a := status.Pending{Next: in.inbox.Throttled(), Waiting: in.pending(), Deliveries: map[string]time.Time{}}
	a.Waiting += uint64(max(in.inbox.Unrecorded(), 0)) // otherwise their records would seem to have expired
	if state, why := in.stateNow(); state != event.Healthy && state != event.Idle {
		a.Reason = why
	}
	if next := in.breaker.NextProbe(); in.breaker.State() == delivery.Open && next.After(a.Next) {
		a.Next = next
	}
	_, resting := in.resting()
	for t := range in.inbox.Tasks() {
		if !slices.Contains(deliveries, t.Delivery.ID) {
			continue
		}
		next := later(later(in.inbox.NextAttempt(t), t.Delivery.NotBefore), a.Next)
		if resting != "" && !in.asks() {
			next = time.Time{}
		}
		a.Deliveries[t.Delivery.ID] = next.UTC()
	}
	return a
}

// healthPrefix, followed by an integration's ID, is the key of its health in the "seen" bucket. The value is the
// health at the last state change. Healthy integrations have no entry.
const healthPrefix = "health."

// storeHealth stores an integration's health in the log for its next actor.
func (s *System) storeHealth(ctx context.Context, h *event.Health) error {
	if h.State == event.Healthy {
		return s.common.Seen().Delete(ctx, healthPrefix+h.Integration)
	}
	return deps.PutJSON(ctx, s.common.Seen(), healthPrefix+h.Integration, h)
}

// readHealth decodes a stored health. It returns nil if there is none or it cannot be decoded.
func readHealth(data []byte) *event.Health {
	h := new(event.Health)
	if data == nil || json.Unmarshal(data, h) != nil {
		return nil
	}
	return h
}

// restoreHealth restores the health that the integration's previous actor stored. If the vendor was down, it stays down
// until a probe succeeds. That probe is due immediately.
func (in *integration) restoreHealth(last *event.Health) {
	if last == nil {
		return
	}
	now := in.sys.cfg.Now()
	switch last.State {
	case event.Open:
		in.breaker.Ask(now)
		in.rate.Add(now, false)
	case event.Degraded:
		if !last.LastErrorAt.IsZero() {
			if in.breaker.Failure(last.LastErrorAt, false) {
				in.breaker.Reset() // the breaker was closed, and there may be no pending delivery to close it again
			}
			in.rate.Add(last.LastErrorAt, false) // keeps the integration degraded for a few minutes
		}
		if p := last.LastProbe; p != nil && !p.OK {
			in.lastProbe = p
		}
	}
	in.lastError, in.lastErrorAt = last.LastError, last.LastErrorAt
	in.state = last.State // so that announce reports a change from this state
	if state, _ := in.stateNow(); state == last.State {
		in.since = last.Since
	}
}

// replyHealth calls answer with the integration's health, as soon as the previous actor's state has been restored.
func (in *integration) replyHealth(answer func(event.Health)) {
	in.onceReady(func() { answer(in.health()) })
}
