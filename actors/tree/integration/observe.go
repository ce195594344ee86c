package integration

import (
	"github.com/wedsync/wedsync/actors/delivery"
	"github.com/wedsync/wedsync/actors/delivery/hold"
	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/internal/times"
	"github.com/wedsync/wedsync/actors/metrics/observer"
)

// observe publishes the integration's breaker and backoff to the observer.
func (in *integration) observe(holds hold.List) {
	calls := observer.Calls{Breaker: in.breaker.State().String(), Suspended: holds.Applies(event.HoldSuspended)}
	if holds.Applies(event.HoldAccount) {
		calls.Breaker = delivery.Open.String()
	}
	if holds.Has(hold.Halts) {
		calls.Paused = !calls.Suspended
	} else {
		calls.NextAttempt = holds.Latest(func(h hold.Hold) bool { return h.Has(hold.Vendor) && h.Of != hold.OfAddress })
		now := in.cfg.Now()
		if retry, _ := in.inbox.Wake(now); in.breaker.Failures() > 0 && retry.After(now) {
			calls.NextAttempt = times.Later(calls.NextAttempt, retry)
		}
	}
	if calls != in.observed {
		in.observed = calls
		in.Runtime.Observer.SetCalls(in.Self, calls)
	}
}
