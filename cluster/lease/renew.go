package lease

import (
	"context"
	"errors"
	"math"
	"time"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/cluster/internal/signal"
	"github.com/wedsync/wedsync/cluster/stream"
)

// never is the delay of a timer that should not fire.
const never = time.Duration(math.MaxInt64)

// renewLoop renews this node's session while it owns or is claiming any lease. It renews after half the TTL,
// which leaves the other half for the log to respond.
func (l *Leases) renewLoop(ctx context.Context) {
	timer := time.NewTimer(0)
	defer timer.Stop()
	var due time.Duration
	valid := false
	checkValidity := func() (left time.Duration) {
		left = l.left()
		if valid != (left > 0) {
			valid = !valid
			l.changed.Notify()
		}
		return left
	}
	for {
		checkValidity() // after a suspension, report the expiry without waiting for the log
		if l.sessionNeeded() && l.now() >= due {
			again := l.renew(ctx)
			if due = never; again < never {
				due = l.now() + again
			}
		}
		left, wait := checkValidity(), never
		if l.sessionNeeded() {
			wait = due - l.now()
		}
		if left > 0 {
			wait = min(wait, left)
		}
		timer.Reset(wait)
		select {
		case <-timer.C:
		case <-l.wake:
		case <-ctx.Done():
			return
		}
	}
}

func (l *Leases) wakeRenewLoop() { signal.Wake(l.wake) }

// sessionNeeded reports whether this node owns or is claiming any lease.
func (l *Leases) sessionNeeded() bool {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.view.ready && len(l.owned)+len(l.claiming) > 0
}

// renew starts or renews this node's session and returns the delay until the next renewal.
func (l *Leases) renew(ctx context.Context) (again time.Duration) {
	limit := l.ttl / 2
	if left := l.left(); left > 0 {
		limit = min(limit, left)
	}
	ctx, cancel := context.WithTimeout(ctx, limit)
	defer cancel()
	l.mu.Lock()
	number, revision := l.session, l.revision
	if number == 0 {
		number, revision = l.view.last(l.node)+1, l.view.sessions[l.node].revision
	}
	l.mu.Unlock()
	key, sent := SessionPrefix+l.node, l.now()
	revision, err := l.write(ctx, key, session{V: event.Version, Number: number, TTL: event.Duration(l.ttl)}, revision)
	switch {
	case err == nil:
		l.renewed(number, revision, sent)
		if l.alone {
			return never
		}
		l.releaseOrphans(ctx)
		return sent + l.ttl/2 - l.now()
	case errors.Is(err, stream.ErrConflict):
		l.refresh(ctx, key) // the conflict may be with our own renewal whose response was lost
	case l.left() > 0 && l.alive() == nil:
		l.log.Debug().Err(err).Dur("left", l.left()).Msg("failed to renew leases; retrying")
	}
	l.grace.Store(int64(l.now() + l.ttl))
	return l.retryDelay()
}

// renewed extends the leases to one TTL after the renewal was sent.
func (l *Leases) renewed(number, revision uint64, sent time.Duration) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.view.sessions[l.node].Number != number {
		return // another node ended the session in the meantime
	}
	until, before := sent+l.ttl, time.Duration(l.until.Load())
	if l.alone {
		until = never
	}
	l.session, l.revision = number, max(l.revision, revision)
	lapsed := before <= l.now()
	if lapsed && before > 0 && len(l.owned) > 0 {
		l.log.Warn().Dur("for", l.now()-before).Msg("leases expired because they could not be renewed in time; no other node claimed them, so work resumes")
	}
	l.until.Store(int64(until))
	if lapsed {
		l.changed.Notify()
	}
}

// checkOwnSession compares this node's session with the stored one. The caller must hold mu.
func (l *Leases) checkOwnSession() {
	seen := l.view.sessions[l.node]
	switch {
	case l.session == 0:
	case seen.Number == l.session:
		l.revision = max(l.revision, seen.revision)
	case seen.Number > l.session:
		l.log.Warn().Int("leases", len(l.owned)).Msg("another node revoked this node's leases because they were not renewed; claiming them again")
		l.until.Store(0)
		l.session, l.revision = 0, 0
		for _, lease := range l.owned {
			lease.lose()
		}
		l.changed.Notify()
	}
}

// releaseOrphans releases claims that the log attributes to this node but that have no Lease here. They are left
// behind when the response to a claim or release is lost.
func (l *Leases) releaseOrphans(ctx context.Context) {
	l.mu.Lock()
	left := map[string]claim{}
	for name, c := range l.view.claims {
		ours := c.Holder == l.node && c.Session == l.session
		if ours && l.owned[name] == nil && l.claiming[name] == 0 {
			left[name] = c
		}
	}
	l.mu.Unlock()
	for name, c := range left {
		if l.release(ctx, name, c) != nil {
			return // retried after the next renewal
		}
	}
}
