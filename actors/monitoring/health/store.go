package health

import (
	"context"
	"encoding/json"
	"sync"
	"uuid"

	"github.com/wedsync/wedsync/actors/deps"
	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/cluster/journal/logops"
	"github.com/wedsync/wedsync/cluster/journal/scheduled"
)

// healthPrefix, followed by an integration's ID, is the key of its health in the "seen" bucket. The value is the
// health at the last state change. Healthy integrations have no entry.
const healthPrefix = "health."

// Store has the part of integrations' health that outlives their actors. Its methods may be called concurrently.
type Store struct {
	*deps.Common
	full sync.Map // fullLog by integration
}

// Last returns the health at an integration's last state change, or nil if it was healthy or the log does not respond.
func (s *Store) Last(ctx context.Context, id string) *event.Health {
	stored, _ := s.Seen().Get(ctx, healthPrefix+id)
	return readHealth(stored.Data)
}

// Announce stores and records a change of state, and publishes it on integration:health:{id}. It logs any failure.
func (s *Store) Announce(ctx context.Context, h event.Health, before event.State, byAdmin bool) {
	log := s.Log.With().Str("integration", h.Integration).Str("state", string(h.State)).Logger()
	if err := s.storeHealth(ctx, &h); err != nil {
		log.Warn().Err(err).Msg("cannot store the integration's new state; it will be detected again after a restart")
	}
	change := event.HealthChange{Integration: h.Integration, Vendor: h.Vendor, Before: before, State: h.State, Reason: h.Reason, ByAdmin: byAdmin, At: h.Since}
	if err := s.Journal.Record(ctx, "", &event.Record{V: event.Version, Node: s.Node, Health: &change}); err != nil {
		log.Warn().Err(err).Msg("cannot record the integration's state change")
	}
	scheduled := s.ScheduledCounts(ctx, h.Integration)[h.Integration]
	h.AddScheduled(scheduled.Count, scheduled.Next)
	if err := s.publishHealth(ctx, h); err != nil {
		log.Warn().Err(err).Msg("cannot publish the integration's state change")
	}
}

// storeHealth stores an integration's health in the log for its next actor.
func (s *Store) storeHealth(ctx context.Context, h *event.Health) error {
	if h.State == event.Healthy {
		return s.Seen().Delete(ctx, healthPrefix+h.Integration)
	}
	return logops.PutJSON(ctx, s.Seen(), healthPrefix+h.Integration, h)
}

// readHealth decodes a stored health. It returns nil if there is none or it cannot be decoded.
func readHealth(data []byte) *event.Health {
	h := new(event.Health)
	if data == nil || json.Unmarshal(data, h) != nil {
		return nil
	}
	return h
}

func (s *Store) publishHealth(ctx context.Context, h event.Health) error {
	_, err := s.Publish(ctx, uuid.NewV7().String(), event.HealthChannel+h.Integration, event.HealthChanged, h, h.Since)
	return err
}

// ScheduledCounts counts the scheduled deliveries of one integration, or of all if integration is empty.
func (s *Store) ScheduledCounts(ctx context.Context, integration string) map[string]scheduled.Count {
	counts, err := s.Journal.Work.Scheduled.Counts(ctx, integration)
	if err != nil && ctx.Err() == nil {
		s.Log.Warn().Err(err).Msg("cannot count held deliveries; health reports omit them")
	}
	return counts
}
