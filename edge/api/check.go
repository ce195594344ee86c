package api

import (
	"cmp"
	"context"
	"encoding/json"

	"github.com/wedsync/wedsync/actors/adapter"
	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/edge/access"
	"github.com/wedsync/wedsync/edge/problem"
)

type checkInput struct {
	Body struct {
		Integrations []integration                      `json:"integrations,omitempty" doc:"Integrations to validate, in the format for PUT."`
		Secrets      map[string]map[string]event.Secret `json:"secrets,omitempty" doc:"Secrets to validate, by integration id."`
		Mappings     []mapping                          `json:"mappings,omitempty" doc:"Mappings to validate, as if the integrations above were already stored."`
	}
}

// refused is an integration or mapping that would be rejected, with the reason.
type refused struct {
	Kind   string          `json:"kind" enum:"integration,mapping"`
	ID     string          `json:"id"`
	Code   string          `json:"code" doc:"See /api/problems."`
	Detail string          `json:"detail"`
	Errors []problem.Field `json:"errors,omitempty"`
}

type checkReport struct {
	Refused []refused `json:"refused" nullable:"false" doc:"Empty if everything is valid."`
}

func (a *API) routeCheck(r router) {
	handle(r, "check-configuration", "POST /api/check", a.checkConfiguration, needs(access.IntegrationsRead, access.MappingsRead),
		"Validate integrations and mappings", readOnly, maxBody(16<<20),
		details("Returns the errors that storing each integration, its secrets and each mapping would produce. Nothing is stored."))
}

func (a *API) checkConfiguration(ctx context.Context, in *checkInput) (*body[checkReport], error) {
	out := checkReport{Refused: []refused{}}
	note := func(kind, id string, err error) {
		if err != nil {
			p := problemOf(err)
			out.Refused = append(out.Refused, refused{kind, id, p.Code, p.Detail, p.Errors})
		}
	}
	beside := make([]event.Integration, len(in.Body.Integrations))
	for i := range in.Body.Integrations {
		wanted := &in.Body.Integrations[i]
		beside[i] = wanted.event(wanted.ID)
		note("integration", wanted.ID, a.checkIntegration(ctx, beside[i], in.Body.Secrets[wanted.ID], in.Body.Mappings))
	}
	for i := range in.Body.Mappings {
		m := in.Body.Mappings[i].event(in.Body.Mappings[i].ID)
		note("mapping", m.ID, a.checkMapping(ctx, m, beside))
	}
	return &body[checkReport]{out}, nil
}

// checkIntegration returns the error that put-integration and set-secrets would return if the mappings in beside were stored.
func (a *API) checkIntegration(ctx context.Context, in event.Integration, secrets map[string]event.Secret, beside []mapping) error {
	c := callerOf(ctx)
	if err := allow(c.Caller, access.IntegrationsWrite); err != nil {
		return err
	}
	if len(secrets) > 0 {
		if err := allow(c.Caller, access.SecretsWrite); err != nil {
			return err
		}
	}
	if err := a.mayPut(c, in.ID, in.ID, "", new(uint64)); err != nil {
		return err
	}
	if err := a.admit(c, &in); err != nil {
		return err
	}
	if err := a.checkSecretsRedirect(c, in.ID, secrets); err != nil {
		return err
	}
	return cmp.Or(a.cfg.Mappings.Check(in, secrets), a.checkExposure(c, &in, beside))
}

// mayPut is like checkPut, but also returns an error if the caller cannot store an integration under the id. A
// restricted caller can only replace one.
func (a *API) mayPut(c caller, id, body, ifMatch string, revision *uint64) error {
	err := checkPut(id, body, ifMatch, revision)
	if err == nil && !a.reachable(c, id) {
		return noIntegration(id)
	}
	return err
}

// checkMapping returns the error that put-mapping would return if the integrations in beside were stored.
func (a *API) checkMapping(ctx context.Context, m event.Mapping, beside []event.Integration) error {
	c := callerOf(ctx)
	if err := allow(c.Caller, access.MappingsWrite); err != nil {
		return err
	}
	if err := a.mayPutMapping(ctx, m.ID); err != nil {
		return err
	}
	if err := a.admitMapping(ctx, &m); err != nil {
		return err
	}
	return cmp.Or(a.cfg.Mappings.CheckAmong(m, beside), a.checkMappingNames(&m, beside))
}

// Checked is the input of [Local.Check].
type Checked struct {
	ID       string // an existing integration, or "" for a new one
	Vendor   string // used only for a new integration
	Settings json.RawMessage
	Secrets  map[string]event.Secret // override the stored secrets
}

// Check returns the missing or invalid settings and secrets, without storing anything. It requires the same
// scopes as put-integration.
func (l Local) Check(ctx context.Context, in Checked) ([]problem.Field, error) {
	return run(ctx, l, "put-integration", func(ctx context.Context) ([]problem.Field, error) {
		if in.ID != "" {
			e, err := l.api.changeable(ctx, in.ID)
			if err != nil {
				return nil, err
			}
			return connectProblems(e.Check(in.Settings, in.Secrets)), nil
		}
		vendor, err := adapter.Lookup(in.Vendor)
		if err != nil {
			return nil, problem.New(problem.IntegrationInvalid, "%v", err)
		}
		secrets := event.Secrets{}
		for name, v := range in.Secrets {
			secrets[name] = []event.Secret{v}
		}
		_, err = vendor.Connect(event.Integration{Vendor: in.Vendor, Settings: in.Settings}, secrets)
		return connectProblems(err), nil
	})
}
