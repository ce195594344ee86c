// Package reports has the objectives, the live counts, the incidents and the audit log.
package reports

import (
	"context"
	"sync/atomic"
	"time"

	"github.com/rs/zerolog"

	"github.com/wedsync/wedsync/actors/monitoring/incidents"
	"github.com/wedsync/wedsync/actors/planning/contacts"
	"github.com/wedsync/wedsync/actors/planning/weddings"
	"github.com/wedsync/wedsync/actors/registry"
	"github.com/wedsync/wedsync/analytics"
	"github.com/wedsync/wedsync/analytics/alerts"
	"github.com/wedsync/wedsync/analytics/live"
	"github.com/wedsync/wedsync/analytics/model"
	"github.com/wedsync/wedsync/edge/access"
	"github.com/wedsync/wedsync/edge/op"
	"github.com/wedsync/wedsync/edge/service/settings"
)

// Config holds the service's dependencies.
type Config struct {
	Registry        *registry.Registry
	Weddings        *weddings.Client
	Contacts        *contacts.Service
	Settings        *settings.Service
	Incidents       *incidents.Finder
	Engine          Engine
	Analytics       func() Analytics                                // returns nil while there is no store
	AnalyticsStarts func() bool                                     // the store will be available soon
	Burning         func(context.Context) ([]alerts.Burning, error) // the vendors that have an active burn rate alert
	PersonName      func(id string) string                          // returns "" for an unknown person
	Now             func() time.Time
	Logger          zerolog.Logger
}

// Engine is implemented by *actors.System.
type Engine interface {
	Live(ctx context.Context, q live.Query) (sum live.Report, silent []string)
	Late(ctx context.Context, by model.Dimension) map[string]uint64
}

// Analytics is implemented by *analytics.Store.
type Analytics interface {
	SLO(ctx context.Context, q analytics.SLOQuery) (model.SLOReport, error)
	Series(ctx context.Context, q analytics.SLOQuery, key string) (analytics.SLOSeries, error)
	Summary(ctx context.Context, since time.Time) ([]analytics.IntegrationSummary, error)
	Audit(ctx context.Context, q analytics.AuditQuery) ([]analytics.AuditRow, model.Cursor, error)
	DeletedIntegrations(ctx context.Context, owner map[string]string) (map[string]string, error)
}

// Service has the operations. Its fields are those that in-process callers use. It is safe for concurrent use.
type Service struct {
	SLO       op.Func[SLOInput, model.SLOReport]
	Series    op.Func[SeriesInput, analytics.SLOSeries]
	Live      op.Func[LiveInput, LiveReport]
	Audit     op.Func[AuditFilter, op.Page[analytics.AuditRow]]
	Incidents op.Func[op.None, op.Page[alerts.Incident]]

	cfg           Config
	analyticsDown atomic.Bool // the last SLO query to ClickHouse failed, and that was logged
}

// New declares the operations in set.
func New(set *op.Set, cfg Config) *Service {
	svc := &Service{cfg: cfg}
	r := set.Under("analytics")
	svc.SLO = op.Add(r, "slo", "GET /api/slo", svc.slo, op.Needs(access.DeliveriesRead),
		"Get the SLO report",
		op.Details("A delivery counts with its last known outcome, in the period in which it was due. Groups are sorted worst first. An agency's key gets the report for its own weddings, but not by publisher. Any other API key without access to all owners must use by=integration. If ClickHouse is unavailable, reports by overall, vendor and integration fall back to the nodes' counts for the last hour. The source field shows which data was used."))
	svc.Series = op.Add(r, "slo-series", "GET /api/slo/series", svc.series, op.Needs(access.DeliveriesRead),
		"Get SLO results over time",
		op.Details("Returns the series for one group. An agency's key gets the series for its own weddings. Any other API key without access to all owners can query only its own integrations."))
	op.Add(r, "summary", "GET /api/summary", svc.summary, op.Needs(access.DeliveriesRead),
		"Summarize deliveries by integration")

	svc.Live = op.Add(r, "live", "GET /api/live", svc.live, op.Needs(access.DeliveriesRead),
		"Get live counts for the last hour",
		op.Details("Does not need ClickHouse. Counts are incomplete after a restart, and a successful replay does not cancel the earlier failure. An API key without access to all owners must use by=integration."))

	r = set.Under("audit")
	svc.Audit = op.Add(r, "find-audit", "GET /api/audit", svc.findAudit, op.Needs(access.AuditRead),
		"Search the audit log, newest first",
		op.Details(op.LagNote+" Not available to API keys that are restricted to some channels and have no owner."))

	r = set.Under("about")
	svc.Incidents = op.Add(r, "incidents", "GET /api/incidents", svc.incidents, op.Needs(access.IntegrationsRead),
		"List active incidents, most severe first",
		op.Details("These are the incidents shown on the admin page and in alerts. Each vendor has at most one. Node incidents require the scope "+string(access.StatusRead)+"."))
	return svc
}
