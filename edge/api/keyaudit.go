package api

import (
	"errors"
	"net/http"
	"net/netip"
	"sync"
	"time"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/edge/access"
	"github.com/wedsync/wedsync/edge/internal/window"
	"github.com/wedsync/wedsync/edge/op"
	"github.com/wedsync/wedsync/edge/problem"
)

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
