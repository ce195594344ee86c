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
	Now             func() time.Time
	Logger          zerolog.Logger
}

// Engine is implemented by *actors.System.
type Engine interface {
	Live(ctx context.Context, q live.Query) (sum live.Report, silent []string)
	Late(ctx context.Context, by analytics.Dimension) map[string]uint64
}

// Analytics is implemented by *analytics.Store.
type Analytics interface {
	SLO(ctx context.Context, q analytics.SLOQuery) (analytics.SLOReport, error)
	Series(ctx context.Context, q analytics.SLOQuery, key string) (analytics.SLOSeries, error)
	Summary(ctx context.Context, since time.Time) ([]analytics.IntegrationSummary, error)
	Audit(ctx context.Context, q analytics.AuditQuery) ([]analytics.AuditRow, analytics.Cursor, error)
}

// Service has the operations. Its fields are those that in-process callers use. It is safe for concurrent use.
type Service struct {
	Live      op.Func[LiveInput, LiveReport]
	Incidents op.Func[op.None, op.Page[alerts.Incident]]
	Audit     op.Func[AuditFilter, op.Page[analytics.AuditRow]]
	SLO       op.Func[SLOInput, analytics.SLOReport]
	Series    op.Func[SeriesInput, analytics.SLOSeries]

	cfg           Config
	analyticsDown atomic.Bool // the last SLO query to ClickHouse failed, and that was logged
}

// New declares the operations in set.
func New(set *op.Set, cfg Config) *Service {
	svc := &Service{cfg: cfg}
	svc.declareAnalytics(set.Under("analytics"))
	svc.declareLive(set.Under("analytics"))
	svc.declareAudit(set.Under("audit"))
	svc.declareIncidents(set.Under("about"))
	return svc
}
