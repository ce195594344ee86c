package exchange

import (
	"context"

	"github.com/wedsync/wedsync/actors/delivery"
	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/event/priority"
	"github.com/wedsync/wedsync/actors/internal/waits"
	"github.com/wedsync/wedsync/actors/metrics"
)

// CallSetting is the setting that limits an owner's share of the call slots.
const CallSetting = "owners.callPercent"

// Slots gives call slots to callers that can wait for them.
type Slots struct {
	Gate        *delivery.Gate
	CallPercent int // the value of CallSetting
	Metrics     *metrics.Set
}

// Await takes a call slot for a single call that has no actor, such as a test. id must be unique. It returns
// false if ctx is done first, together with an *event.OwnerLimitError if the owner's share was the cause.
func (s *Slots) Await(ctx context.Context, tenant, id string) (bool, error) {
	free := make(chan struct{}, 1)
	for !s.Gate.TryAcquire(delivery.Call{ID: id, Owner: tenant, Class: priority.FromContext(ctx)}) {
		s.Gate.Wait(id, func() { free <- struct{}{} })
		if waits.Await(ctx, free) != nil {
			limited := s.Gate.OwnerLimited(id)
			s.Gate.Leave(id)
			if !limited {
				return false, nil
			}
			s.Metrics.Owners.WithLabelValues(CallSetting).Inc()
			return false, &event.OwnerLimitError{
				Tenant: tenant, Setting: CallSetting, Limit: s.CallPercent, Remedy: "wait until the calls in progress have finished",
			}
		}
	}
	return true, nil
}
