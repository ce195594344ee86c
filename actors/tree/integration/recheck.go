package integration

import (
	"context"
	"time"

	"github.com/wedsync/wedsync/actors/delivery/core"
	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/planning/compose"
)

// recheck starts a worker that checks a task again, if what entitled the integration to it has changed. It reports whether
// the task must wait for that. The task holds no call slot meanwhile.
func (in *integration) recheck(t *core.Task) bool {
	d := t.Delivery
	if in.cfg.Rights.Entitled(in.entry, d) {
		return false
	}
	in.Work(func(ctx context.Context) func() {
		var admitted *event.Delivery
		var refusal *compose.Ending
		if in.Runtime.Persist(ctx, "checking the right to a delivery", func(ctx context.Context) (err error) {
			admitted, refusal, err = in.cfg.Rights.Recheck(ctx, d)
			return err
		}) != nil {
			return nil // the actor is stopping, and the delivery stays in the log
		}
		return func() {
			if refusal != nil {
				in.refuse(t, refusal)
				return
			}
			t.Delivery = admitted
			in.step(core.Postpone{Task: t})
		}
	})
	return true
}

// startCleared starts a call that has waited for its wedding or for a slot, unless it must be checked again. The caller must
// have taken a call slot.
func (in *integration) startCleared(c call) {
	if in.cfg.Rights.Entitled(in.entry, c.task.Delivery) {
		in.startAttempt(c)
		return
	}
	in.cfg.Gate.Release(in.id)
	in.withhold(c, time.Time{})
}
