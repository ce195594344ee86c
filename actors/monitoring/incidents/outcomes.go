package incidents

import (
	"context"
	"fmt"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/analytics/alerts"
	"github.com/wedsync/wedsync/cluster/journal"
)

// DeadLetters lists dead letters. [*journal.Journal] implements it.
type DeadLetters interface {
	NewestDead(ctx context.Context) (uint64, error)
	DeadLetters(ctx context.Context, q journal.DeadQuery) ([]journal.StoredDeadLetter, error)
}

// Outcomes finds the deliveries that did not arrive after an outage.
type Outcomes struct {
	Dead    DeadLetters
	Healths func(ctx context.Context, ids []string) []event.Health // omits deleted integrations
}

// Mark implements alerts.Outcomes.
func (o Outcomes) Mark(ctx context.Context) (uint64, error) { return o.Dead.NewestDead(ctx) }

// Shortfall implements alerts.Outcomes.
func (o Outcomes) Shortfall(ctx context.Context, vendor string, integrations []string, mark uint64) (alerts.Shortfall, error) {
	s := alerts.Shortfall{Stopped: len(integrations)}
	for _, h := range o.Healths(ctx, integrations) {
		switch h.State {
		case event.Unknown:
			return s, fmt.Errorf("the state of integration %s is %s", h.Integration, h.Reason)
		case event.Paused, event.DisabledState:
		default:
			s.Stopped--
		}
	}
	for {
		letters, err := o.Dead.DeadLetters(ctx, journal.DeadQuery{After: mark, Limit: waitingPage})
		if err != nil || len(letters) == 0 {
			return s, err
		}
		for _, l := range letters {
			mark = l.Seq
			if d := &l.Letter.Delivery; l.Letter.Incoming == nil && d.Vendor == vendor && event.LoadRun(d.Integration) == "" {
				s.Failed++
			}
		}
	}
}
