// Package integrations connects vendors, and controls, tests and reports on those connections.
package integrations

import (
	"context"
	"net/http"
	"time"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/pipeline/resend"
	"github.com/wedsync/wedsync/actors/planning/contacts"
	"github.com/wedsync/wedsync/actors/planning/mailbox"
	"github.com/wedsync/wedsync/actors/planning/weddings"
	"github.com/wedsync/wedsync/actors/registry"
	"github.com/wedsync/wedsync/actors/routing"
	"github.com/wedsync/wedsync/cluster/journal/eventlog"
	"github.com/wedsync/wedsync/edge/access"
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
	Weddings   *weddings.Client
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
	FindEvent(ctx context.Context, id, pattern string) ([]*event.Event, error)
	Preview(ev *event.Event, id string) (routing.Preview, error)
	Backfill(ctx context.Context, id string, b resend.Backfill) (resend.BackfillPart, error)
	Resend(ctx context.Context, run *resend.Run) error
	SyncClientProfiles(ctx context.Context, id, syncID string, profiles []event.Profile) (event.ProfileSync, error)
	ClientProfileSync(ctx context.Context, id, syncID string) (event.ProfileSync, error)
}

// Log is implemented by *journal.Journal.
type Log interface {
	EventAt(ctx context.Context, seq uint64) (*event.Event, error)
	HistoryFrom(ctx context.Context, pattern string, after uint64, limit int) ([]eventlog.Entry, error)
	DeadCounts(ctx context.Context) (map[string]uint64, error)
}

// Service has the operations. Its fields are those that in-process callers use. It is safe for concurrent use.
type Service struct {
	List          op.Func[Filter, op.Page[Integration]]
	Get           op.Func[Ref, Integration]
	Create        op.Func[op.Body[Integration], Integration]
	Put           op.Func[PutInput, Integration]
	Delete        op.Action[Ref]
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
	Resend        op.Func[ResendInput, ResendProgress]

	cfg Config
}

