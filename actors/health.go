package actors

import (
	"context"
	"encoding/json"
	"maps"
	"sync"
	"time"

	"github.com/google/uuid"

	"github.com/wedsync/wedsync/actors/delivery"
	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/registry"
	"github.com/wedsync/wedsync/analytics"
	"github.com/wedsync/wedsync/cluster/journal"
)

// An integration is degraded below this success rate, once so many attempts tell, or while the last of fewer has failed.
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
		Waiting: len(in.kept.tasks) - in.inFlight + len(in.kept.arrived), Parked: in.park.Count(), InFlight: in.inFlight,
		LastProbe: in.lastProbe, Since: in.since.UTC(),
	}
	h.Queued, h.WaitingSince = in.inLine()
	h.Late = in.late(now)
	h.AddHeld(in.quiet(now))
	if in.breaker.State() == delivery.Open {
		h.NextProbe = in.breaker.NextProbe().UTC()
	}
	return h
}

// inLine counts what waits, in memory or in the log, and tells since when.
func (in *integration) inLine() (n uint64, since time.Time) {
	n = in.park.Count() + uint64(len(in.kept.arrived))
	for _, t := range in.kept.tasks {
		if t.parkSeq == 0 {
			n++
		}
		if since.IsZero() || t.d.RoutedAt.Before(since) {
			since = t.d.RoutedAt
		}
	}
	return n - min(n, uint64(in.inFlight)), since.UTC()
}

// late counts the deliveries that have not ended and miss the latency objective already. Those that are parked wait
// behind the ones in memory: they count as soon as one of these does.
func (in *integration) late(now time.Time) (n uint64) {
	if _, over := in.over(); over {
		return 0 // they will be skipped
	}
	late := func(d *event.Delivery) bool {
		return d.Replay == 0 && now.Sub(in.record(d).CountsFrom()) > analytics.LatencyLimit
	}
	parked := false
	for _, t := range in.kept.tasks {
		if late(t.d) {
			parked = true
			if t.parkSeq == 0 { // else it is among those that are parked
				n++
			}
		}
	}
	for _, w := range in.kept.arrived {
		if late(w.Delivery) {
			n++
		}
	}
	if parked {
		n += in.park.Count()
	}
	return n
}

// Late counts the deliveries that have not ended and are late already, on all nodes, by the keys of a dimension: overall,
// vendor, category or integration. By others there is none.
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
	if in.rest.After(in.sys.cfg.Now()) {
		return event.Degraded, "the vendor accepts no calls until " + in.rest.UTC().Format(time.RFC3339) + ": " + in.lastError
	}
	if in.failing() {
		return event.Degraded, "last error: " + in.lastError
	}
	if p := in.lastProbe; p != nil && !p.OK {
		return event.Degraded, "the last health probe failed: " + p.Reason
	}
	if _, tries := in.rate.Rate(in.sys.cfg.Now()); tries == 0 && in.late(in.sys.cfg.Now()) > 0 {
		return event.Unknown, "not known yet: deliveries are late and no call to the vendor has finished"
	}
	return event.Healthy, ""
}

// failing reports whether too many of the last minutes' attempts failed, or the last one before, of what still waits.
func (in *integration) failing() bool {
	rate, n := in.rate.Rate(in.sys.cfg.Now())
	if n == 0 {
		return in.breaker.Failures() > 0 && len(in.kept.tasks) > 0
	}
	return rate < degradedBelow && (n >= degradedAfter || in.breaker.Failures() > 0)
}

