package api

import (
	"context"
	"encoding/json"

	"github.com/wedsync/wedsync/actors"
	"github.com/wedsync/wedsync/actors/adapter"
	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/edge/problem"
)

// Put creates or replaces an integration (put-integration). If it has a revision, that must match the stored one.
func (l Local) Put(ctx context.Context, in Integration) (Integration, error) {
	return taggedBody(call(ctx, l, "put-integration", l.api.putIntegration, &putInput{ID: in.ID, Body: in}))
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
	return valueOf(call(ctx, l, "put-integration", l.api.check, &in))
}

func (a *API) check(ctx context.Context, in *Checked) (*[]problem.Field, error) {
	var err error
	if in.ID == "" {
		vendor, unknown := adapter.Lookup(in.Vendor)
		if unknown != nil {
			return nil, problem.New(problem.IntegrationInvalid, "%v", unknown)
		}
		secrets := event.Secrets{}
		for name, v := range in.Secrets {
			secrets[name] = []event.Secret{v}
		}
		_, err = vendor.Connect(event.Integration{Vendor: in.Vendor, Settings: in.Settings}, secrets)
	} else {
		e, unknown := a.changeable(ctx, in.ID)
		if unknown != nil {
			return nil, unknown
		}
		err = e.Check(in.Settings, in.Secrets)
	}
	return new(connectProblems(err)), nil
}

// DeleteIntegration deletes an integration and its secrets (delete-integration).
func (l Local) DeleteIntegration(ctx context.Context, id string) error {
	return errOf(call(ctx, l, "delete-integration", l.api.deleteIntegration, &idInput{id}))
}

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

// Preview returns the request that a stored event would produce (preview-integration).
func (l Local) Preview(ctx context.Context, id, channel string, seq uint64) (actors.Preview, error) {
	return bodyOf(call(ctx, l, "preview-integration", l.api.previewIntegration, &previewInput{id, previewedEvent{Channel: channel, Seq: seq}}))
}

// Create creates an integration with a generated id (create-integration).
func (l Local) Create(ctx context.Context, in Integration) (Integration, error) {
	return taggedBody(call(ctx, l, "create-integration", l.api.createIntegration, &createInput{in}))
}
