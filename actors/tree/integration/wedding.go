package integration

import (
	"context"
	"slices"
	"time"

	"github.com/wedsync/wedsync/actors/delivery"
	"github.com/wedsync/wedsync/actors/delivery/core"
	"github.com/wedsync/wedsync/actors/delivery/hold"
	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/keeper"
)

// A delivery with facts asks its wedding before each attempt, unless it has a grant. It holds no call slot meanwhile,
// so a slow wedding does not delay other integrations.

// mostAskingWeddings is the number of an integration's calls that may be waiting for their wedding, or for a slot after that.
const mostAskingWeddings = 16

// call is an attempt that is about to start.
type call struct {
	task      *core.Task
	delivery  *event.Delivery // the task's, with its body, and without the recipients who must wait
	covers    []*core.Task    // the other tasks that its message includes
	overlap   *overlap        // may be nil
	told      keeper.Told
	probe     bool
	unhurried bool // no other delivery was waiting for it when it began
}

func (in *integration) newCall(t *core.Task) call {
	c := call{task: t, delivery: t.Delivery, probe: in.breaker.State() == delivery.HalfOpen, unhurried: in.inbox.Len() == 1}
	if later, _ := in.blockedRecipients(t.Delivery); len(later) > 0 {
		own := *t.Delivery
		own.Later = later
		c.delivery = &own
	}
	in.inFlight++
	c.overlap = in.overlapFor(t)
	in.lockSends(t, c.overlap)
	return c
}

func (c call) mustAskWedding() bool {
	return len(c.delivery.Contents) > 0 && !reportsLateFailure(c.task)
}

// calling returns the number of calls that have started, except those that wait for a diagnosis.
func (in *integration) calling() int {
	return in.inFlight - in.askingWeddings - len(in.cleared) - in.diagnosing
}

// askUnlessGranted starts a call that has a valid grant. Any other gives up its call slot, and asks its wedding.
func (in *integration) askUnlessGranted(c call) {
	grant := in.inbox.TakeGrant(c.task)
	if grant == core.ValidGrant {
		c.unhurried = true
		in.startAttempt(c)
		return
	}
	in.cfg.Gate.Release(in.id)
	in.askToBegin(c, grant == core.StaleGrant)
}

// decline returns a grant that will not be used.
func (in *integration) decline(d *event.Delivery) {
	in.askWedding("declining a grant", func(ctx context.Context) error { return in.cfg.Weddings.Decline(ctx, d) }, nil)
}

// askToBegin tells a call's wedding that the attempt is about to start, and then adds the call to those that are cleared. It
// skips the delivery instead if that is superseded, as an outdated one always is.
func (in *integration) askToBegin(c call, decline bool) {
	superseded := in.inbox.Outdated(c.task)
	outdated := superseded
	in.askingWeddings++
	c.task.Asking = true
	in.askWedding("asking the wedding", func(ctx context.Context) (err error) {
		if decline {
			if err := in.cfg.Weddings.Decline(ctx, c.delivery); err != nil {
				return err
			}
		}
		if outdated {
			return in.cfg.Weddings.Failed(ctx, c.delivery, event.Skipped, event.ReasonSuperseded)
		}
		superseded, err = in.cfg.Weddings.Begin(ctx, c.delivery)
		return err
	}, func() {
		in.askingWeddings--
		c.task.Asking = false
		if !superseded {
			in.cleared = append(in.cleared, c)
			return
		}
		in.cancel(c)
		in.giveUp(c.task, event.Skipped, event.ReasonSuperseded, "")
	})
}

// askWedding repeats a request in a worker until it succeeds, and then continues in the actor.
func (in *integration) askWedding(what string, ask func(context.Context) error, then func()) {
	in.workInTurn(askSize, func(ctx context.Context) func() {
		if in.Runtime.Persist(ctx, what, ask) != nil {
			return nil // the actor is stopping, and the delivery stays in the log
		}
		return then
	})
}

// recallCleared withholds the cleared calls that may no longer start.
func (in *integration) recallCleared(holds hold.List) {
	in.cleared = slices.DeleteFunc(in.cleared, func(c call) bool {
		vendorDown := !c.probe && holds.Applies(event.HoldBreaker)
		recalled := holds.Has(hold.Recalls) || vendorDown || in.cfg.Erased(c.delivery)
		if recalled {
			in.withhold(c, time.Time{})
		}
		return recalled
	})
}

// withhold returns the task of a call that was not made to its lane, which pauses until the given time.
func (in *integration) withhold(c call, until time.Time) {
	back := func() {
		in.cancel(c)
		in.step(core.Postpone{Task: c.task, Until: until})
	}
	if !c.mustAskWedding() {
		back()
		return
	}
	in.askWedding("reporting to the wedding", func(ctx context.Context) error { return in.cfg.Weddings.Refused(ctx, c.delivery) }, back)
}

// cancel ends a call that was not made, and therefore does not count toward the rate limit.
func (in *integration) cancel(c call) {
	in.limiter.Return()
	in.release(c)
}

// release ends a call that has no result for the breaker.
func (in *integration) release(c call) {
	in.inFlight--
	in.unlockSends(c.task)
	if c.probe {
		in.breaker.Cancel()
	}
}
