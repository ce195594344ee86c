package actors

import (
	"context"
	"errors"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/tree/integration"
	"github.com/wedsync/wedsync/analytics/alerts"
	"github.com/wedsync/wedsync/analytics/model"
)

// Health returns the health of an integration, including its held deliveries and recent webhooks.
func (s *System) Health(ctx context.Context, id string) (event.Health, error) {
	return s.health.Health(ctx, id)
}

// Healths returns the health of every integration on all nodes, sorted by ID. An integration is Unknown if its node
// or actor does not respond in time, and Idle if it has no actor. The counts of held deliveries may lag by a moment.
func (s *System) Healths(ctx context.Context) []event.Health {
	return s.health.Healths(ctx)
}

// HealthsOf is like Healths, for the given integrations. It asks only their actors, and ignores unknown IDs.
func (s *System) HealthsOf(ctx context.Context, ids []string) []event.Health {
	return s.health.HealthsOf(ctx, ids)
}

// NotableHealths is like Healths, but leaves out most integrations that are idle, or healthy without late deliveries.
// For each vendor it keeps at least two, and a healthy one if there is any. It does not count held or unsent
// deliveries.
func (s *System) NotableHealths(ctx context.Context) []event.Health {
	return s.health.NotableHealths(ctx)
}

// Late counts the pending deliveries on all nodes that have already missed the latency objective. It groups them
// overall or by vendor, category or integration. For any other dimension the result is empty.
func (s *System) Late(ctx context.Context, by model.Dimension) map[string]uint64 {
	return s.health.Late(ctx, by)
}

// Spending returns the accounts that are near their daily ceiling, or have reached it.
func (s *System) Spending(ctx context.Context) ([]alerts.Spending, error) {
	return s.accounts.NearCeiling(ctx)
}

// ResetBreaker closes the integration's circuit breaker, so that its pending deliveries are retried immediately. For a shared
// account, that includes the deliveries of the integrations that share it.
func (s *System) ResetBreaker(ctx context.Context, id string) error {
	if err := s.circuits.Reset(ctx, id); err != nil {
		return err
	}
	err := s.integrations.Do(ctx, id, integration.ResetBreaker{})
	for _, h := range s.health.HealthsOf(ctx, s.cfg.Registry.AccountUsers(id)) {
		if h.Refusals > 0 || h.State == event.Open {
			err = errors.Join(err, s.integrations.Do(ctx, h.Integration, integration.ResetBreaker{}))
		}
	}
	return err
}

// GiveUp makes one of an integration's pending deliveries a dead letter, so that the later ones can be sent.
func (s *System) GiveUp(ctx context.Context, id, delivery string) error {
	return s.integrations.GiveUp(ctx, id, delivery)
}

// Reinstate resumes a suspended integration.
func (s *System) Reinstate(ctx context.Context, id string) error {
	return s.integrations.Do(ctx, id, integration.Reinstate{})
}
