package delivery

import (
	"context"
	"errors"
	"net/http"
	"sync"
	"sync/atomic"
	"time"

	"github.com/wedsync/wedsync/actors/event"
)

const (
	// maxPoolAge limits how long calls go to a host's former address, if the server there does not fail.
	maxPoolAge = 5 * time.Minute
	// minPoolAge applies to a replacement that also has successful calls. Many integrations can share a host, and one
	// that keeps failing must not cost the others a handshake for each call.
	minPoolAge = time.Second
)

// hostPools keeps the HTTP connections of each host, and replaces them after a failure: the host may have a new address,
// or a firewall may have dropped them silently. Each host has its own transport, because a transport can close
// only all of its idle connections, and cannot stop using an HTTP/2 connection that is busy.
//
// While more than maxIdle connections are idle, the host that was called longest ago loses its idle ones.
type hostPools struct {
	newTransport func() *http.Transport
	maxIdle      int
	open         atomic.Int64 // connections, including those that are being dialed

	mu        sync.Mutex
	calls     int              // in progress
	used      chain[*hostPool] // the pools that may have idle connections, least recently used first
	current   map[string]*hostPool
	nextSweep time.Time
}

// hostPool is one generation of a host's connections. It is closed once it has been replaced and its calls have finished.
type hostPool struct {
	host      string
	transport *http.Transport
	calls     int       // in progress
	expires   time.Time // it takes no new calls from then on
	keepUntil time.Time // the earliest expiry, once a call has succeeded
	succeeded bool
	use       link[*hostPool] // its place in hostPools.used
}

// acquire returns the pool for one call. The caller must release it.
func (h *hostPools) acquire(host string, now time.Time) *hostPool {
	h.mu.Lock()
	var unused []*hostPool
	p := h.current[host]
	if p == nil || !now.Before(p.expires) {
		next := &hostPool{host: host, transport: h.newTransport(), expires: now.Add(maxPoolAge)}
		if p != nil {
			next.keepUntil = now.Add(minPoolAge)
			if p.calls == 0 {
				unused = append(unused, p)
			}
		}
		p = next
		h.current[host] = p
		unused = append(unused, h.sweep(now)...)
	}
	p.calls++
	h.calls++
	for _, old := range unused {
		old.use.leave()
	}
	h.mu.Unlock()
	closePools(unused...)
	return p
}

// release ends a call that got the given answer.
func (h *hostPools) release(p *hostPool, a *event.Answer) {
	h.mu.Lock()
	switch {
	case errors.Is(a.Err, context.Canceled): // says nothing about the host
	case !needsNewConnection(a):
		p.succeeded = true
	case !p.succeeded:
		p.expires = time.Time{}
	case p.keepUntil.Before(p.expires):
		p.expires = p.keepUntil
	}
	p.calls--
	h.calls--
	unused := p.calls == 0 && h.current[p.host] != p
	p.use.leave()
	if !unused {
		h.used.push(&p.use, p)
	}
	h.mu.Unlock()
	if unused {
		closePools(p)
	}
	for oldest := h.evict(); oldest != nil; oldest = h.evict() {
		closePools(oldest)
	}
}

// evict returns the pool whose idle connections must be closed, or nil if there are few enough.
func (h *hostPools) evict() *hostPool {
	h.mu.Lock()
	defer h.mu.Unlock()
	if h.used.n == 0 || int(h.open.Load())-h.calls <= h.maxIdle {
		return nil
	}
	p := h.used.first.value
	p.use.leave()
	return p
}

// sweep removes and returns the pools of hosts that are no longer called. The caller holds mu.
func (h *hostPools) sweep(now time.Time) (unused []*hostPool) {
	if now.Before(h.nextSweep) {
		return nil
	}
	h.nextSweep = now.Add(maxPoolAge)
	for host, p := range h.current {
		if p.calls == 0 && !now.Before(p.expires) {
			delete(h.current, host)
			unused = append(unused, p)
		}
	}
	return unused
}

// close closes all idle connections.
func (h *hostPools) close() {
	h.mu.Lock()
	defer h.mu.Unlock()
	for _, p := range h.current {
		closePools(p)
	}
	clear(h.current)
}

func closePools(pools ...*hostPool) {
	for _, p := range pools {
		p.transport.CloseIdleConnections()
	}
}

// needsNewConnection reports whether the server or the network has failed, so that another connection might succeed.
func needsNewConnection(a *event.Answer) bool {
	switch a.Status {
	case http.StatusRequestTimeout, http.StatusMisdirectedRequest:
		return true
	}
	return a.Err != nil || a.Status >= http.StatusInternalServerError
}
