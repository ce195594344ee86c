package api

import (
	"context"
	"errors"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/wedsync/wedsync/actors/adapter"
	"github.com/wedsync/wedsync/actors/adapter/contract"
	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/registry"
	"github.com/wedsync/wedsync/edge/access"
	"github.com/wedsync/wedsync/edge/problem"
)

type pauseInput struct {
	ID   string `path:"id" doc:"The integration."`
	Body struct {
		Reason string `json:"reason" minLength:"1" maxLength:"500" doc:"The reason for the pause, shown to other admins."`
	}
}

type testInput struct {
	ID   string `path:"id" doc:"The integration."`
	Body struct {
		Type string `json:"type,omitempty" doc:"The event type of the sample; see /api/vendors. Default: the vendor's first sample."`
	}
}

type secretsInput struct {
	ID string `path:"id" doc:"The integration."`
	Overlap
	Body map[string]event.Secret `doc:"New values by name. Omitted secrets are unchanged. An empty value removes the secret."`
}

type rotateInput struct {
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
func (a *API) replaceSecrets(ctx context.Context, id string, values map[string]event.Secret, o Overlap) error {
	if err := a.checkSecretsRedirect(callerOf(ctx), id, values); err != nil {
		return err
	}
	var at time.Time // zero schedules no end
	if o.Overlap != "" && o.Overlap != "now" {
		d, err := event.ParseSpan(o.Overlap)
		if err != nil || d <= 0 {
			return problem.New(problem.FieldInvalid, "overlap %.40q must be a duration such as 7d or 12h, or now", o.Overlap)
		}
		at = a.cfg.Now().Add(d).UTC().Truncate(time.Second)
	}
	set := a.cfg.Controls.SetSecrets
	if o.Overlap == "now" { // the caller means to replace the current value, which a repeated file does not
		set = a.cfg.Controls.ForceSecrets
	}
	if err := set(ctx, id, values); err != nil {
		return err
	}
	if o.Overlap == "now" {
		return a.cfg.Controls.RetireSecrets(ctx, id)
	}
	return a.cfg.Controls.RetireSecretsAt(ctx, id, at)
}

type madeSecret struct {
	Name   string `json:"name"`
	Secret string `json:"secret" doc:"Enter this value in the vendor's system. It is shown only once."`
}

type healthsInput struct {
	After string      `query:"after" doc:"Pagination cursor: the value of next from the previous page."`
	Limit int         `query:"limit" default:"1000" minimum:"1" maximum:"20000" doc:"The maximum number of items to return."`
	State event.State `query:"state" doc:"Filters by state."`
}

func (a *API) routeControls(r router) {
	handle(r, "pause-integration", "POST /api/integrations/{id}/pause", a.pause, needs(access.IntegrationsWrite),
		"Pause an integration and queue its deliveries")
	handle(r, "resume-integration", "POST /api/integrations/{id}/resume", a.resume, needs(access.IntegrationsWrite),
		"Resume an integration, starting with its pending deliveries")
	handle(r, "reset-breaker", "POST /api/integrations/{id}/reset-breaker", a.resetBreaker, needs(access.IntegrationsWrite),
		"Close the circuit breaker and retry pending deliveries now")
	handle(r, "reinstate-integration", "POST /api/integrations/{id}/reinstate", a.reinstate, needs(access.IntegrationsWrite),
		"Reinstate a suspended integration")
	handle(r, "test-integration", "POST /api/integrations/{id}/test", a.test, needs(access.IntegrationsWrite),
		"Send a sample event to the vendor and return the result",
		details("The vendor receives a real message whose event id begins with test-. The message bypasses the integration's circuit breaker, rate limits and pause, and is not recorded as a delivery. "+
			"If the integration shares an account, the message obeys that account's state and rate limit, and counts toward the owner's message budget."))
	handle(r, "test-mailbox", "POST /api/integrations/{id}/test-mailbox", a.testMailbox, needs(access.IntegrationsWrite),
		"Send a mail to an account's own address, and wait for it in the account's mailbox", timeout(mailboxTestTimeout),
		details("The integration needs the setting imap_host. The request waits up to 30 seconds for the mail."))
	handle(r, "set-secrets", "PUT /api/integrations/{id}/secrets", a.setSecrets, needs(access.SecretsWrite),
		"Set secrets",
		details("Secrets cannot be read back. The previous values still verify incoming webhooks until the overlap ends or the secrets change again."))
	handle(r, "rotate-secret", "POST /api/integrations/{id}/secrets/{name}/rotate", a.rotateSecret, needs(access.SecretsWrite),
		"Generate a new secret and show it once", returnsSecret,
		details("Applies to secrets marked makeable in /api/vendors. Outgoing requests are signed with both the new and the old secret, and both verify incoming webhooks, "+
			"until the overlap ends, the secrets change again or the old ones are retired."))
	handle(r, "retire-secrets", "POST /api/integrations/{id}/secrets/retire", a.retireSecrets, needs(access.SecretsWrite),
		"Finish a rotation by invalidating the old secrets")
	handle(r, "integration-health", "GET /api/integrations/{id}/health", a.health, needs(access.IntegrationsRead),
		"Get an integration's health")
	handle(r, "integrations-health", "GET /api/integrations/health", a.healths, needs(access.IntegrationsRead),
		"List the health of all integrations")
}

// control runs do as an audited action on an integration that the caller may change, and responds with result.
func control[O any](ctx context.Context, a *API, action, id string, do func(context.Context, string) error, result func(context.Context, *idInput) (*O, error)) (_ *O, err error) {
	defer a.onIntegration(ctx, action, id)("", &err)
	if _, err := a.changeable(ctx, id); err != nil {
		return nil, err
	}
	if err := do(ctx, id); err != nil {
		return nil, notFoundAsProblem(err, id)
	}
	return result(ctx, &idInput{id})
}

func (a *API) pause(ctx context.Context, in *pauseInput) (*tagged[integration], error) {
	pause := func(ctx context.Context, id string) error {
		return a.configWriter(ctx).Pause(ctx, id, event.Pause{Reason: in.Body.Reason, By: callerOf(ctx).Actor(), At: a.cfg.Now().UTC()})
	}
	return control(ctx, a, "integration.pause", in.ID, pause, a.getIntegration)
}

func (a *API) resume(ctx context.Context, in *idInput) (*tagged[integration], error) {
	resume := func(ctx context.Context, id string) error {
		if err := a.configWriter(ctx).Resume(ctx, id); err != nil {
			return err
		}
		if a.registry != nil && a.registry.IsAccount(id) { // its automatic pause is in its circuit breaker
			return a.cfg.Engine.ResetBreaker(ctx, id)
		}
		return nil
	}
	return control(ctx, a, "integration.resume", in.ID, resume, a.getIntegration)
}

func (a *API) resetBreaker(ctx context.Context, in *idInput) (*body[event.Health], error) {
	return control(ctx, a, "integration.reset_breaker", in.ID, a.cfg.Engine.ResetBreaker, a.health)
}

func (a *API) reinstate(ctx context.Context, in *idInput) (*body[event.Health], error) {
	return control(ctx, a, "integration.reinstate", in.ID, a.cfg.Engine.Reinstate, a.health)
}

func (a *API) test(ctx context.Context, in *testInput) (_ *body[event.Attempt], err error) {
	var result event.Attempt
	done := a.onIntegration(ctx, "integration.test", in.ID)
	defer func() { done(strings.TrimSpace(result.Verdict+" "+result.Reason), &err) }()
	e, err := a.changeable(ctx, in.ID)
	if err != nil {
		return nil, err
	}
	result, err = a.sendSample(ctx, e, in.Body.Type)
	if errors.Is(err, contract.ErrUntestable) {
		return nil, problem.New(problem.FieldInvalid, "%v", err)
	}
	if err == nil && !callerOf(ctx).Bound() {
		a.noteTest(ctx, in.ID, result.Verdict != string(event.Delivered))
	}
	return &body[event.Attempt]{result}, err
}

func (a *API) setSecrets(ctx context.Context, in *secretsInput) (_ *tagged[integration], err error) {
	names := slices.Sorted(maps.Keys(in.Body))
	defer a.onIntegration(ctx, "integration.set_secrets", in.ID)(truncate(strings.Join(names, " "), 500), &err)
	if _, err := a.changeable(ctx, in.ID); err != nil {
		return nil, err
	}
	if len(names) == 0 {
		return nil, problem.New(problem.SecretsInvalid, "at least one secret is required")
	}
	if err := a.replaceSecrets(ctx, in.ID, in.Body, in.Overlap); err != nil {
		if invalid, ok := errors.AsType[*registry.InvalidError](err); ok {
			p := invalidProblem(invalid)
			return nil, withFields(problem.New(problem.SecretsInvalid, "%s", p.Detail), p.Errors...)
		}
		return nil, notFoundAsProblem(err, in.ID)
	}
	return a.getIntegration(ctx, &idInput{in.ID})
}

func (a *API) rotateSecret(ctx context.Context, in *rotateInput) (_ *body[madeSecret], err error) {
	defer a.onIntegration(ctx, "integration.rotate_secret", in.ID)(truncate(in.Name, 100), &err)
	e, err := a.changeable(ctx, in.ID)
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
	err = a.replaceSecrets(ctx, in.ID, map[string]event.Secret{in.Name: made}, in.Overlap)
	if invalid, ok := errors.AsType[*event.FieldError](err); ok && invalid.Field == SecretField+in.Name {
		return nil, problem.New(problem.Conflict, "the secret from this form has since been replaced; open the page again to generate another")
	}
	if err != nil {
		return nil, notFoundAsProblem(err, in.ID)
	}
	return &body[madeSecret]{madeSecret{in.Name, made.Reveal()}}, nil
}

func (a *API) retireSecrets(ctx context.Context, in *idInput) (*tagged[integration], error) {
	return control(ctx, a, "integration.retire_secrets", in.ID, a.cfg.Controls.RetireSecrets, a.getIntegration)
}

func truncate(s string, n int) string { return s[:min(len(s), n)] }

// Pause pauses an integration (pause-integration).
func (l Local) Pause(ctx context.Context, id, reason string) error {
	in := &pauseInput{ID: id}
	in.Body.Reason = reason
	return errOf(call(ctx, l, "pause-integration", l.api.pause, in))
}

// Resume resumes a paused integration (resume-integration).
func (l Local) Resume(ctx context.Context, id string) error {
	return errOf(call(ctx, l, "resume-integration", l.api.resume, &idInput{id}))
}

// ResetBreaker closes an integration's circuit breaker (reset-breaker).
func (l Local) ResetBreaker(ctx context.Context, id string) error {
	return errOf(call(ctx, l, "reset-breaker", l.api.resetBreaker, &idInput{id}))
}

// Reinstate reinstates a suspended integration (reinstate-integration).
func (l Local) Reinstate(ctx context.Context, id string) error {
	return errOf(call(ctx, l, "reinstate-integration", l.api.reinstate, &idInput{id}))
}

// Test sends the vendor's first sample event (test-integration).
func (l Local) Test(ctx context.Context, id string) (event.Attempt, error) {
	return l.TestType(ctx, id, "")
}

// SetSecrets sets an integration's secrets (set-secrets).
func (l Local) SetSecrets(ctx context.Context, id string, values map[string]event.Secret) error {
	return errOf(call(ctx, l, "set-secrets", l.api.setSecrets, &secretsInput{ID: id, Body: values}))
}

// RotateSecret generates a new secret (rotate-secret). The secret cannot be retrieved later.
func (l Local) RotateSecret(ctx context.Context, id, name string) (event.Secret, error) {
	made, err := bodyOf(call(ctx, l, "rotate-secret", l.api.rotateSecret, &rotateInput{ID: id, Name: name}))
	return event.SecretOf(made.Secret), err
}

// RetireSecrets invalidates an integration's old secrets (retire-secrets).
func (l Local) RetireSecrets(ctx context.Context, id string) error {
	return errOf(call(ctx, l, "retire-secrets", l.api.retireSecrets, &idInput{id}))
}

// TestType sends the sample of an event type to the vendor (test-integration). An empty type selects the
// vendor's first sample.
func (l Local) TestType(ctx context.Context, id, eventType string) (event.Attempt, error) {
	in := &testInput{ID: id}
	in.Body.Type = eventType
	return bodyOf(call(ctx, l, "test-integration", l.api.test, in))
}
