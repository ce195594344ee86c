// Package health stores and reports the health of integrations. It combines what their actors report with the
// configuration and the log, so it also covers integrations that have no actor.
package health

import (
	"context"

	"github.com/wedsync/wedsync/actors/deps"
	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/pipeline/circuits"
	"github.com/wedsync/wedsync/actors/queue/quota"
	"github.com/wedsync/wedsync/actors/registry"
	"github.com/wedsync/wedsync/cluster/journal/buckets"
	"github.com/wedsync/wedsync/cluster/journal/scheduled"
)

// Actors reaches the integrations' actors. *integration.Client implements it, and documents the methods.
type Actors interface {
	Health(ctx context.Context, id string) (event.Health, error)
	Survey(ctx context.Context, ids []string) map[string]event.Health
}

// Shards describes the shards. *tree.Directory implements it, and documents the methods.
type Shards interface {
	AssignedNode(id string) string
	Scheduled(ids []string) map[string]scheduled.Count
}

// Service reports the health of integrations on all nodes. Its methods may be called concurrently.
type Service struct {
	*Store

	wasRestored func(context.Context) bool
	review      reviewCache
	actors      Actors
	shards      Shards
	circuits    *circuits.Service
	inboxCache  *buckets.SeenCache
	healthCache *buckets.SeenCache
	unsent      UnsentTracker
}

// New returns a Service. wasRestored reports whether deliveries can be waiting for a review.
func New(common *deps.Common, actors Actors, shards Shards, breakers *circuits.Service, wasRestored func(context.Context) bool) *Service {
	return &Service{
		Store:       &Store{Common: common},
		wasRestored: wasRestored,
		actors:      actors,
		shards:      shards,
		circuits:    breakers,
		inboxCache:  common.Journal.Buckets.SeenCache(registry.InboxPrefix),
		healthCache: common.Journal.Buckets.SeenCache(healthPrefix),
	}
}

// Health returns the health of an integration, including its scheduled deliveries and recent webhooks.
func (s *Service) Health(ctx context.Context, id string) (event.Health, error) {
	h, err := s.actors.Health(ctx, id)
	if err != nil {
		return event.Health{}, err
	}
	scheduled := s.ScheduledCounts(ctx, id)[id]
	h.AddScheduled(scheduled.Count, scheduled.Next)
	if users := s.Registry.AccountUsers(id); len(users) > 0 {
		s.addUsers(&h, s.surveyOf(ctx, users))
	}
	h.Hear(s.inbox(ctx, id), s.Now())
	s.checkSettings(&h)
	return s.withUnsent(ctx, []event.Health{h})[0], nil
}

// checkSettings marks a healthy or idle integration as degraded if it is misconfigured.
func (s *Service) checkSettings(h *event.Health) {
	entry, ok := s.Registry.Lookup(h.Integration)
	works := h.State == event.Healthy || h.State == event.Idle
	if !ok || !works || entry.IsCallable() {
		return
	}
	if _, err := entry.Connection(); err != nil {
		h.State, h.Reason = event.Degraded, "the integration is misconfigured: "+err.Error()
	}
}

// inbox returns the status of an integration's recent webhooks, or nil if there is none.
func (s *Service) inbox(ctx context.Context, integration string) *event.Inbox {
	box, err := registry.Inboxes{Bucket: s.Seen()}.Get(ctx, integration)
	if err != nil && ctx.Err() == nil {
		s.Log.Warn().Err(err).Msg("cannot read the status of recent webhooks; health reports omit it")
	}
	return box
}

// idleHealth returns the health of an integration that has no actor.
func (s *Service) idleHealth(in *event.Integration) event.Health {
	h := event.Health{Integration: in.ID, Vendor: in.Vendor, State: event.Idle, SuccessRate: 1}
	switch {
	case in.Disabled:
		h.State, h.Reason = event.DisabledState, event.ReasonDisabled
	case in.Paused != nil:
		h.State = event.Paused
		h.Reason = in.Paused.Reason
		h.Since = in.Paused.At
	default:
		if err := quota.AccountStopped(quota.AccountOf(s.Registry, in)); err != nil {
			h.State, h.Reason = event.Paused, err.Error()
		} else {
			s.circuits.Of(in).Describe(&h)
		}
	}
	return h
}
