package keys

import (
	"context"
	"errors"
	"net/http"
	"strings"

	"github.com/wedsync/wedsync/edge/access"
	"github.com/wedsync/wedsync/edge/op"
	"github.com/wedsync/wedsync/edge/problem"
)

type Ref struct {
	ID string `path:"id" doc:"The id of the key or person."`
}

type NewKey struct {
	access.Key
	Text string `json:"key" doc:"The secret value to send as \"Authorization: Bearer KEY\". It is shown only once."`
}

type scopeKind struct {
	Scope   access.Scope `json:"scope"`
	Allows  string       `json:"allows"`
	Unbound bool         `json:"unbound,omitempty" doc:"True if the scope applies to all owners. A key that is bound to an owner cannot have it, except that an agency's can have weddings:erase and weddings:export."`
}

func (svc *Service) declareKeys(r op.Router) {
	svc.List = op.Add(r, "list-keys", "GET /api/keys", svc.listKeys, op.Needs(access.KeysRead),
		"List API keys and people, without secret values")
	svc.Create = op.Add(r, "create-key", "POST /api/keys", svc.createKey, op.Needs(access.KeysWrite),
		"Create an API key", op.Responds(http.StatusCreated), op.ReturnsSecret,
		op.Details("The new key cannot have more access than the calling key. Its secret value is shown only in this response. "+
			"Repeating the request with the same Idempotency-Key returns 409 "+problem.AnswerNotKept+"."))
	op.Add(r, "get-key", "GET /api/keys/{id}", svc.getKey, op.Needs(access.KeysRead),
		"Get an API key, without its secret value")
	svc.Revoke = op.AddAction(r, "revoke-key", "DELETE /api/keys/{id}", svc.revokeKey, op.Needs(access.KeysWrite),
		"Revoke an API key immediately on all nodes",
		op.Details("The revoked key must not have more access than the calling key."))
	op.Add(r, "list-scopes", "GET /api/scopes", listScopes, op.Needs(),
		"List the available scopes")
}

func (svc *Service) listKeys(ctx context.Context, in *op.PageInput) (*op.Page[access.Key], error) {
	slice, next := op.Paginate(svc.cfg.Keyring.Keys(op.CallerOf(ctx).Caller), in.After, in.Limit, func(k access.Key) string { return k.ID })
	return &op.Page[access.Key]{append([]access.Key{}, slice...), next}, nil
}

func (svc *Service) getKey(ctx context.Context, in *Ref) (*access.Key, error) {
	k, err := svc.cfg.Keyring.Key(op.CallerOf(ctx).Caller, in.ID)
	return &k, noKey(err, in.ID)
}

func (svc *Service) createKey(ctx context.Context, in *op.Body[access.Key]) (_ *NewKey, err error) {
	var made access.Key
	defer func() {
		scopes := make([]string, len(in.Body.Scopes))
		for i, s := range in.Body.Scopes {
			scopes[i] = string(s)
		}
		svc.cfg.Audit.Record(ctx, op.AuditedOwner(made.Owner, op.CallerOf(ctx).Tenant()), "key.create", made.ID, op.Truncate(in.Body.Name+": "+strings.Join(scopes, " "), 500), err)
	}()
	made, text, err := svc.cfg.Keyring.Create(ctx, op.CallerOf(ctx).Caller, in.Body)
	if invalid, ok := errors.AsType[*access.InvalidError](err); ok {
		return nil, problem.New(problem.KeySpecInvalid, "%v", invalid)
	}
	return &NewKey{made, text.Reveal()}, noKey(err, "")
}

func (svc *Service) revokeKey(ctx context.Context, in *Ref) error {
	by := op.CallerOf(ctx).Caller
	if k, _ := svc.cfg.Keyring.Key(by, in.ID); k.Email != "" {
		return svc.removePerson(ctx, in)
	}
	k, err := svc.cfg.Keyring.Revoke(ctx, by, in.ID)
	err = noKey(err, in.ID)
	svc.auditKey(ctx, "key.revoke", in.ID, &k, err)
	return err
}

// noKey converts the keyring's ErrUnknown and *ExceedsError to problems.
func noKey(err error, id string) error {
	if exceeds, ok := errors.AsType[*access.ExceedsError](err); ok {
		return problem.New(problem.GrantExceeded, "%v", exceeds)
	}
	if errors.Is(err, access.ErrUnknown) {
		return problem.New(problem.KeyUnknown, "there is no API key with the id %.80q", id)
	}
	return err
}

func listScopes(context.Context, *op.None) (*op.Page[scopeKind], error) {
	out := op.Page[scopeKind]{Items: []scopeKind{}}
	for _, k := range access.Scopes() {
		out.Items = append(out.Items, scopeKind(k))
	}
	return &out, nil
}

// SessionProblem converts an error from Guests to a problem.
func SessionProblem(err error) error {
	var invalid *access.InvalidError
	switch {
	case errors.As(err, &invalid):
		return problem.New(problem.FieldInvalid, "%v", invalid)
	case errors.Is(err, access.ErrUnknown):
		return problem.New(problem.KeyMissing, "an API key is required, because a portal session is tied to the key that created its link")
	}
	return noKey(err, "")
}
