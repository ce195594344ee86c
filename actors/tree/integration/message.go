package integration

import (
	"cmp"
	"context"
	"slices"
	"time"

	"github.com/wedsync/wedsync/actors/delivery/core"
	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/internal/collect"
	"github.com/wedsync/wedsync/actors/internal/times"
	"github.com/wedsync/wedsync/actors/planning/compose"
)

// A message to a person is written just before its call. It includes the other deliveries that are waiting for the same
// address and wedding, and those finish when it is delivered. Its permit follows the writing, because the budget depends
// on what it says, and a delivery with nothing left to say costs nothing.

// rewritePause is how long a lane waits after its message could not be written.
const rewritePause = 2 * time.Second

// unwritten reports whether a task's next attempt needs a body.
func unwritten(t *core.Task) bool { return t.Delivery.Unencoded && !reportsLateFailure(t) }

// write asks the wedding for the content of an unwritten call. It also obtains the permit, unless the call has one.
func (in *integration) write(c call, permitted bool) {
	var request permitRequest
	if !permitted {
		request = in.newPermitRequest(c.task)
	}
	reserves := request.account != nil
	waiting := in.waitingWith(c.task)
	attempt := compose.Attempt{
		Delivery: c.delivery,
		Waiting:  collect.Map(waiting, func(t *core.Task) *event.Delivery { return t.Delivery }),
		Rejected: c.task.Replaced,
		Outdated: in.inbox.Outdated(c.task),
		Refused:  c.task.Retry.Refusal.Times > 0,
	}
	var result writing
	in.permit.asking = reserves
	in.askingWeddings++
	c.task.Asking = true
	in.askWedding("writing a message", func(ctx context.Context) (err error) {
		result, err = in.writeAndCharge(in.sharingBatch(ctx, c, writeWait), attempt, request)
		return err
	}, func() {
		in.askingWeddings--
		c.task.Asking = false
		if reserves {
			in.permit.asking, in.permit.slow = false, false
		}
		c.covers = collect.Filter(waiting, func(t *core.Task) bool { return slices.Contains(result.Covers, t.Delivery) })
		in.written(c, result)
	})
}

// writing is the result of writeAndCharge.
type writing struct {
	compose.Message
	later reservation // set if the message must wait for its reserved time, and then be written again
}

// writeAndCharge runs in a worker. It may be repeated.
func (in *integration) writeAndCharge(ctx context.Context, a compose.Attempt, r permitRequest) (writing, error) {
	m, err := in.cfg.Composer.Begin(ctx, a)
	w := writing{Message: m}
	if err != nil || m.Ending != nil || m.Postponed {
		return w, err
	}
	if in.cfg.Erased(m.Delivery) { // only its text mentions the subject
		w.Ending = &compose.Ending{Outcome: event.Skipped, Reason: event.ReasonErased}
		return w, in.cfg.Weddings.Refused(ctx, m.Delivery)
	}
	switch reserved, refusal := in.obtainPermit(ctx, r, m); {
	case refusal != nil:
		w.Ending = refusal
	case r.account != nil && reserved.delays(in.cfg.Now()):
		w.later = reserved
	default:
		return w, nil
	}
	return w, in.cfg.Weddings.Refused(ctx, m.Delivery)
}

// written continues a call whose message has been written.
func (in *integration) written(c call, w writing) {
	if w.Delivery != nil {
		c.delivery, c.told = w.Delivery, w.Told
		c.task.Written = w.Delivery.Body
	}
	c.task.Unwritten = w.Postponed
	switch {
	case w.Ending != nil:
		in.cancel(c)
		in.refuse(c.task, w.Ending)
	case w.Postponed:
		in.cancel(c)
		in.step(core.Postpone{Task: c.task, Until: in.cfg.Now().Add(rewritePause)})
	case w.later.exists():
		in.cancel(c)
		in.permitted(c.task, w.later)
	default:
		now := in.cfg.Now()
		if wait := in.recipientWait(c.delivery, now); wait > 0 {
			in.withhold(c, now.Add(wait))
			return
		}
		in.cleared = append(in.cleared, c)
	}
}

// waitingWith returns the other tasks that a task's message may include, oldest first.
func (in *integration) waitingWith(t *core.Task) (waiting []*core.Task) {
	for other := range in.inbox.Tasks() {
		pending := other.State() == core.Waiting && other.Carrier == nil && mayInclude(t, other)
		if pending && compose.SameConversation(t.Delivery, other.Delivery) && !in.cfg.Erased(other.Delivery) {
			waiting = append(waiting, other)
		}
	}
	slices.SortFunc(waiting, func(a, b *core.Task) int { return cmp.Compare(a.Delivery.EventSeq, b.Delivery.EventSeq) })
	return waiting
}

// cover notes that a delivered message has included some tasks. Each finishes once it is the head of its lane.
func (in *integration) cover(tasks []*core.Task, carrier *event.DeliveryRecord) {
	if len(tasks) == 0 {
		return
	}
	for _, t := range tasks {
		t.Carrier = carrier
	}
	for _, t := range in.inbox.Expire(func(t *core.Task) bool { return t.Carrier != nil }) {
		in.finishCovered(t)
	}
}

func (in *integration) finishCovered(t *core.Task) {
	r := in.excuses.Record(t.Delivery, in.cfg.Now())
	compose.Account(r, t.Carrier, t.Retry.Made)
	in.cfg.Metrics.Deliveries.WithLabelValues(r.Vendor, string(r.Result.Outcome)).Inc()
	in.step(core.Finish{Task: t, Result: core.Result{Delivery: t.Delivery, Record: r}})
}

// awaitRelease makes the first message after quiet hours wait until the lanes have all that was scheduled with it. It reports
// whether the task must wait.
func (in *integration) awaitRelease(t *core.Task) bool {
	d := t.Delivery
	if !compose.IsPendingMessage(d) || d.Quiet == nil || !d.NotBefore.After(in.released) {
		return false
	}
	in.Work(func(ctx context.Context) func() {
		in.cfg.Composer.AwaitRelease(ctx, d)
		return func() {
			in.afterLook(func() {
				in.released = times.Later(in.released, d.NotBefore)
				in.unlockSends(t)
				in.step(core.Postpone{Task: t})
			})
		}
	})
	in.lockSends(t, nil)
	return true
}
