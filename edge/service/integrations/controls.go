package integrations

import (
	"context"
	"crypto/sha256"
	"errors"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/wedsync/wedsync/actors/adapter"
	"github.com/wedsync/wedsync/actors/adapter/contract"
	"github.com/wedsync/wedsync/actors/adapter/protocol"
	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/registry"
	"github.com/wedsync/wedsync/edge/access"
	"github.com/wedsync/wedsync/edge/internal/visible"
	"github.com/wedsync/wedsync/edge/op"
	"github.com/wedsync/wedsync/edge/problem"
)

type PauseInput struct {
	ID   string `path:"id" doc:"The integration."`
	Body PauseInputBody
}

// PauseInputBody is the body of a [PauseInput].
type PauseInputBody struct {
	Reason string `json:"reason" minLength:"1" maxLength:"500" doc:"The reason for the pause, shown to other admins."`
}

type TestInput struct {
	ID   string `path:"id" doc:"The integration."`
	Body TestInputBody
}

// TestInputBody is the body of a [TestInput].
type TestInputBody struct {
	Type string `json:"type,omitempty" doc:"The event type of the sample; see /api/vendors. Default: the vendor's first sample."`
}

type SecretsInput struct {
	ID string `path:"id" doc:"The integration."`
	Overlap
	Body map[string]event.Secret `doc:"New values by name. Omitted secrets are unchanged. An empty value removes the secret."`
}

type RotateInput struct {
	ID   string `path:"id" doc:"The integration."`
	Name string `path:"name" doc:"The secret, such as signing."`
	Overlap
}

// Overlap is how long an old secret stays valid alongside a new one. It is exported because huma ignores
// unexported embedded types.
type Overlap struct {
	Overlap string `query:"overlap" doc:"How long the old value stays valid alongside the new one, such as 7d. Use now to invalidate it immediately, for example after a leak. Default: until it is retired."`
}

// replaceSecrets stores new values. It retires the previous ones now, or schedules that for the end of the overlap.
func (svc *Service) replaceSecrets(ctx context.Context, id string, values map[string]event.Secret, o Overlap) error {
	if err := svc.checkSecretsRedirect(op.CallerOf(ctx), id, values); err != nil {
		return err
	}
	var at time.Time // zero schedules no end
	if o.Overlap != "" && o.Overlap != "now" {
		d, err := event.ParseSpan(o.Overlap)
		if err != nil || d <= 0 {
			return problem.New(problem.FieldInvalid, "overlap %.40q must be a duration such as 7d or 12h, or now", o.Overlap)
		}
		at = svc.cfg.Now().Add(d).UTC().Truncate(time.Second)
	}
	set := svc.cfg.Registry.SetSecrets
	if o.Overlap == "now" { // the caller means to replace the current value, which a repeated file does not
		set = svc.cfg.Registry.ForceSecrets
	}
	if err := set(ctx, id, values); err != nil {
		return err
	}
	if o.Overlap == "now" {
		return svc.cfg.Registry.RetireSecrets(ctx, id)
	}
	return svc.cfg.Registry.RetireSecretsAt(ctx, id, at)
}

type MadeSecret struct {
	Name   string `json:"name"`
	Secret string `json:"secret" doc:"Enter this value in the vendor's system. It is shown only once."`
}

type HealthFilter struct {
	After string      `query:"after" doc:"Pagination cursor: the value of next from the previous page."`
	Limit int         `query:"limit" default:"1000" minimum:"1" maximum:"20000" doc:"The maximum number of items to return."`
	State event.State `query:"state" doc:"Filters by state."`
}

func (svc *Service) declareControls(r op.Router) {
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
}

// control runs do as an audited action on an integration that the caller may change.
func (svc *Service) control(ctx context.Context, action, id string, do func(context.Context, string) error) (err error) {
	defer svc.onIntegration(ctx, action, id)("", &err)
	if _, err := visible.Changeable(ctx, svc.cfg.Registry, id); err != nil {
		return err
	}
	return visible.NotFoundAsProblem(do(ctx, id), id)
}

func (svc *Service) pause(ctx context.Context, in *PauseInput) (*Integration, error) {
	pause := func(ctx context.Context, id string) error {
		return op.ConfigWriter(ctx, svc.cfg.Registry).Pause(ctx, id, event.Pause{Reason: in.Body.Reason, By: op.CallerOf(ctx).Actor(), At: svc.cfg.Now().UTC()})
	}
	if err := svc.control(ctx, "integration.pause", in.ID, pause); err != nil {
		return nil, err
	}
	return svc.getIntegration(ctx, &Ref{in.ID})
}

func (svc *Service) resume(ctx context.Context, in *Ref) (*Integration, error) {
	resume := func(ctx context.Context, id string) error {
		if err := op.ConfigWriter(ctx, svc.cfg.Registry).Resume(ctx, id); err != nil {
			return err
		}
		if svc.cfg.Registry.IsAccount(id) { // its automatic pause is in its circuit breaker
			return svc.cfg.Engine.ResetBreaker(ctx, id)
		}
		return nil
	}
	if err := svc.control(ctx, "integration.resume", in.ID, resume); err != nil {
		return nil, err
	}
	return svc.getIntegration(ctx, &Ref{in.ID})
}

