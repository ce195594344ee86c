package status

import (
	"context"
	"time"

	"github.com/wedsync/wedsync/actors/delivery/hold"
	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/internal/collect"
	"github.com/wedsync/wedsync/actors/queue/quota"
	"github.com/wedsync/wedsync/cluster/job"
)

// Pending is an actor's report on when the deliveries in its memory will next be attempted.
type Pending struct {
	Reason     string               `json:"reason,omitempty"` // why nothing is being sent now
	Next       time.Time            `json:"next,omitzero"`    // when the next attempt can start
	Waiting    uint64               `json:"waiting"`          // pending deliveries, in memory or parked
	Deliveries map[string]time.Time `json:"deliveries"`

	Holds  map[string]*event.Hold `json:"holds,omitempty"`  // by delivery; nil for one whose attempt has started
	Parked *event.Hold            `json:"parked,omitempty"` // for the deliveries that are only in the work queue; nil if there are none
}

// reasonUnreviewed is why a delivery from before a restore is pending.
const reasonUnreviewed = "unreviewed"

// askedAtOnce is the number of integrations that one request asks at a time.
const askedAtOnce = 50

// Explain says why each of some pending deliveries waits, and when it will next be attempted. It needs their IDs and integrations, and
// the NextAttempt of those that are known to be scheduled. One that is nowhere to be found gets the outcome Unknown.
func (s *Service) Explain(ctx context.Context, deliveries []*Progress) {
	unreviewed, asked := s.Unreviewed(ctx), map[string][]*Progress{}
	for _, p := range deliveries {
		switch {
		case unreviewed[p.Integration][p.ID]:
			p.Reason, p.Hold = reasonUnreviewed, s.holdOf(p, hold.Delivery{Unreviewed: true})
		case p.NextAttempt.After(s.Now()):
			p.Hold = s.holdOf(p, hold.Delivery{NotBefore: p.NextAttempt})
		default:
			asked[p.Integration] = append(asked[p.Integration], p)
		}
	}
	var g job.Group
	g.SetLimit(askedAtOnce)
	for id, own := range asked {
		g.Go(func() error {
			s.askAbout(ctx, id, own)
			return nil
		})
	}
	_ = g.Wait() // nothing fails
}

// askAbout explains the given deliveries of one integration.
func (s *Service) askAbout(ctx context.Context, id string, deliveries []*Progress) {
	a, known := s.AskActor(ctx, id, collect.Map(deliveries, func(p *Progress) string { return p.ID }))
	if !known { // the integration is moving to another node or was deleted; keep the recorded status
		return
	}
	scheduled := s.ScheduledCounts(ctx, id)[id]
	for _, p := range deliveries {
		switch next, inMemory := a.Deliveries[p.ID]; {
		case inMemory:
			p.Reason, p.NextAttempt, p.Hold = a.Reason, next, a.Holds[p.ID]
			p.Calling = p.Hold == nil
		case scheduled.Count > 0 && a.Parked == nil:
			p.NextAttempt, p.Hold = scheduled.Next, s.holdOf(p, hold.Delivery{NotBefore: scheduled.Next})
		case a.Waiting > 0:
			p.Reason, p.NextAttempt, p.Hold = a.Reason, a.Next, a.Parked
		default:
			p.Outcome = Unknown
		}
	}
}

// holdOf returns the hold of a delivery that no actor has. It omits outages, which may be over when the delivery is due.
func (s *Service) holdOf(p *Progress, d hold.Delivery) *event.Hold {
	state := hold.State{Delivery: d}
	if e, ok := s.Registry.Lookup(p.Integration); ok {
		state.Pause, state.AccountPaused = e.Integration.Paused, quota.AccountStopped(quota.AccountOf(s.Registry, &e.Integration))
		if e.Integration.Disabled {
			state.Disabled = event.ReasonDisabled
		}
	}
	return state.Holds(s.Now()).Shown()
}
