package api

import (
	"context"
	"slices"

	"github.com/wedsync/wedsync/actors"
	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/registry"
)

// healthSelector is implemented by an Engine that can report on some integrations without asking about all of them.
type healthSelector interface {
	HealthsOf(ctx context.Context, ids []string) []event.Health
}

// idLister is implemented by Integrations that can be listed without decoding them.
type idLister interface{ IDs() []string }

var (
	_ healthSelector = (*actors.System)(nil)
	_ idLister       = (*registry.Registry)(nil)
)

func (a *API) healths(ctx context.Context, in *healthsInput) (*body[page[event.Health]], error) {
	c := callerOf(ctx)
	all := slices.DeleteFunc(a.healthsForPage(ctx, in), func(h event.Health) bool {
		return in.State != "" && h.State != in.State || !a.reachable(c, h.Integration)
	})
	slice, next := paginate(all, in.After, in.Limit, func(h event.Health) string { return h.Integration })
	if slice == nil {
		slice = []event.Health{}
	}
	a.markUnmapped(slice)
	return &body[page[event.Health]]{page[event.Health]{slice, next}}, nil
}

// healthsForPage returns at least the reports on the requested page, and one more if a page follows.
func (a *API) healthsForPage(ctx context.Context, in *healthsInput) []event.Health {
	engine, selects := a.cfg.Engine.(healthSelector)
	lister, lists := a.cfg.Integrations.(idLister)
	if !selects || !lists {
		return a.cfg.Engine.Healths(ctx)
	}
	ids := a.accessibleIDs(callerOf(ctx))
	if ids == nil {
		ids = lister.IDs()
	}
	if in.State == "" { // otherwise any of them may be on the page
		ids, _ = paginate(ids, in.After, in.Limit+1, func(id string) string { return id })
	}
	return engine.HealthsOf(ctx, ids)
}
