package api

import (
	"context"

	"github.com/wedsync/wedsync/actors/monitoring/incidents"
	"github.com/wedsync/wedsync/actors/wedding"
	"github.com/wedsync/wedsync/analytics/alerts"
	"github.com/wedsync/wedsync/edge/access"
)

func (a *API) routeIncidents(r router) {
	handle(r, "incidents", "GET /api/incidents", a.incidents, needs(access.IntegrationsRead),
		"List active incidents, most severe first",
		details("These are the incidents shown on the admin page and in alerts. Each vendor has at most one. Node incidents require the scope "+string(access.StatusRead)+"."))
}

func (a *API) incidents(ctx context.Context, _ *struct{}) (*body[page[alerts.Incident]], error) {
	return listed(a.cfg.Incidents.Visible(ctx, a.incidentViewer(callerOf(ctx)), a.cfg.Burning), ""), nil
}

// Incidents returns the active incidents of all owners, given the vendors whose error budgets are burning.
func (a *API) Incidents(ctx context.Context, burning []alerts.Burning) []alerts.Incident {
	return a.cfg.Incidents.All(ctx, burning)
}

// incidentViewer describes what a caller may learn from incidents.
func (a *API) incidentViewer(c caller) incidents.Viewer {
	v := weddingViewer(c.Caller)
	v.System = c.Has(access.StatusRead)
	if c.Limited() {
		v.Integrations = a.accessibleIDs(c)
		v.Manages = c.manages
	}
	return v
}

// weddingViewer describes which weddings a caller may see.
func weddingViewer(c *access.Caller) incidents.Viewer {
	return incidents.Viewer{Owner: c.Principal(), Sees: func(e *wedding.Entry) bool { return seesWedding(c, e) }}
}

// newFinder returns an incident finder that uses the API's own dependencies.
func (c *Config) newFinder() *incidents.Finder {
	cfg := incidents.Config{
		Log: c.History, Members: c.Members, Integrations: c.Integrations, Engine: c.Engine,
		Troubles: c.Troubles, Filling: c.Filling, Began: c.Began, Now: c.Now,
	}
	if c.Weddings != nil {
		cfg.Wedding = c.Weddings.Lookup
	}
	return incidents.New(cfg)
}

// Incidents returns the active incidents (incidents).
func (l Local) Incidents(ctx context.Context) ([]alerts.Incident, error) {
	return items(call(ctx, l, "incidents", l.api.incidents, &struct{}{}))
}
