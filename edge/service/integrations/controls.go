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
	"github.com/wedsync/wedsync/edge/op"
	"github.com/wedsync/wedsync/edge/problem"
	"github.com/wedsync/wedsync/edge/service/visible"
)

// PauseInput names the integration to pause.
type PauseInput struct {
	ID   string `path:"id" doc:"The integration."`
	Body PauseInputBody
}

// PauseInputBody is the body of a [PauseInput].
type PauseInputBody struct {
	Reason string `json:"reason" minLength:"1" maxLength:"500" doc:"The reason for the pause, shown to other admins."`
}

// SecretsInput has new values for an integration's secrets.
type SecretsInput struct {
	ID string `path:"id" doc:"The integration."`
	Overlap
	Body map[string]event.Secret `doc:"New values by name. Omitted secrets are unchanged. An empty value removes the secret."`
}

// RotateInput names the secret to generate.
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

// MadeSecret is a generated secret.
type MadeSecret struct {
	Name   string `json:"name"`
	Secret string `json:"secret" doc:"Enter this value in the vendor's system. It is shown only once."`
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
