// Package deliveries finds pending, finished and dead-lettered deliveries, and replays them.
package deliveries

import (
	"context"
	"time"

	"github.com/rs/zerolog"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/monitoring/incidents"
	"github.com/wedsync/wedsync/actors/monitoring/status"
	"github.com/wedsync/wedsync/actors/planning/weddings"
	"github.com/wedsync/wedsync/actors/registry"
	"github.com/wedsync/wedsync/analytics"
	"github.com/wedsync/wedsync/cluster/journal"
	"github.com/wedsync/wedsync/edge/op"
)

// Config holds the service's dependencies.
type Config struct {
	Registry        *registry.Registry
	Weddings        *weddings.Client
	Incidents       *incidents.Finder
	Engine          Engine
	Log             Log
	Analytics       func() Analytics // returns nil while there is no store
	AnalyticsStarts func() bool      // the store will be available soon
	Audit           *op.Audit
	Now             func() time.Time
	Logger          zerolog.Logger
}

// Engine is implemented by *actors.System.
type Engine interface {
	FindEvent(ctx context.Context, id, pattern string) ([]*event.Event, error)
	Progress(ctx context.Context, events []*event.Event, wait time.Duration, sees func(integration, channel string) bool) ([]status.Progress, error)
	Explain(ctx context.Context, deliveries []*status.Progress)
	GiveUp(ctx context.Context, id, delivery string) error
	Replay(ctx context.Context, seq uint64) (*event.Delivery, error)
}

// Log is implemented by *journal.Journal.
type Log interface {
	EventAt(ctx context.Context, seq uint64) (*event.Event, error)
	DeadLetters(ctx context.Context, q journal.DeadQuery) ([]journal.StoredDeadLetter, error)
	DeadLetter(ctx context.Context, seq uint64) (*journal.StoredDeadLetter, error)
	RemoveDeadLetter(ctx context.Context, seq uint64) error
	DeadCounts(ctx context.Context) (map[string]uint64, error)
}

// Analytics is implemented by *analytics.Store.
type Analytics interface {
	Deliveries(ctx context.Context, q analytics.DeliveryQuery) ([]analytics.DeliveryRow, analytics.Cursor, error)
	Attempts(ctx context.Context, deliveryID string) ([]analytics.AttemptRow, error)
	Receipts(ctx context.Context, deliveryID string) ([]analytics.ReceiptRow, error)
	Messages(ctx context.Context, deliveryID string) ([]analytics.MessageRow, error)
}

// Service has the operations. Its fields are those that in-process callers use. It is safe for concurrent use.
type Service struct {
	DeadLetters op.Func[DeadPage, BuriedLetters]
	DeadLetter  op.Func[DeadRef, BuriedLetter]
	Replay      op.Func[DeadRef, Replayed]
	ReplayMany  op.Func[op.Body[ReplayManyInputBody], ReplayedMany]
	Discard     op.Action[DeadRef]
	FindWaiting op.Func[WaitingFilter, op.Page[WaitingDelivery]]
	GiveUp      op.Action[Ref]
	Find        op.Func[Filter, op.Page[analytics.DeliveryRow]]
	Get         op.Func[Ref, Traced]

	cfg Config
}

// New declares the operations in set.
func New(set *op.Set, cfg Config) *Service {
	svc := &Service{cfg: cfg}
	svc.declareDead(set.Under("dead letters"))
	svc.declareDeliveries(set.Under("deliveries"))
	svc.declareProgress(set.Under("deliveries"))
	svc.declareWaiting(set.Under("deliveries"))
	return svc
}