// announce records a change of state, and publishes it on integration:health:{id}.
func (in *integration) announce() {
	if !in.park.Known() || in.telling { // it is not known how it was before, or told yet
		return
	}
	state, _ := in.stateNow()
	if state == in.state || state == event.Unknown {
		return
	}
	before := in.state
	in.state, in.since = state, in.sys.cfg.Now()
	h := in.health()
	in.telling = in.work(func(ctx context.Context) any {
		if err := in.sys.keepHealth(ctx, &h); err != nil {
			in.log.Warn().Err(err).Str("state", string(h.State)).Msg("cannot store the integration's new state; it will be detected again after a restart")
		}
		change := event.HealthChange{Integration: h.Integration, Vendor: h.Vendor, Before: before, State: h.State, Reason: h.Reason, At: h.Since}
		if err := in.sys.cfg.Journal.Record(ctx, "", &event.Record{V: event.Version, Node: in.sys.cfg.Node, Health: &change}); err != nil {
			in.log.Warn().Err(err).Str("state", string(h.State)).Msg("cannot record the integration's state change")
		}
		held := in.sys.heldBack(ctx, h.Integration)[h.Integration]
		h.AddHeld(held.Count, held.Next)
		if err := in.sys.publishHealth(ctx, h); err != nil {
			in.log.Warn().Err(err).Str("state", string(h.State)).Msg("cannot publish the integration's state change")
		}
		return announced{in.incarnation}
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

// surveyHere returns what the integrations' actors on this node know and answer within a second.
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

// Healths returns how every integration does, by id: what the actors of all nodes know, Unknown for those whose
// node or actor does not answer soon, and Idle for those without an actor.
func (s *System) Healths(ctx context.Context) []event.Health {
	live := s.surveyHere(ctx)
	silent := s.surveyRemote(ctx, live)
	asking, cancel := context.WithTimeout(ctx, 2*time.Second) // a log without a leader does not answer, and the rest holds
	defer cancel()
	held, heard, kept, now := s.heldBack(asking, ""), s.heard(asking, ""), s.keptHealths(asking), s.cfg.Now()
	all := s.cfg.Registry.Integrations()
	out := make([]event.Health, 0, len(all))
	for i := range all {
		h, ok := live[all[i].ID]
		if !ok {
			h = atRest(&all[i])
			if owner := s.cfg.Placement.Owner(s.cfg.Journal.ShardOf(h.Integration)); h.State == event.Idle && silent[owner] {
				h.State, h.Reason = event.Unknown, "node "+owner+" is not responding"
			}
			if k := kept[h.Integration]; h.State == event.Idle && k != nil && k.State == event.Open { // its next actor has yet to begin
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

// checkSettings says of an integration that would look well what keeps it from working.
func (s *System) checkSettings(h *event.Health) {
	entry, ok := s.cfg.Registry.Lookup(h.Integration)
	if !ok || h.State != event.Healthy && h.State != event.Idle {
		return
	}
	if _, err := entry.Connection(); err != nil {
		h.State, h.Reason = event.Degraded, "the integration is misconfigured: "+err.Error()
	}
}

// heldBack returns what the log holds for an integration, or for each where none is named.
func (s *System) heldBack(ctx context.Context, integration string) map[string]journal.HeldCount {
	counts, err := s.cfg.Journal.HeldFor(ctx, integration)
	if err != nil && ctx.Err() == nil {
		s.log.Warn().Err(err).Msg("cannot count held deliveries; health reports omit them")
	}
	return counts
}

// heard returns what came of an integration's webhooks, or of each one's where none is named.
func (s *System) heard(ctx context.Context, integration string) map[string]*event.Inbox {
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

// atRest is the health of an integration that has no actor, since it has nothing to do.
func atRest(in *event.Integration) event.Health {
	h := event.Health{Integration: in.ID, Vendor: in.Vendor, State: event.Idle, SuccessRate: 1}
	switch {
	case in.Disabled:
		h.State, h.Reason = event.DisabledState, event.ReasonDisabled
	case in.Paused != nil:
		h.State, h.Reason, h.Since = event.Paused, in.Paused.Reason, in.Paused.At
	}
	return h
}

// collector collects answers of a number of actors that only they themselves know.
type collector struct {
	mu      sync.Mutex
	missing int
	asked   map[string]bool // integrations
	found   map[string]event.Health
	full    chan struct{}
}

func newCollector() *collector {
	return &collector{missing: 1, asked: map[string]bool{}, found: map[string]event.Health{}, full: make(chan struct{})}
}

// expect counts one more that is asked: an integration's actor, or "" for a shard's.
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

// wait returns what is known when all have answered, limit is over or ctx has ended, and which integrations are silent.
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
