package router

import (
	"cmp"
	"context"
	"slices"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/planning/compose"
	"github.com/wedsync/wedsync/actors/planning/reminders"
	"github.com/wedsync/wedsync/actors/queue/quota"
)

// timed is a delivery with what decides when it is due.
type timed struct {
	delivery *event.Delivery
	timing   compose.Timing
}

// Schedule decides when each delivery is due, and reports whether Prepare must follow. The event must have been merged.
func (res *Result) Schedule() (prepare bool) {
	ev, intent := res.Event, cmp.Or(res.Event.Intent, &event.Intent{})
	t := compose.Timing{Type: ev.Type, Now: reminders.Urgent(ev), Batch: intent.Combine, FirstWait: quota.LongBatchWait}
	t.Urgent = t.Now
	if intent.Together {
		t.Gather, t.FirstWait = !t.Batch, quota.ShortBatchWait
	}
	for _, r := range res.routed {
		t.Match, t.Deadline = r.Match, r.Deadline
		if r.Outcome == "" && res.router.Composer.Schedule(r.Delivery, t) {
			res.unprepared = append(res.unprepared, timed{r.Delivery, t})
		}
	}
	return len(res.unprepared) > 0 || slices.ContainsFunc(res.Deliveries, res.router.Weddings.MayAwaitReview)
}

// Prepare calls [compose.Composer.Prepare] for the deliveries that need it, and removes those that must wait for a review.
func (res *Result) Prepare(ctx context.Context) error {
	for _, m := range res.unprepared {
		if err := res.router.Composer.Prepare(ctx, m.delivery, m.timing); err != nil {
			return err
		}
	}
	others, err := res.router.Writer.KeepForReview(ctx, res.Deliveries)
	if err == nil {
		res.Deliveries = others
	}
	return err
}
