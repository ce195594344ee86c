package integration

import (
	"math/rand/v2"
	"net/http"
	"time"

	"github.com/wedsync/wedsync/actors/adapter/contract"
	"github.com/wedsync/wedsync/actors/delivery"
	"github.com/wedsync/wedsync/actors/delivery/core"
	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/pipeline/exchange"
)

// A system that cannot handle one event looks like one that is down, as long as each probe repeats that event. If one delivery alone
// has opened the breaker, its failure is therefore followed immediately by a probe with another wedding's. If that fails too, the
// vendor is down, and the count begins again. If it arrives, the first gets a few last attempts, because the vendor may have
// recovered between the two calls.

const (
	// lastAttempts is how often a delivery may fail after a probe has passed it.
	lastAttempts = 3
	// flakyFor is how long no delivery is suspected after a retry has succeeded, because the vendor may be failing at random.
	flakyFor = 5 * time.Minute
)

// suspect describes the vendor's consecutive failures.
type suspect struct {
	task     *core.Task // the only one that has failed, or nil
	failures int        // of that task
}

// isServerError reports whether a failure may depend on the event. Any other status, or no response, indicates an outage.
func isServerError(a *exchange.Result) bool {
	return a.Verdict.Kind == contract.KindRetry && a.Verdict.Fault && a.Attempt.Status == http.StatusInternalServerError
}

// isSuspect reports whether a task's failures alone are enough to open the breaker of a vendor that is otherwise reliable.
func (in *integration) isSuspect(t *core.Task, now time.Time) bool {
	if now.Before(in.flakyUntil) {
		return false
	}
	return t == in.suspect.task && in.suspect.failures >= in.cfg.Breaker.Threshold
}

// updateSuspect notes the result of a task's attempt.
func (in *integration) updateSuspect(now time.Time, t *core.Task, a *exchange.Result) {
	s := &in.suspect
	alone := s.task == nil || s.task == t
	if alone && isServerError(a) {
		s.task = t
		s.failures++
		return
	}
	if first := s.task; first != t && in.isSuspect(first, now) {
		first.Passed = a.Verdict.Kind == contract.KindDelivered
		in.step(core.Hurry{Task: first, At: now}) // it goes first again
	}
	*s = suspect{}
	if a.Verdict.Kind == contract.KindDelivered && len(t.Attempts) > 0 {
		in.flakyUntil = now.Add(flakyFor)
	}
}

// probeWithAnother postpones a suspect until its next probe, and lets another delivery be a probe now.
func (in *integration) probeWithAnother(now time.Time, t *core.Task) {
	in.retryAt(t, in.breaker.NextProbe())
	in.step(core.Yield{Task: t, Probe: true})
	in.breaker.Hurry(now)
}

// failsAlone reports whether a task's failure is known not to be the vendor's.
func (in *integration) failsAlone(t *core.Task, a *exchange.Result) bool {
	return t.Passed && isServerError(a) && in.breaker.State() == delivery.Closed
}

// retryPassed schedules one of the last attempts of a task that fails alone, or dead-letters it.
func (in *integration) retryPassed(now time.Time, t *core.Task, v contract.Verdict) {
	t.Retry.Spent++
	wait, ok := in.cfg.Retry.Next(t.Retry.Spent, v.RetryAfter, rand.Float64())
	if !ok || t.Retry.Spent >= lastAttempts {
		in.giveUp(t, event.Dead, event.ReasonExhausted, exchange.Describe(v))
		return
	}
	in.retryAt(t, now.Add(wait))
}
