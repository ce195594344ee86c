// Package deliveries finds pending, finished and dead-lettered deliveries, and replays them.
package deliveries

import (
	"context"
	"net/http"
	"time"

	"github.com/rs/zerolog"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/monitoring/incidents"
	"github.com/wedsync/wedsync/actors/monitoring/status"
	"github.com/wedsync/wedsync/actors/pipeline/resend"
	"github.com/wedsync/wedsync/actors/planning/weddings"
	"github.com/wedsync/wedsync/actors/registry"
	"github.com/wedsync/wedsync/analytics"
	"github.com/wedsync/wedsync/analytics/model"
	"github.com/wedsync/wedsync/cluster/journal/workqueue"
	"github.com/wedsync/wedsync/edge/access"
	"github.com/wedsync/wedsync/edge/op"
	"github.com/wedsync/wedsync/edge/webhook"
)

// Config holds the service's dependencies.
type Config struct {
	Registry        *registry.Registry
	Weddings        *weddings.Client
	Incidents       *incidents.Finder
	Engine          Engine
	Log             Log
	Webhooks        *webhook.Handler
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
	ResendDelivery(ctx context.Context, d *event.Delivery) (resend.Resent, error)
}

// Log is implemented by *journal.Journal.
type Log interface {
	EventAt(ctx context.Context, seq uint64) (*event.Event, error)
	DeadLetters(ctx context.Context, q workqueue.DeadQuery) ([]workqueue.StoredDeadLetter, error)
	DeadLetter(ctx context.Context, seq uint64) (*workqueue.StoredDeadLetter, error)
	RemoveDeadLetter(ctx context.Context, seq uint64) error
	RecordBounds(ctx context.Context) (first, last uint64, err error)
	Records(ctx context.Context, after uint64, limit int, wait time.Duration) ([]event.RecordEntry, error)
	DeadCounts(ctx context.Context) (map[string]uint64, error)
}

// Analytics is implemented by *analytics.Store.
type Analytics interface {
	Deliveries(ctx context.Context, q analytics.DeliveryQuery) ([]analytics.DeliveryRow, model.Cursor, error)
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
	Preview     op.Func[PreviewDeadInput, webhook.WebhookPreview]
	Discard     op.Action[DeadRef]
	Find        op.Func[Filter, op.Page[analytics.DeliveryRow]]
	Get         op.Func[Ref, Traced]
	FindWaiting op.Func[WaitingFilter, op.Page[WaitingDelivery]]
	GiveUp      op.Action[Ref]
	Resend      op.Func[ResendRef, resend.Resent]

	cfg Config
}

// New declares the operations in set.
func New(set *op.Set, cfg Config) *Service {
	svc := &Service{cfg: cfg}
	r := set.Under("dead letters")
	svc.DeadLetters = op.Add(r, "list-dead-letters", "GET /api/dead-letters", svc.listDead, op.Needs(access.DeadRead),
		"List dead letters, oldest first",
		op.Details("Request bodies and event payloads are omitted. Get a single dead letter to see them. "+
			"Of the incoming webhooks with the reason unknown_name, only the first with each name is listed, unless you filter by integration or by reason."))
	svc.DeadLetter = op.Add(r, "get-dead-letter", "GET /api/dead-letters/{seq}", svc.getDead, op.Needs(access.DeadRead),
		"Get a dead letter with its event, request body and attempts",
		op.Details("The integration's secrets are masked. On the planner's channels, the payload and the body require the scope weddings:read."))
	svc.Replay = op.Add(r, "replay-dead-letter", "POST /api/dead-letters/{seq}/replay", svc.replayDead, op.Needs(access.DeadReplay),
		"Replay a dead letter, in order and with the same idempotency id", op.Responds(http.StatusAccepted))
	svc.ReplayMany = op.Add(r, "replay-dead-letters", "POST /api/dead-letters/replay", svc.replayMany, op.Needs(access.DeadReplay),
		"Replay multiple dead letters, oldest first", op.Responds(http.StatusAccepted),
		op.Details("Replays use the same lanes, circuit breakers and rate limits as other deliveries. If several dead letters change the same facts for one recipient, only the newest is sent and the others are superseded. A dead letter that cannot be encoded is kept and reported with its problem. "+
			"An incoming webhook is published with its original time. One with the reason unknown_name is left out unless the integration now reads more of it."))
	svc.Preview = op.Add(r, "preview-dead-letter", "POST /api/dead-letters/{seq}/preview", svc.previewDead, op.Needs(access.DeadRead, access.IntegrationsRead),
		"Preview the events that the replay of an incoming webhook would publish", op.ReadOnly,
		op.Details("Nothing is published or stored."))
	svc.Discard = op.AddAction(r, "discard-dead-letter", "DELETE /api/dead-letters/{seq}", svc.discardDead, op.Needs(access.DeadReplay),
		"Discard a dead letter")

	r = set.Under("deliveries")
	svc.Find = op.Add(r, "find-deliveries", "GET /api/deliveries", svc.findDeliveries, op.Needs(access.DeliveriesRead),
		"Search finished deliveries, newest first",
		op.Details(op.LagNote+" A replayed delivery appears once for each outcome."))
	svc.Get = op.Add(r, "get-delivery", "GET /api/deliveries/{id}", svc.getDelivery, op.Needs(access.DeliveriesRead),
		"Get a delivery with its attempts and receipts",
		op.Details(op.LagNote))

	op.Add(r, "event-progress", "GET /api/events/{id}", svc.eventProgress, op.Needs(access.DeliveriesRead),
		"Get the delivery status of an event", op.Timeout(MaxWait+op.MaxWork),
		op.Details("Shows whether each delivery is pending (with its last error and next attempt), delivered or dead-lettered. "+
			"The status comes from the log. ClickHouse is needed only for older deliveries whose results the log no longer has."))

	svc.FindWaiting = op.Add(r, "find-waiting", "GET /api/deliveries/waiting", svc.findWaiting, op.Needs(access.DeliveriesRead),
		"Search pending deliveries, oldest first",
		op.Details("Searches the 10,000 oldest pending deliveries, and omits those pending for less than a second. The data may be a few seconds old."))
	svc.GiveUp = op.AddAction(r, "give-up-delivery", "POST /api/deliveries/{id}/give-up", svc.giveUp, op.Needs(access.DeadReplay),
		"Make a pending delivery a dead letter", op.Responds(http.StatusAccepted),
		op.Details("The deliveries behind it are then sent. The dead letter has the reason given_up, and can be replayed."))
	svc.Resend = op.Add(r, "resend-delivery", "POST /api/deliveries/{id}/resend", svc.resend, op.Needs(access.DeliveriesRead, access.IntegrationsWrite),
		"Send a system a finished delivery again", op.Responds(http.StatusAccepted),
		op.Details("The event keeps its id. The delivery gets a new one, so that a receiver that deduplicates by webhook-id accepts it. "+
			"It uses the current mappings and settings. In place of an update or a correction, the system gets the wedding's current state."))
	return svc
}
