package keys

import (
	"context"
	"errors"
	"strings"

	"github.com/wedsync/wedsync/edge/access"
	"github.com/wedsync/wedsync/edge/internal/lists"
	"github.com/wedsync/wedsync/edge/op"
	"github.com/wedsync/wedsync/edge/problem"
)

// Ref names an API key or a person.
type Ref struct {
	ID string `path:"id" doc:"The id of the key or person."`
}

// NewKey is an API key that has just been created, with its secret value.
type NewKey struct {
	access.Key
	Text string `json:"key" doc:"The secret value to send as \"Authorization: Bearer KEY\". It is shown only once."`
}

type scopeKind struct {
	Scope   access.Scope `json:"scope"`
	Allows  string       `json:"allows"`
	Unbound bool         `json:"unbound,omitempty" doc:"True if the scope applies to all owners. A key that is bound to an owner cannot have it, except that an agency's can have weddings:erase and weddings:export."`
}

func (svc *Service) listKeys(ctx context.Context, in *op.PageInput) (*op.Page[access.Key], error) {
	return op.Listed(op.Paginate(svc.cfg.Keyring.Keys(op.CallerOf(ctx).Caller), in.After, in.Limit, func(k access.Key) string { return k.ID })), nil
}

func (svc *Service) getKey(ctx context.Context, in *Ref) (*access.Key, error) {
	k, err := svc.cfg.Keyring.Key(op.CallerOf(ctx).Caller, in.ID)
	return &k, noKey(err, in.ID)
}

func (svc *Service) createKey(ctx context.Context, in *op.Body[access.Key]) (_ *NewKey, err error) {
	var made access.Key
	defer func() {
		scopes := lists.Map(in.Body.Scopes, func(s access.Scope) string { return string(s) })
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
	return op.Listed(lists.Map(access.Scopes(), func(k access.ScopeKind) scopeKind { return scopeKind(k) }), ""), nil
}

// SessionProblem converts an error of [access.Sessions] or [access.People] to a problem.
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
