package reports

import (
	"context"

	"github.com/wedsync/wedsync/actors/monitoring/incidents"
	"github.com/wedsync/wedsync/analytics/alerts"
	"github.com/wedsync/wedsync/edge/access"
	"github.com/wedsync/wedsync/edge/internal/visible"
	"github.com/wedsync/wedsync/edge/op"
)

func (svc *Service) declareIncidents(r op.Router) {
	svc.Incidents = op.Add(r, "incidents", "GET /api/incidents", svc.incidents, op.Needs(access.IntegrationsRead),
		"List active incidents, most severe first",
		op.Details("These are the incidents shown on the admin page and in alerts. Each vendor has at most one. Node incidents require the scope "+string(access.StatusRead)+"."))
}

func (svc *Service) incidents(ctx context.Context, _ *op.None) (*op.Page[alerts.Incident], error) {
	return op.Listed(svc.cfg.Incidents.Visible(ctx, svc.incidentViewer(op.CallerOf(ctx)), svc.cfg.Burning), ""), nil
}

// incidentViewer describes what a caller may learn from incidents.
func (svc *Service) incidentViewer(c op.Caller) incidents.Viewer {
	v := visible.IncidentViewer(c.Caller)
	v.System = c.Has(access.StatusRead)
	if c.Limited() {
		v.Integrations = visible.IntegrationIDs(svc.cfg.Registry, c)
		v.Manages = c.ManagesIntegration
	}
	return v
}