// New declares the operations in set.
func New(set *op.Set, cfg Config) *Service {
	svc := &Service{cfg: cfg}
	r := set.Under("integrations")
	svc.List = op.Add(r, "list-integrations", "GET /api/integrations", svc.listIntegrations, op.Needs(access.IntegrationsRead),
		"List integrations")
	svc.Get = op.Add(r, "get-integration", "GET /api/integrations/{id}", svc.getIntegration, op.Needs(access.IntegrationsRead),
		"Get an integration", tagged())
	svc.Create = op.Add(r, "create-integration", "POST /api/integrations", svc.createIntegration, op.Needs(access.IntegrationsWrite),
		"Create an integration with a generated id", tagged(), op.Responds(http.StatusCreated))
	svc.Put = op.Add(r, "put-integration", "PUT /api/integrations/{id}", svc.putAndOfferResend, op.Needs(access.IntegrationsWrite),
		"Create or replace an integration", tagged(),
		op.Details("Secrets are set in a separate request. Until then, the problems field lists the missing ones. An API key that is bound to an owner "+
			"can only replace existing integrations here, and must use POST to create one."))
	svc.Delete = op.AddAction(r, "delete-integration", "DELETE /api/integrations/{id}", svc.deleteIntegration, op.Needs(access.IntegrationsWrite),
		"Delete an integration and its secrets",
		op.Details("Its pending deliveries are skipped."))

	op.Add(r, "vendors", "GET /api/vendors", svc.vendors, op.Needs(),
		"List vendors and the settings that each requires")

	svc.Pause = op.Add(r, "pause-integration", "POST /api/integrations/{id}/pause", svc.pause, op.Needs(access.IntegrationsWrite),
		"Pause an integration and queue its deliveries", tagged())
	svc.Resume = op.Add(r, "resume-integration", "POST /api/integrations/{id}/resume", svc.resume, op.Needs(access.IntegrationsWrite),
		"Resume an integration, starting with its pending deliveries", tagged())
	svc.ResetBreaker = op.Add(r, "reset-breaker", "POST /api/integrations/{id}/reset-breaker", svc.resetBreaker, op.Needs(access.IntegrationsWrite),
		"Close the circuit breaker and retry pending deliveries now")
	svc.Reinstate = op.Add(r, "reinstate-integration", "POST /api/integrations/{id}/reinstate", svc.reinstate, op.Needs(access.IntegrationsWrite),
		"Reinstate a suspended integration")
	svc.Test = op.Add(r, "test-integration", "POST /api/integrations/{id}/test", svc.test, op.Needs(access.IntegrationsWrite),
		"Send a sample event to the vendor and return the result",
		op.Details("The vendor receives a real message whose event id begins with test-. The message bypasses the integration's circuit breaker, rate limits and pause, and is not recorded as a delivery. "+
			"If the integration shares an account, the message obeys that account's state and rate limit, and counts toward the owner's message budget."))
	svc.TestMailbox = op.Add(r, "test-mailbox", "POST /api/integrations/{id}/test-mailbox", svc.testMailbox, op.Needs(access.IntegrationsWrite),
		"Send a mail to an account's own address, and wait for it in the account's mailbox", op.Timeout(mailboxTestTimeout),
		op.Details("The integration needs the setting imap_host. The request waits up to 30 seconds for the mail."))
	svc.SetSecrets = op.Add(r, "set-secrets", "PUT /api/integrations/{id}/secrets", svc.setSecrets, op.Needs(access.SecretsWrite),
		"Set secrets", tagged(),
		op.Details("Secrets cannot be read back. The previous values still verify incoming webhooks until the overlap ends or the secrets change again."))
	svc.RotateSecret = op.Add(r, "rotate-secret", "POST /api/integrations/{id}/secrets/{name}/rotate", svc.rotateSecret, op.Needs(access.SecretsWrite),
		"Generate a new secret and show it once", op.ReturnsSecret,
		op.Details("Applies to secrets marked makeable in /api/vendors. Outgoing requests are signed with both the new and the old secret, and both verify incoming webhooks, "+
			"until the overlap ends, the secrets change again or the old ones are retired."))
	svc.RetireSecrets = op.Add(r, "retire-secrets", "POST /api/integrations/{id}/secrets/retire", svc.retireSecrets, op.Needs(access.SecretsWrite),
		"Finish a rotation by invalidating the old secrets", tagged())
	svc.Health = op.Add(r, "integration-health", "GET /api/integrations/{id}/health", svc.health, op.Needs(access.IntegrationsRead),
		"Get an integration's health")
	svc.Healths = op.Add(r, "integrations-health", "GET /api/integrations/health", svc.healths, op.Needs(access.IntegrationsRead),
		"List the health of all integrations")

	op.Add(r, "preview-integration", "POST /api/integrations/{id}/preview", svc.previewIntegration, op.Needs(access.IntegrationsRead, access.ChannelsRead),
		"Preview the request that an event would produce", op.ReadOnly,
		op.Details("If the event would not be sent, the response gives the reason. Secrets and values derived from them are masked. Nothing is sent or stored. The real request also has HTTP headers such as User-Agent and Content-Length."))

	op.Add(r, "check-configuration", "POST /api/check", svc.checkConfiguration, op.Needs(access.IntegrationsRead, access.MappingsRead),
		"Validate integrations and mappings", op.ReadOnly, op.MaxBody(16<<20),
		op.Details("Returns the errors that storing each integration, its secrets and each mapping would produce. Nothing is stored."))

	op.Add(r, "sync-client-profiles", "POST /api/integrations/{id}/client-profiles/sync", svc.syncProfiles, op.Needs(access.ProfilesSync),
		"Sync client profiles to the vendor", op.Responds(http.StatusAccepted),
		op.Details("Returns each client's status once the sync is durably stored. Get the sync to follow its progress. Each profile is a separate delivery: "+
			"it is ordered per client, signed, retried, and dead-lettered if the vendor rejects it. A profile that the vendor already has is reported as unchanged "+
			"and is not sent. An invalid profile fails individually and names the field; the request fails only if all profiles are invalid. See /api/vendors for the vendors that support profiles."))
	op.Add(r, "get-client-profile-sync", "GET /api/integrations/{id}/client-profiles/sync/{syncId}", svc.profileSync, op.Needs(access.ProfilesSync),
		"Get the status of a client profile sync",
		op.Details("A sync is kept for a week after its last change."))

	svc.Resend = op.Add(r, "resend-integration", "POST /api/integrations/{id}/resend", svc.resend, op.Needs(access.IntegrationsWrite),
		"Send a system its upcoming weddings again",
		op.Details("Use this after the system has missed deliveries, for example at a wrong URL. It gets the current state of each upcoming wedding that it may receive. "+
			"With since, it also gets that period's events, as in a backfill. The response is returned once one part is stored. While it has next, repeat the request with after set to that value. "+
			"Repeating a part without an Idempotency-Key sends it twice, but never leaves the system with an older state."))
	op.Add(r, "backfill-integration", "POST /api/integrations/{id}/backfill", svc.backfill, op.Needs(access.IntegrationsWrite),
		"Resend recent events to an integration",
		op.Details("Use this for a new or repaired integration. It sends, in order, the events that the current mappings route to the integration, including those already sent. "+
			"The response is returned once one batch is stored. To continue, repeat the request with run, since and until from the response, and after set to next. An event is skipped if "+
			"the recipient was sent newer values of everything in it after until. Repeating a batch within ten minutes, or within a day with an Idempotency-Key, sends no duplicates."))
	return svc
}

// tagged gives a response the ETag of its integration.
func tagged() op.Option { return op.Tagged(func(in *Integration) uint64 { return in.Revision }) }

// DefaultLimits returns the node's limits, which apply if neither an integration nor its vendor sets one.
func (svc *Service) DefaultLimits() event.Limits { return svc.cfg.Limits }
