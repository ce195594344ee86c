package actors

import (
	"cmp"
	"context"
	"encoding/json"
	"maps"
	"slices"
	"sync"
	"time"

	"github.com/google/uuid"

	"github.com/wedsync/wedsync/actors/delivery"
	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/internal/quota"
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
	rate, _ := in.rate.Rate(now)
	state, why := in.stateNow()
	h := event.Health{
		Integration: in.id, Vendor: in.entryVendor(), State: state, Reason: why,
		LastError: in.lastError, LastErrorAt: in.lastErrorAt, SuccessRate: rate,
		Waiting: in.inbox.Len() - in.inFlight, Parked: in.inbox.Unread(), InFlight: in.inFlight,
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

// Late counts the pending deliveries on all nodes that have already missed the latency objective. It groups them
// overall or by vendor, category or integration. For any other dimension the result is empty.
func (s *System) Late(ctx context.Context, by analytics.Dimension) map[string]uint64 {
	live := s.surveyHere(ctx)
	s.surveyRemote(ctx, live)
	late := map[string]uint64{}
	for id, h := range live {
		if h.Late == 0 {
			continue
		}
		switch by {
		case analytics.ByOverall:
			late[""] += h.Late
		case analytics.ByVendor:
			late[h.Vendor] += h.Late
		case analytics.ByIntegration:
			late[id] += h.Late
		case analytics.ByCategory:
			if entry, ok := s.cfg.Registry.Lookup(id); ok {
				late[string(entry.Integration.Category)] += h.Late
			}
		}
	}
	return late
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
	h := in.health()
	in.announcing = in.work(func(ctx context.Context) func() {
		if err := in.sys.storeHealth(ctx, &h); err != nil {
			in.log.Warn().Err(err).Str("state", string(h.State)).Msg("cannot store the integration's new state; it will be detected again after a restart")
		}
		change := event.HealthChange{Integration: h.Integration, Vendor: h.Vendor, Before: before, State: h.State, Reason: h.Reason, At: h.Since}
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
	payload, err := json.Marshal(h)
	if err != nil {
		return err
	}
	id, err := uuid.NewV7()
	if err != nil {
		return err
	}
	_, err = s.cfg.Journal.Append(ctx, &event.Event{
		V: event.Version, ID: id.String(), Channel: event.HealthChannel + h.Integration, Type: event.HealthChanged,
		Payload: payload, OccurredAt: h.Since, AcceptedAt: h.Since, Source: event.SystemSource, CorrelationID: id.String(),
	})
	return err
}

// surveyHere returns the health of this node's integration actors. An actor that does not reply within a second is
// reported as Unknown.
func (s *System) surveyHere(ctx context.Context) map[string]event.Health {
	collector := newCollector()
	for i := range s.shards {
		if pid := s.shards[i].Load(); pid != nil {
			collector.expect("")
			s.root.Send(pid, survey{collector})
		}
	}
	collector.done()
	found, silent := collector.wait(ctx, time.Second)
	for _, id := range silent {
		h := event.Health{Integration: id, State: event.Unknown, Reason: "not known yet: the integration's actor is not responding", SuccessRate: 1}
		if entry, ok := s.cfg.Registry.Lookup(id); ok {
			h.Vendor = entry.Integration.Vendor
		}
		found[id] = h
	}
	return found
}

// Healths returns the health of every integration on all nodes, sorted by ID. An integration is Unknown if its node
// or actor does not respond in time, and Idle if it has no actor.
func (s *System) Healths(ctx context.Context) []event.Health {
	live := s.surveyHere(ctx)
	silent := s.surveyRemote(ctx, live)
	asking, cancel := context.WithTimeout(ctx, 2*time.Second) // a log without a leader does not respond; report the rest anyway
	defer cancel()
	held, heard, kept, now := s.heldCounts(asking, ""), s.inboxes(asking, ""), s.storedHealths(asking), s.cfg.Now()
	all := s.cfg.Registry.Integrations()
	out := make([]event.Health, 0, len(all))
	for i := range all {
		h, ok := live[all[i].ID]
		if !ok {
			h = s.idleHealth(&all[i])
			if owner := s.cfg.Placement.Owner(s.cfg.Journal.ShardOf(h.Integration)); h.State == event.Idle && silent[owner] {
				h.State, h.Reason = event.Unknown, "node "+owner+" is not responding"
			}
			if k := kept[h.Integration]; h.State == event.Idle && k != nil && k.State == event.Open { // its new actor has not started yet
				h.State, h.Reason, h.LastError, h.LastErrorAt, h.Since = k.State, k.Reason, k.LastError, k.LastErrorAt, k.Since
			}
		}
		h.AddHeld(held[h.Integration].Count, held[h.Integration].Next)
		h.Hear(heard[h.Integration], now)
		s.checkSettings(&h)
		out = append(out, h)
	}
	return out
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

// inboxes returns the webhook inbox of one integration, or of all if integration is empty.
func (s *System) inboxes(ctx context.Context, integration string) map[string]*event.Inbox {
	bucket, err := s.cfg.Journal.KV(ctx, "seen")
	var all map[string]*event.Inbox
	switch inboxes := (registry.Inboxes{Bucket: bucket}); {
	case err != nil:
	case integration == "":
		all, err = inboxes.All(ctx)
	default:
		all = map[string]*event.Inbox{}
		all[integration], err = inboxes.Get(ctx, integration)
	}
	if err != nil && ctx.Err() == nil {
		s.log.Warn().Err(err).Msg("cannot read the status of recent webhooks; health reports omit it")
	}
	return all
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

// collector gathers health reports from actors. The number of reports is not known in advance, because each shard
// adds its own children.
type collector struct {
	mu      sync.Mutex
	missing int
	asked   map[string]bool // IDs of the integrations that were asked
	found   map[string]event.Health
	full    chan struct{}
}

func newCollector() *collector {
	return &collector{missing: 1, asked: map[string]bool{}, found: map[string]event.Health{}, full: make(chan struct{})}
}

// expect registers one more expected reply, from an integration's actor or, if integration is empty, from a shard.
func (c *collector) expect(integration string) {
	c.mu.Lock()
	if c.missing++; integration != "" {
		c.asked[integration] = true
	}
	c.mu.Unlock()
}

func (c *collector) add(h event.Health) {
	c.mu.Lock()
	c.found[h.Integration] = h
	c.mu.Unlock()
	c.done()
}

func (c *collector) done() {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.missing--; c.missing == 0 {
		close(c.full)
	}
}

// wait blocks until all actors have replied, limit has passed or ctx is done. It returns the reports received and
// the IDs of the integrations that did not reply.
func (c *collector) wait(ctx context.Context, limit time.Duration) (found map[string]event.Health, silent []string) {
	ctx, cancel := context.WithTimeout(ctx, limit)
	defer cancel()
	select {
	case <-c.full:
	case <-ctx.Done():
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	for id := range c.asked {
		if _, ok := c.found[id]; !ok {
			silent = append(silent, id)
		}
	}
	return maps.Clone(c.found), silent
}

// pendingStatus returns when the given pending deliveries will next be attempted, and why nothing is being sent now.
func (in *integration) pendingStatus(deliveries []string) pendingStatus {
	a := pendingStatus{Next: in.inbox.Throttled(), Waiting: in.pending(), Deliveries: map[string]time.Time{}}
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
