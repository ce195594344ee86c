package api

import (
	"context"
	"errors"
	"net/http"
	"strings"

	"github.com/wedsync/wedsync/edge/access"
	"github.com/wedsync/wedsync/edge/problem"
)

type keyInput struct {
	ID string `path:"id" doc:"The id of the key or person."`
}

type newKey struct {
	access.Key
	Text string `json:"key" doc:"The secret value to send as \"Authorization: Bearer KEY\". It is shown only once."`
}

type scopeKind struct {
	Scope   access.Scope `json:"scope"`
	Allows  string       `json:"allows"`
	Unbound bool         `json:"unbound,omitempty" doc:"True if the scope applies to all owners. A key that is bound to an owner cannot have it, except that an agency's can have weddings:erase and weddings:export."`
}

func (a *API) routeKeys(r router) {
	handle(r, "list-keys", "GET /api/keys", a.listKeys, needs(access.KeysRead),
		"List API keys and people, without secret values")
	handle(r, "create-key", "POST /api/keys", a.createKey, needs(access.KeysWrite),
		"Create an API key", responds(http.StatusCreated), returnsSecret,
		details("The new key cannot have more access than the calling key. Its secret value is shown only in this response. "+
			"Repeating the request with the same Idempotency-Key returns 409 "+problem.AnswerNotKept+"."))
	handle(r, "get-key", "GET /api/keys/{id}", a.getKey, needs(access.KeysRead),
		"Get an API key, without its secret value")
	handle(r, "revoke-key", "DELETE /api/keys/{id}", a.revokeKey, needs(access.KeysWrite),
		"Revoke an API key immediately on all nodes",
		details("The revoked key must not have more access than the calling key."))
	handle(r, "list-scopes", "GET /api/scopes", listScopes, needs(),
		"List the available scopes")
}

func (a *API) listKeys(ctx context.Context, in *pageInput) (*body[page[access.Key]], error) {
	slice, next := paginate(a.cfg.Keys.Keys(callerOf(ctx).Caller), in.After, in.Limit, func(k access.Key) string { return k.ID })
	return &body[page[access.Key]]{page[access.Key]{append([]access.Key{}, slice...), next}}, nil
}

func (a *API) getKey(ctx context.Context, in *keyInput) (*body[access.Key], error) {
	k, err := a.cfg.Keys.Key(callerOf(ctx).Caller, in.ID)
	return &body[access.Key]{k}, noKey(err, in.ID)
}

func (a *API) createKey(ctx context.Context, in *body[access.Key]) (_ *body[newKey], err error) {
	var made access.Key
	defer func() {
		scopes := make([]string, len(in.Body.Scopes))
		for i, s := range in.Body.Scopes {
			scopes[i] = string(s)
		}
		a.audit(ctx, auditedOwner(made.Owner, callerOf(ctx).Tenant()), "key.create", made.ID, truncate(in.Body.Name+": "+strings.Join(scopes, " "), 500), err)
	}()
	made, text, err := a.cfg.Keys.Create(ctx, callerOf(ctx).Caller, in.Body)
	if invalid, ok := errors.AsType[*access.InvalidError](err); ok {
		return nil, problem.New(problem.KeySpecInvalid, "%v", invalid)
	}
	return &body[newKey]{newKey{made, text.Reveal()}}, noKey(err, "")
}

func (a *API) revokeKey(ctx context.Context, in *keyInput) (*struct{}, error) {
	by := callerOf(ctx).Caller
	if k, _ := a.cfg.Keys.Key(by, in.ID); k.Email != "" && a.cfg.People != nil {
		return a.removePerson(ctx, in)
	}
	k, err := a.cfg.Keys.Revoke(ctx, by, in.ID)
	err = noKey(err, in.ID)
	a.auditKey(ctx, "key.revoke", in.ID, &k, err)
	return nil, err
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

func listScopes(context.Context, *struct{}) (*body[page[scopeKind]], error) {
	out := page[scopeKind]{Items: []scopeKind{}}
	for _, k := range access.Scopes() {
		out.Items = append(out.Items, scopeKind(k))
	}
	return &body[page[scopeKind]]{out}, nil
}

// Keys returns the API keys that the caller can access (list-keys).
func (l Local) Keys(ctx context.Context) ([]access.Key, error) {
	return items(call(ctx, l, "list-keys", l.api.listKeys, &pageInput{Limit: 1 << 30}))
}

// CreateKey creates an API key (create-key). The secret text cannot be retrieved later.
func (l Local) CreateKey(ctx context.Context, k access.Key) (made access.Key, text string, err error) {
	n, err := bodyOf(call(ctx, l, "create-key", l.api.createKey, &body[access.Key]{k}))
	return n.Key, n.Text, err
}

// RevokeKey revokes an API key (revoke-key).
func (l Local) RevokeKey(ctx context.Context, id string) error {
	return errOf(call(ctx, l, "revoke-key", l.api.revokeKey, &keyInput{id}))
}
