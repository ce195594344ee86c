package integration

import (
	"cmp"
	"context"
	"time"

	"github.com/wedsync/wedsync/actors/adapter/contract"
	"github.com/wedsync/wedsync/actors/delivery/core"
	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/event/priority"
	"github.com/wedsync/wedsync/actors/event/tracing"
	"github.com/wedsync/wedsync/actors/internal/collect"
	"github.com/wedsync/wedsync/actors/pipeline/egress"
	"github.com/wedsync/wedsync/actors/pipeline/exchange"
	"github.com/wedsync/wedsync/actors/planning/records"
)

// startAttempt starts a worker that makes one attempt, and then passes the result to attempted. The caller must have
// taken a call slot.
func (in *integration) startAttempt(c call) {
	t, d := c.task, c.delivery
	conn, last, account := in.conn, in.lastWrites, in.shared // the worker must not read the fields that the actor changes
	owner := cmp.Or(in.tenant, in.id)
	timeout := time.Duration(in.limits.Timeout)
	a := exchange.Result{Entry: in.entry, Record: in.excuses.Record(d, in.cfg.Now()), Told: c.told}
	number, refusals := t.Retry.Made+1, t.Retry.Refusal.Times
	class, lastTry := in.inbox.LaneClass(t), in.isLastTry(t, in.cfg.Now())
	lateFailure := reportsLateFailure(t)
	if lateFailure {
		t.Retry.Spent = d.Failed.Times - 1
		t.Retry.Postponed = d.Failed.Times - 1
	}
	readsWedding := in.writesRecord(d) && !lateFailure
	var write exchange.Write
	if readsWedding {
		write = in.writeOf(t)
	}
	started := in.workExclusively(func(ctx context.Context) func() {
		in.Own.Calls.Add(1)
		defer in.Own.Calls.Add(-1)
		prepared, values, ok := conn, "", true
		if readsWedding {
			prepared, values, ok = in.prepare(ctx, conn, last, c, number > 1 || d.Replay > 0)
		}
		if !ok || ctx.Err() != nil || !in.Own.MayCall() { // the process may have been stalled since the last check
			in.cfg.Gate.Release(in.id)
			return func() { in.withhold(c, time.Time{}) }
		}
		span := in.cfg.Tracer.Start(d.TraceParent, "deliver", tracing.Consumer)
		defer span.End()
		a.Record.TraceParent = span.TraceParent()
		guarded, shared := account.Begin(priority.NewContext(ctx, class), d)
		shared.Repeats = refusals > 0
		if lateFailure {
			a.Attempt, a.Verdict = exchange.JudgeLateFailure(conn, d, in.cfg.Retry, in.cfg.Now())
			in.cfg.Gate.Release(in.id)
		} else {
			watched, network := in.cfg.Egress.Begin(guarded, egress.Origin{Owner: owner, Shared: shared.HasAccount()})
			in.cfg.Vendors.Deliver(watched, prepared, exchange.WithTraceParent(span, d), timeout, &a)
			in.cfg.Gate.Release(in.id) // the rest waits for the log or for other nodes
			if shared.Withheld {
				return func() { in.withhold(c, time.Time{}) }
			}
			in.diagnose(ctx, network, &a)
		}
		if ctx.Err() == nil && (a.Heard || a.Verdict.Kind == contract.KindPause) {
			shared.Finish(ctx, conn, a.Verdict, a.Attempt.Status != 0)
		}
		a.Shared = shared
		if values != "" { // a bare event must keep its place in the lane
			write.Judge(&a)
		}
		if shared.Refused && !lastTry {
			a.Attempt.Verdict = contract.KindRetry.String()
		}
		if span.Recording() {
			exchange.TraceAttempt(span, d, number, a.Verdict)
		}
		a.Attempt.Number = number
		a.Attempt.Probe = c.probe
		if ctx.Err() != nil || in.cfg.Vendors.Store(ctx, d, &a) != nil {
			return nil // the actor is stopping, and the delivery stays in the log
		}
		if a.Unreported {
			return in.reportSuccess(ctx, c, &a)
		}
		return func() { in.attempted(c, &a) }
	})
	if !started {
		in.cfg.Gate.Release(in.id)
	}
}

// prepare reads the wedding for a record; see exchange.Service.Prepare. It returns false if the lease has lapsed meanwhile, or if a write
// with other values is in flight.
func (in *integration) prepare(
	ctx context.Context, conn contract.Connection, last *records.LastWrites, c call, retry bool,
) (_ contract.Connection, values string, ok bool) {
	leased, end := in.Own.Lease.Context(ctx)
	defer end()
	prepared, values := in.cfg.Vendors.Prepare(leased, conn, last, c.delivery, retry)
	return prepared, values, leased.Err() == nil && c.overlap.admits(values)
}

// reportsLateFailure reports whether a task's next attempt only handles the vendor's late report of a failure, and
// makes no call.
func reportsLateFailure(t *core.Task) bool { return t.Delivery.Failed != nil && t.Retry.Made == 0 }

// A delivery with several recipients, such as an email, may reach only some of them. Each of the others then gets
// a separate delivery, which is retried and dead-lettered independently. Until that delivery finishes, later
// deliveries on the channel leave the recipient out and queue a separate copy too. This keeps each recipient's
// messages in order.

// blockedRecipients returns the recipients of d that still have an earlier delivery pending on the channel, and reports whether
// that is all of them.
func (in *integration) blockedRecipients(d *event.Delivery) (who []string, all bool) {
	several, ok := in.conn.(contract.Multicaster)
	if !ok || d.Recipient != "" {
		return nil, false
	}
	recipients := several.Recipients()
	if len(recipients) < 2 {
		return nil, false
	}
	who = collect.Filter(recipients, func(r string) bool {
		return in.inbox.HasLane((&event.Delivery{Channel: d.Channel, Recipient: r}).Lane())
	})
	return who, len(who) == len(recipients)
}
