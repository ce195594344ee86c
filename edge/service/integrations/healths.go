package integrations

import (
	"context"
	"slices"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/edge/access"
	"github.com/wedsync/wedsync/edge/internal/visible"
	"github.com/wedsync/wedsync/edge/op"
)

func (svc *Service) healths(ctx context.Context, in *HealthFilter) (*op.Page[event.Health], error) {
	c := op.CallerOf(ctx)
	all := slices.DeleteFunc(svc.healthsForPage(ctx, in), func(h event.Health) bool {
		return in.State != "" && h.State != in.State || !visible.Reachable(svc.cfg.Registry, c, h.Integration)
	})
	slice, next := op.Paginate(all, in.After, in.Limit, func(h event.Health) string { return h.Integration })
	svc.assess(ctx, slice)
	return op.Listed(slice, next), nil
}

// healthsForPage returns at least the reports on the requested page, and one more if a page follows.
func (svc *Service) healthsForPage(ctx context.Context, in *HealthFilter) []event.Health {
	ids := visible.IntegrationIDs(svc.cfg.Registry, op.CallerOf(ctx))
	if ids == nil {
		ids = svc.cfg.Registry.IDs()
	}
	if in.State == "" { // otherwise any of them may be on the page
		ids, _ = op.Paginate(ids, in.After, in.Limit+1, func(id string) string { return id })
	}
	return svc.cfg.Engine.HealthsOf(ctx, ids)
}

func (svc *Service) health(ctx context.Context, in *Ref) (*event.Health, error) {
	if _, err := visible.Integration(ctx, svc.cfg.Registry, in.ID); err != nil {
		return nil, err
	}
	h, err := svc.cfg.Engine.Health(ctx, in.ID)
	if err != nil {
		return nil, err
	}
	one := []event.Health{h}
	svc.assess(ctx, one)
	return &one[0], nil
}

// HealthsOf returns the health of some integrations, by ID (integrations-health). It leaves out unknown and hidden ones.
func (svc *Service) HealthsOf(ctx context.Context, ids []string) (map[string]event.Health, error) {
	return op.Run(ctx, svc.cfg.Audit, "integrations-health", op.Needs(access.IntegrationsRead), func(ctx context.Context) (map[string]event.Health, error) {
		found := slices.DeleteFunc(svc.cfg.Engine.HealthsOf(ctx, ids), func(h event.Health) bool {
			return !visible.Reachable(svc.cfg.Registry, op.CallerOf(ctx), h.Integration)
		})
		svc.assess(ctx, found)
		all := map[string]event.Health{}
		for _, h := range found {
			all[h.Integration] = h
		}
		return all, nil
	})
}
