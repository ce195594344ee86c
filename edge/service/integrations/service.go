// Package integrations connects vendors, and controls, tests and reports on those connections.
package integrations

import (
	"context"
	"time"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/pipeline/resend"
	"github.com/wedsync/wedsync/actors/planning/contacts"
	"github.com/wedsync/wedsync/actors/planning/mailbox"
	"github.com/wedsync/wedsync/actors/registry"
	"github.com/wedsync/wedsync/actors/routing"
	"github.com/wedsync/wedsync/edge/eventtypes"
	"github.com/wedsync/wedsync/edge/ingest"
	"github.com/wedsync/wedsync/edge/op"
	"github.com/wedsync/wedsync/edge/service/mappings"
	"github.com/wedsync/wedsync/edge/service/settings"
)

// Config holds the service's dependencies.
type Config struct {
	Registry   *registry.Registry
	Contacts   *contacts.Service
	EventTypes *eventtypes.Catalogue
	Mappings   *mappings.Service
	Settings   *settings.Service
	Engine     Engine
	Log        Log
	Publisher  ingest.Preparer
	Audit      *op.Audit
	Now        func() time.Time
	Limits     event.Limits // the node's, which an owner cannot exceed
}

// Engine is implemented by *actors.System.
type Engine interface {
	Health(ctx context.Context, id string) (event.Health, error)
	HealthsOf(ctx context.Context, ids []string) []event.Health
	ResetBreaker(ctx context.Context, id string) error
	Reinstate(ctx context.Context, id string) error
	Test(ctx context.Context, id, eventType string) (event.Attempt, error)
	TestMailbox(ctx context.Context, id string) (mailbox.RoundTrip, error)
	Tell(ctx context.Context, entry *registry.Entry, ev event.Event) (event.Attempt, error)
	Preview(ev *event.Event, id string) (routing.Preview, error)
	Backfill(ctx context.Context, id string, b resend.Backfill) (resend.BackfillPart, error)
	SyncClientProfiles(ctx context.Context, id, syncID string, profiles []event.Profile) (event.ProfileSync, error)
	ClientProfileSync(ctx context.Context, id, syncID string) (event.ProfileSync, error)
}

// Log is implemented by *journal.Journal.
type Log interface {
	EventAt(ctx context.Context, seq uint64) (*event.Event, error)
	DeadCounts(ctx context.Context) (map[string]uint64, error)
}

// Service has the operations. Its fields are those that in-process callers use. It is safe for concurrent use.
type Service struct {
	Pause         op.Func[PauseInput, Integration]
	Resume        op.Func[Ref, Integration]
	ResetBreaker  op.Func[Ref, event.Health]
	Reinstate     op.Func[Ref, event.Health]
	Test          op.Func[TestInput, event.Attempt]
	TestMailbox   op.Func[Ref, mailbox.RoundTrip]
	SetSecrets    op.Func[SecretsInput, Integration]
	RotateSecret  op.Func[RotateInput, MadeSecret]
	RetireSecrets op.Func[Ref, Integration]
	Health        op.Func[Ref, event.Health]
	Healths       op.Func[HealthFilter, op.Page[event.Health]]
	List          op.Func[Filter, op.Page[Integration]]
	Get           op.Func[Ref, Integration]
	Create        op.Func[op.Body[Integration], Integration]
	Put           op.Func[PutInput, Integration]
	Delete        op.Action[Ref]
	Preview       op.Func[PreviewInput, routing.Preview]

	cfg Config
}

// New declares the operations in set.
func New(set *op.Set, cfg Config) *Service {
	svc := &Service{cfg: cfg}
	svc.declareIntegrations(set.Under("integrations"))
	svc.declareVendors(set.Under("integrations"))
	svc.declareControls(set.Under("integrations"))
	svc.declarePreviews(set.Under("integrations"))
	svc.declareCheck(set.Under("integrations"))
	svc.declareProfiles(set.Under("integrations"))
	svc.declareBackfill(set.Under("integrations"))
	return svc
}

// tagged gives a response the ETag of its integration.
func tagged() op.Option { return op.Tagged(func(in *Integration) uint64 { return in.Revision }) }

// DefaultLimits returns the node's limits, which apply if neither an integration nor its vendor sets one.
func (svc *Service) DefaultLimits() event.Limits { return svc.cfg.Limits }