func (svc *Service) resetBreaker(ctx context.Context, in *Ref) (*event.Health, error) {
	if err := svc.control(ctx, "integration.reset_breaker", in.ID, svc.cfg.Engine.ResetBreaker); err != nil {
		return nil, err
	}
	return svc.health(ctx, &Ref{in.ID})
}

func (svc *Service) reinstate(ctx context.Context, in *Ref) (*event.Health, error) {
	if err := svc.control(ctx, "integration.reinstate", in.ID, svc.cfg.Engine.Reinstate); err != nil {
		return nil, err
	}
	return svc.health(ctx, &Ref{in.ID})
}

func (svc *Service) test(ctx context.Context, in *TestInput) (_ *event.Attempt, err error) {
	var result event.Attempt
	done := svc.onIntegration(ctx, "integration.test", in.ID)
	defer func() { done(strings.TrimSpace(result.Verdict+" "+result.Reason), &err) }()
	e, err := visible.Changeable(ctx, svc.cfg.Registry, in.ID)
	if err != nil {
		return nil, err
	}
	result, err = svc.sendSample(ctx, e, in.Body.Type)
	if errors.Is(err, contract.ErrUntestable) {
		return nil, problem.New(problem.FieldInvalid, "%v", err)
	}
	if err == nil && !op.CallerOf(ctx).Bound() {
		svc.cfg.Settings.NoteTest(ctx, in.ID, result.Verdict != string(event.Delivered))
	}
	return &result, err
}

func (svc *Service) setSecrets(ctx context.Context, in *SecretsInput) (_ *Integration, err error) {
	names := slices.Sorted(maps.Keys(in.Body))
	defer svc.onIntegration(ctx, "integration.set_secrets", in.ID)(op.Truncate(strings.Join(names, " "), 500), &err)
	if _, err := visible.Changeable(ctx, svc.cfg.Registry, in.ID); err != nil {
		return nil, err
	}
	if len(names) == 0 {
		return nil, problem.New(problem.SecretsInvalid, "at least one secret is required")
	}
	if err := svc.replaceSecrets(ctx, in.ID, in.Body, in.Overlap); err != nil {
		if invalid, ok := errors.AsType[*registry.InvalidError](err); ok {
			p := op.InvalidProblem(invalid)
			return nil, op.WithFields(problem.New(problem.SecretsInvalid, "%s", p.Detail), p.Errors...)
		}
		return nil, visible.NotFoundAsProblem(err, in.ID)
	}
	return svc.getIntegration(ctx, &Ref{in.ID})
}

func (svc *Service) rotateSecret(ctx context.Context, in *RotateInput) (_ *MadeSecret, err error) {
	defer svc.onIntegration(ctx, "integration.rotate_secret", in.ID)(op.Truncate(in.Name, 100), &err)
	e, err := visible.Changeable(ctx, svc.cfg.Registry, in.ID)
	if err != nil {
		return nil, err
	}
	vendor, err := adapter.Lookup(e.Integration.Vendor)
	if err != nil {
		return nil, err
	}
	if !slices.ContainsFunc(vendor.Describe().Secrets, func(f contract.Field) bool { return f.Name == in.Name && f.Makeable }) {
		return nil, problem.New(problem.SecretsInvalid, "%s has no secret %.80q that wedsync can generate; get the value from the vendor and set it", e.Integration.Vendor, in.Name)
	}
	made := secretFor(ctx, in.ID, in.Name)
	err = svc.replaceSecrets(ctx, in.ID, map[string]event.Secret{in.Name: made}, in.Overlap)
	if invalid, ok := errors.AsType[*event.FieldError](err); ok && invalid.Field == SecretField+in.Name {
		return nil, problem.New(problem.Conflict, "the secret from this form has since been replaced; open the page again to generate another")
	}
	if err != nil {
		return nil, visible.NotFoundAsProblem(err, in.ID)
	}
	return &MadeSecret{in.Name, made.Reveal()}, nil
}

func (svc *Service) retireSecrets(ctx context.Context, in *Ref) (*Integration, error) {
	if err := svc.control(ctx, "integration.retire_secrets", in.ID, svc.cfg.Registry.RetireSecrets); err != nil {
		return nil, err
	}
	return svc.getIntegration(ctx, &Ref{in.ID})
}

// onIntegration starts an audited action on an integration. Defer the returned function to record it.
func (svc *Service) onIntegration(ctx context.Context, action, id string) func(detail string, err *error) {
	return svc.cfg.Audit.Begin(ctx, action, id, func() map[string]string { return visible.OwnerOf(ctx, svc.cfg.Registry, id) })
}

// secretFor returns a new value for an integration's secret. If the context has a form token, the value is derived from that
// token, so that submitting the form twice rotates the secret only once. Such a token must never appear in a URL.
func secretFor(ctx context.Context, id, name string) event.Secret {
	token := op.FormToken(ctx)
	if token == "" {
		return protocol.NewSecret()
	}
	return protocol.SecretFrom(sha256.Sum256([]byte("secret\x00" + id + "\x00" + name + "\x00" + token)))
}
