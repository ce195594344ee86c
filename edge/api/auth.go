package api

import (
	"net/http"
	"strings"
	"time"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/edge/access"
	"github.com/wedsync/wedsync/edge/internal/visible"
	"github.com/wedsync/wedsync/edge/op"
	"github.com/wedsync/wedsync/edge/problem"
)

// empower gives a caller who is bound to an agency the powers of its planner.
func (a *API) empower(c *access.Caller) *access.Caller { return c.AsAgency(a.Settings.HasAgency) }

// resolvingWedding calls h with the resolved ID of the wedding in the path.
func (a *API) resolvingWedding(h http.HandlerFunc) http.HandlerFunc {
	return func(w http.ResponseWriter, r *http.Request) {
		id := r.PathValue("id")
		if err := visible.ResolveWedding(r.Context(), a.cfg.Weddings, &id, event.BareID); err != nil {
			problem.Write(w, r, op.ProblemOf(err))
			return
		}
		r.SetPathValue("id", id)
		h(w, r)
	}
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

// guarded wraps h so that it requires an API key with the operation's scopes, and puts the caller in the context.
func (a *API) guarded(spec *op.Spec, h http.HandlerFunc) http.HandlerFunc {
	return func(w http.ResponseWriter, r *http.Request) {
		who, err := a.authenticate(r)
		if err != nil {
			problem.Write(w, r, err)
			return
		}
		access.StrangerOf(r).Known()
		if spec.Timeout > 0 {
			_ = http.NewResponseController(w).SetWriteDeadline(time.Now().Add(spec.Timeout)) // on error, the server's timeout applies
		}
		ctx, cancel, err := spec.Enter(op.WithCaller(r.Context(), op.Caller{Caller: who, From: a.cfg.Source(r)}))
		if err != nil {
			problem.Write(w, r, err)
			return
		}
		defer cancel()
		r = r.WithContext(ctx)
		if key, given := idempotencyKey(r); given && spec.Writes() {
			a.once(w, r, attempt{who: who, key: key, secret: spec.ReturnsSecret, maxBody: spec.MaxBody}, h)
			return
		}
		h(w, r)
	}
}
