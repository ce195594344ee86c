package api

import (
	"context"
	"net/http"
	"net/netip"
	"slices"
	"strings"
	"time"

	"github.com/danielgtaylor/huma/v2"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/edge/access"
	"github.com/wedsync/wedsync/edge/internal/lists"
	"github.com/wedsync/wedsync/edge/problem"
)

// An operation's security is needs(scope), which requires a scope, needs(), which accepts any API key, or public(),
// which requires no key. Registering an operation with nil panics.

const securityScheme = "key"

func needs(scopes ...access.Scope) []map[string][]string {
	return []map[string][]string{{securityScheme: lists.Map(scopes, func(s access.Scope) string { return string(s) })}}
}

func public() []map[string][]string { return []map[string][]string{} }

// caller is the identity and address behind a request.
type caller struct {
	*access.Caller
	from      netip.Addr
	changedBy string // for the caller's edits; see event.Intent
}

// The values of caller.changedBy. It is empty for an HTTP request.
const (
	byOutbox  = "outbox"
	byPlanner = "planner"
)

type callerKey struct{}

// callerOf returns the request's caller. If the request was not authenticated, the caller has no permissions.
func callerOf(ctx context.Context) caller {
	if c, ok := ctx.Value(callerKey{}).(caller); ok {
		return c
	}
	return caller{Caller: access.Nobody()}
}

// authenticate returns the caller for the request's API key.
func (a *API) authenticate(r *http.Request) (*access.Caller, error) {
	if a.cfg.Insecure {
		return a.insecure, nil
	}
	scheme, token, ok := strings.Cut(r.Header.Get("Authorization"), " ")
	if !ok || !strings.EqualFold(scheme, "Bearer") {
		return nil, problem.New(problem.KeyMissing, `send the API key in the header "Authorization: Bearer KEY"`)
	}
	c, err := a.cfg.Keys.Find(token)
	if err != nil {
		return nil, a.RefuseKey(r, token, err)
	}
	return a.empower(c), nil
}

// allow returns a problem unless the caller has the scope.
func allow(c *access.Caller, s access.Scope) error {
	if c.Has(s) {
		return nil
	}
	return problem.New(problem.ScopeMissing, "the scope %s is required; the API key has %s", s, c.Scopes())
}

// allowOperation returns a problem unless the caller has all scopes of one of the operation's alternatives. The
// problem is about the first alternative.
func allowOperation(c *access.Caller, op *huma.Operation) (err error) {
	for _, alternative := range slices.Backward(op.Security) {
		scopes := alternative[securityScheme]
		missing := slices.IndexFunc(scopes, func(s string) bool { return !c.Has(access.Scope(s)) })
		if missing < 0 {
			return nil
		}
		err = allow(c, access.Scope(scopes[missing]))
	}
	return err
}

// maxWork is the default timeout of an authenticated request. An operation can override it with timeoutKey in
// its Metadata.
const (
	maxWork    = 20 * time.Second
	timeoutKey = "takes"
)

// guarded wraps h so that it requires an API key with the operation's scopes, and puts the caller in the context.
func (a *API) guarded(op *huma.Operation, h http.HandlerFunc) http.HandlerFunc {
	once := writes(op)
	limit, long := op.Metadata[timeoutKey].(time.Duration)
	if !long {
		limit = maxWork
	}
	return func(w http.ResponseWriter, r *http.Request) {
		who, err := a.authenticate(r)
		if err != nil {
			problem.Write(w, r, err)
			return
		}
		access.StrangerOf(r).Known()
		if long {
			_ = http.NewResponseController(w).SetWriteDeadline(time.Now().Add(limit)) // on error, the server's timeout applies
		}
		ctx, cancel := context.WithTimeout(r.Context(), limit)
		defer cancel()
		ctx = context.WithValue(ctx, callerKey{}, caller{Caller: who, from: a.cfg.Source(r)})
		if err := allowOperation(who, op); err != nil {
			a.audit(ctx, nil, "access.refuse", op.OperationID, "", err)
			problem.Write(w, r, err)
			return
		}
		r = r.WithContext(ctx)
		if key, given := idempotencyKey(r); given && once {
			a.once(w, r, attempt{who: who, key: key, secret: op.Metadata[shownOnce] != nil, maxBody: op.MaxBodyBytes}, h)
			return
		}
		h(w, r)
	}
}

// audit records an action or a rejected attempt. The record belongs to owner or, if that is empty, to the
// caller's owner or the wedding's agency.
func (a *API) audit(ctx context.Context, owner map[string]string, action, target, detail string, err error) {
	c := callerOf(ctx)
	if len(owner) == 0 {
		owner = auditedOwner(c.Owner(), c.Tenant())
	}
	if len(owner) == 0 && strings.HasPrefix(action, "wedding.") {
		if e := a.lookupWedding(c.Caller, target); e != nil && e.Agency != "" {
			owner = event.AgencyOwner(e.Agency)
		}
	}
	rec := event.Audit{At: a.cfg.Now(), Actor: c.Actor(), Action: action, Target: target, Outcome: "ok", Detail: detail, Owner: owner}
	if err != nil {
		rec.Outcome = problemOf(err).Code
	}
	if c.from.IsValid() {
		rec.From = c.from.String()
	}
	a.cfg.Auditor.Audit(rec)
}

// Per-minute limits on audit records for rejected keys, so that an attacker cannot flood the audit log.
const (
	refusedPerSource = 10
	refusedSources   = 1000
)
