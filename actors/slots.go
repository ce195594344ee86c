package actors

import (
	"context"

	"github.com/wedsync/wedsync/actors/event"
)

const callSetting = "owners.callPercent"

// acquireSlot tries to take a call slot for the integration. If it fails, the integration is in the gate's queue.
func (in *integration) acquireSlot() bool {
	limit := in.limits.MaxInFlight
	if limit > 0 && len(in.cleared) == 0 { // the calls that are consulting their weddings come first
		limit -= in.consulting
	}
	if in.sys.gate.TryAcquireAt(in.tenant, in.host, in.id, limit) {
		return true
	}
	if !in.queued && in.sys.gate.OwnerLimited(in.id) {
		in.sys.metrics.owners.WithLabelValues(callSetting).Inc()
	}
	return false
}

// awaitSlot takes a call slot for a single call that has no actor, such as a test. id must be unique. It returns
// false if ctx is done first, together with an *event.OwnerLimitError if the owner's share was the cause.
func (s *System) awaitSlot(ctx context.Context, tenant, id string) (bool, error) {
	free := make(chan struct{}, 1)
	for !s.gate.TryAcquireFor(tenant, id, 1) {
		s.gate.Wait(id, func() { free <- struct{}{} })
		select {
		case <-free:
		case <-ctx.Done():
			limited := s.gate.OwnerLimited(id)
			s.gate.Leave(id)
			if !limited {
				return false, nil
			}
			s.metrics.owners.WithLabelValues(callSetting).Inc()
			return false, &event.OwnerLimitError{
				Tenant: tenant, Setting: callSetting, Limit: s.cfg.Owners.CallPercent, Remedy: "wait until the calls in progress have finished",
			}
		}
	}
	return true, nil
}
