package api

import (
	"context"
	"slices"

	"github.com/wedsync/wedsync/actors/event"
)

func (a *API) healths(ctx context.Context, in *healthsInput) (*body[page[event.Health]], error) {
	c := callerOf(ctx)
	all := slices.DeleteFunc(a.healthsForPage(ctx, in), func(h event.Health) bool {
		return in.State != "" && h.State != in.State || !a.reachable(c, h.Integration)
	})
	slice, next := paginate(all, in.After, in.Limit, func(h event.Health) string { return h.Integration })
	a.assess(ctx, slice)
	return listed(slice, next), nil
}

// healthsForPage returns at least the reports on the requested page, and one more if a page follows.
func (a *API) healthsForPage(ctx context.Context, in *healthsInput) []event.Health {
	if a.registry == nil {
		return a.cfg.Engine.Healths(ctx)
	}
	ids := a.accessibleIDs(callerOf(ctx))
	if ids == nil {
		ids = a.registry.IDs()
	}
	if in.State == "" { // otherwise any of them may be on the page
		ids, _ = paginate(ids, in.After, in.Limit+1, func(id string) string { return id })
	}
	return a.cfg.Engine.HealthsOf(ctx, ids)
}

func (a *API) health(ctx context.Context, in *idInput) (*body[event.Health], error) {
	if _, err := a.entry(ctx, in.ID); err != nil {
		return nil, err
	}
	h, err := a.cfg.Engine.Health(ctx, in.ID)
	if err != nil {
		return nil, err
	}
	one := []event.Health{h}
	a.assess(ctx, one)
	return &body[event.Health]{one[0]}, nil
}

// HealthsOf returns the health of some integrations, by ID (integrations-health). It leaves out unknown and hidden ones.
func (l Local) HealthsOf(ctx context.Context, ids []string) (map[string]event.Health, error) {
	return run(ctx, l, "integrations-health", func(ctx context.Context) (map[string]event.Health, error) {
		found := l.api.cfg.Engine.HealthsOf(ctx, ids)
		found = slices.DeleteFunc(found, func(h event.Health) bool {
			return !slices.Contains(ids, h.Integration) || !l.api.reachable(callerOf(ctx), h.Integration)
		})
		l.api.assess(ctx, found)
		all := map[string]event.Health{}
		for _, h := range found {
			all[h.Integration] = h
		}
		return all, nil
	})
}
