package api

import (
	"errors"
	"net/http"
	"net/netip"
	"sync"
	"time"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/edge/access"
	"github.com/wedsync/wedsync/edge/problem"
)

// Of wrong keys so many a minute are audited for one source, and of so many sources, so that nobody fills the audit.
const (
	refusedPerSource = 10
	refusedSources   = 1000
)

// wrongKeys counts those of the minute that goes on. The zero value is ready.
type wrongKeys struct {
	mu    sync.Mutex
	since time.Time
	from  map[netip.Addr]int
}

// audited counts a wrong key and reports whether to record it.
func (w *wrongKeys) audited(from netip.Addr, now time.Time) bool {
	if from.Is6() { // a customer has at least a /64
		p, _ := from.Prefix(64)
		from = p.Addr()
	}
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

// RefuseKey returns what somebody is told whose key, or session, does not let them in, for an error of Keys, and
// records who tried.
func (a *API) RefuseKey(r *http.Request, key string, err error) *problem.Problem {
	p := problem.New(problem.KeyInvalid, "this API key is not valid; it may have been revoked")
	if errors.Is(err, access.ErrExpired) {
		p = problem.New(problem.KeyExpired, "this API key has expired; create a new one or ask an admin for one")
	}
	if now, from := a.cfg.Now(), a.cfg.Source(r); a.wrongKeys.audited(from, now) {
		rec := event.Audit{At: now, Actor: "unknown", Action: "key.refuse", Target: access.KeyID(key), Outcome: p.Code, Detail: cutText(r.Method+" "+r.URL.Path, 200)}
		if from.IsValid() {
			rec.From = from.String()
		}
		a.cfg.Auditor.Audit(rec)
	}
	return p
}
