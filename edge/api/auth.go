package api

import (
	"errors"
	"net/http"
	"net/netip"
	"strings"
	"sync"
	"time"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/edge/access"
	"github.com/wedsync/wedsync/edge/internal/window"
	"github.com/wedsync/wedsync/edge/op"
	"github.com/wedsync/wedsync/edge/problem"
	"github.com/wedsync/wedsync/edge/service/visible"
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

// Per-minute limits on audit records for rejected keys, so that an attacker cannot flood the audit log.
const (
	refusedPerSource = 10
	refusedSources   = 1000
)

// wrongKeys counts rejected keys by address for the current minute. The zero value is ready to use.
type wrongKeys struct {
	mu    sync.Mutex
	since time.Time
	from  map[netip.Addr]int
}

// audited counts a rejected key and reports whether to write an audit record for it.
func (w *wrongKeys) audited(from netip.Addr, now time.Time) bool {
	from = window.Network(from)
	w.mu.Lock()
	defer w.mu.Unlock()
	if now.Sub(w.since) >= time.Minute {
		w.since, w.from = now, map[netip.Addr]int{}
	}
	if _, known := w.from[from]; !known && len(w.from) == refusedSources {
		return false
	}
	w.from[from]++
	return w.from[from] <= refusedPerSource
}

// RefuseKey converts an authentication error for a key or session to a problem, and audits the attempt.
func (a *API) RefuseKey(r *http.Request, key string, err error) *problem.Problem {
	p := problem.New(problem.KeyInvalid, "this API key is not valid; it may have been revoked")
	if errors.Is(err, access.ErrExpired) {
		p = problem.New(problem.KeyExpired, "this API key has expired; create a new one or ask an admin for one")
	}
	if now, from := a.cfg.Now(), a.cfg.Source(r); a.wrongKeys.audited(from, now) {
		rec := event.Audit{At: now, Actor: "unknown", Action: "key.refuse", Target: access.KeyID(key), Outcome: p.Code, Detail: op.Truncate(r.Method+" "+r.URL.Path, 200)}
		if from.IsValid() {
			rec.From = from.String()
		}
		a.cfg.Auditor.Audit(rec)
	}
	return p
}
