package integration

import (
	"context"
	"fmt"

	"github.com/wedsync/wedsync/actors/delivery"
	"github.com/wedsync/wedsync/actors/event"
)

// giveUpResult is the reply to a GiveUp.
type giveUpResult struct {
	Obstacle string `json:"obstacle,omitempty"` // empty if the delivery is being dead-lettered
}

// GiveUp makes a pending delivery a dead letter. It returns before the letter is stored.
func (c *Client) GiveUp(ctx context.Context, id, deliveryID string) error {
	result, err := ask[giveUpResult](ctx, c, id, GiveUp{Delivery: deliveryID})
	if result.Obstacle != "" {
		return fmt.Errorf("%w: %s", delivery.ErrCannotGiveUp, result.Obstacle)
	}
	return err
}

// abandon dead-letters a delivery that is in memory. The next one may then be a probe immediately.
func (in *integration) abandon(id string) giveUpResult {
	for t := range in.inbox.Tasks() {
		if t.Delivery.ID != id {
			continue
		}
		if !in.Own.MayCall() || !in.inbox.Abandon(t) {
			return giveUpResult{"it is being attempted or moved; try again in a moment"}
		}
		in.giveUp(t, event.Dead, event.ReasonGivenUp, lastDetail(t))
		in.suspect = suspect{}
		in.breaker.Hurry(in.cfg.Now())
		return giveUpResult{}
	}
	return giveUpResult{"it has finished, is held, or is still far back in the queue; if its integration is paused, resume that first"}
}
