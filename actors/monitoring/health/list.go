package health

import (
	"cmp"
	"context"
	"maps"
	"slices"
	"time"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/registry"
	"github.com/wedsync/wedsync/analytics/model"
)

// vendorSample is the number of each vendor's integrations that NotableHealths always includes.
const vendorSample = 2

// Healths returns the health of every integration on all nodes, sorted by ID. An integration is Unknown if its node
// or actor does not respond in time, and Idle if it has no actor. The counts of scheduled deliveries may lag by a moment.
func (s *Service) Healths(ctx context.Context) []event.Health {
	return s.withUnsent(ctx, s.listHealths(ctx, s.survey(ctx, healthsRequest{Scheduled: true}), s.Registry.Integrations()))
}

// HealthsOf is like Healths, for the given integrations. It asks only their actors, and ignores unknown IDs.
func (s *Service) HealthsOf(ctx context.Context, ids []string) []event.Health {
	if len(ids) == 0 {
		return nil
	}
	return s.withUnsent(ctx, s.listHealths(ctx, s.surveyOf(ctx, s.withUsers(ids)), s.lookUp(ids)))
}

// surveyOf returns the reports and the scheduled deliveries of at least the given integrations.
func (s *Service) surveyOf(ctx context.Context, ids []string) *surveyResult {
	r := healthsRequest{Scheduled: true}
	if len(ids) <= 2*healthsPage { // more might not fit in a request
		r.IDs = ids
	}
	return s.survey(ctx, r)
}

// NotableHealths is like Healths, but leaves out most integrations that are idle, or healthy without late deliveries.
// For each vendor it keeps at least two, and a healthy one if there is any. It does not count scheduled or unsent
// deliveries.
func (s *Service) NotableHealths(ctx context.Context) []event.Health {
	found := s.survey(ctx, healthsRequest{Notable: true})
	ids := slices.AppendSeq(s.Registry.SampleByVendor(vendorSample), maps.Keys(found.live))
	ids = slices.Concat(ids, s.Registry.PausedBySystem(), s.circuits.Stopped()) // they may have no actor
	return s.listHealths(ctx, found, s.lookUp(ids))
}

// lookUp returns the integrations with the given IDs, sorted and without repeats. It ignores unknown IDs.
func (s *Service) lookUp(ids []string) []event.Integration {
	var all []event.Integration
	for _, id := range slices.Compact(slices.Sorted(slices.Values(ids))) {
		if entry, ok := s.Registry.Lookup(id); ok {
			all = append(all, entry.Integration)
		}
	}
	return all
}

// listHealths combines a survey with what the log and the configuration say about the given integrations.
func (s *Service) listHealths(ctx context.Context, found *surveyResult, all []event.Integration) []event.Health {
	ctx, cancel := context.WithTimeout(ctx, 2*time.Second) // a log without a leader does not respond; report the rest anyway
	defer cancel()
	if found.lacksScheduled {
		found.scheduled = s.ScheduledCounts(ctx, "")
	}
	if err := s.inboxCache.Update(ctx); err != nil && ctx.Err() == nil {
		s.Log.Warn().Err(err).Msg("cannot read the status of recent webhooks; health reports may be outdated")
	}
	if err := s.healthCache.Update(ctx); err != nil && ctx.Err() == nil {
		s.Log.Warn().Err(err).Msg("cannot read the last stored state of integrations; health reports may be outdated")
	}
	out := make([]event.Health, 0, len(all))
	now := s.Now()
	for i := range all {
		id := all[i].ID
		h, ok := found.live[id]
		if !ok {
			h = s.unreportedHealth(&all[i], found.silent)
		}
		h.AddScheduled(found.scheduled[id].Count, found.scheduled[id].Next)
		s.addUsers(&h, found)
		if data := s.inboxCache.Get(id); data != nil {
			h.Hear(registry.DecodeInbox(data), now)
		}
		s.checkSettings(&h)
		out = append(out, h)
	}
	return out
}

// withUnsent adds the deliveries that no actor has had: those that failed before any attempt, and those that wait for a review.
func (s *Service) withUnsent(ctx context.Context, all []event.Health) []event.Health {
	ctx, cancel := context.WithTimeout(ctx, time.Second) // a log without a leader does not respond
	defer cancel()
	if err := s.unsent.Update(ctx, s.Journal, s.Now()); err != nil && ctx.Err() == nil {
		s.Log.Warn().Err(err).Msg("cannot read recent dead letters; health reports may be outdated")
	}
	unreviewed := s.Unreviewed(ctx)
	for i := range all {
		h := &all[i]
		s.unsent.AddTo(h)
		if h.Unreviewed = uint64(len(unreviewed[h.Integration])); h.Unreviewed > 0 {
			h.Queued = h.InLine() + h.Unreviewed
			h.Reason = cmp.Or(h.Reason, "deliveries await their weddings' review after a restore")
		}
		if len(unreviewed) > 0 {
			for _, user := range s.Registry.AccountUsers(h.Integration) {
				h.Shared.Pending += uint64(len(unreviewed[user]))
			}
		}
	}
	return all
}

// unreportedHealth returns the health of an integration for which no actor has reported.
func (s *Service) unreportedHealth(in *event.Integration, silent map[string]bool) event.Health {
	h := s.idleHealth(in)
	if h.State != event.Idle {
		return h
	}
	if owner := s.shards.AssignedNode(in.ID); silent[owner] {
		h.State, h.Reason = event.Unknown, "node "+owner+" is not responding"
	} else if k := readHealth(s.healthCache.Get(in.ID)); k != nil && k.State == event.Open && k.StoppedBy == "" { // its new actor has not started yet
		h.State, h.Reason = k.State, k.Reason
		h.LastError, h.LastErrorAt = k.LastError, k.LastErrorAt
		h.Since = k.Since
	}
	return h
}

// Late counts the pending deliveries on all nodes that have already missed the latency objective. It groups them
// overall or by vendor, category or integration. For any other dimension the result is empty.
func (s *Service) Late(ctx context.Context, by model.Dimension) map[string]uint64 {
	late := map[string]uint64{}
	for id, h := range s.survey(ctx, healthsRequest{Notable: true}).live {
		if h.Late == 0 {
			continue
		}
		switch by {
		case model.ByOverall:
			late[""] += h.Late
		case model.ByVendor:
			late[h.Vendor] += h.Late
		case model.ByIntegration:
			late[id] += h.Late
		case model.ByCategory:
			if entry, ok := s.Registry.Lookup(id); ok {
				late[string(entry.Integration.Category)] += h.Late
			}
		}
	}
	return late
}
