package integration

import (
	"cmp"
	"context"
	"math/rand/v2"
	"time"

	"github.com/wedsync/wedsync/actors/adapter/contract"
	"github.com/wedsync/wedsync/actors/adapter/protocol"
	"github.com/wedsync/wedsync/actors/delivery"
	"github.com/wedsync/wedsync/actors/delivery/core"
	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/event/tracing"
	"github.com/wedsync/wedsync/actors/pipeline/exchange"
)

// attemptsKept is the number of attempts that a dead letter lists at most.
const attemptsKept = 20

// attempted acts on the verdict of an attempt.
func (in *integration) attempted(c call, a *exchange.Result) {
	t := c.task
	if a.Repeated {
		in.finishRepeated(c)
		return
	}
	if a.Skipped() {
		if a.Called {
			in.release(c)
		} else {
			in.cancel(c)
		}
		in.giveUp(t, event.Skipped, a.Verdict.Reason, a.Verdict.Detail)
		return
	}
	in.inFlight--
	if a.Unreported {
		in.keepSendLock(t).overlap = nil // the next delivery must know of this success
	} else {
		in.unlockSends(t)
	}
	now := in.cfg.Now()
	in.noteCall(a, now)
	d, v := t.Delivery, a.Verdict
	t.Retry.Made++
	if v.Kind != contract.KindDelivered {
		t.Attempts = append(t.Attempts[max(len(t.Attempts)+1-attemptsKept, 0):], a.Attempt)
		in.log.Debug().Str("event_id", d.EventID).Str("channel", d.Channel).Str("vendor", d.Vendor).
			Int("attempt", a.Attempt.Number).Str("verdict", v.Kind.String()).Str("reason", v.Reason).
			EmbedObject(tracing.Log(d.TraceParent)).Msg("attempt failed")
	}
	if a.Blocked != nil {
		in.retryBlocked(now, c, a)
		return
	}
	in.blockage = blockage{}
	in.countInHealth(now, a)
	switch {
	case a.Shared.Excused:
		if c.probe {
			in.breaker.Cancel()
		}
		in.step(core.Forgive{})
		in.retryAt(t, now)
	case a.Shared.Refused:
		in.updateBreaker(now, false, c.probe)
		in.noteRefusedWedding(t, v)
		in.retryRefused(now, t, v)
	default:
		in.followVerdict(now, c, a)
	}
}

// countInHealth updates the success rate and the last error.
func (in *integration) countInHealth(now time.Time, a *exchange.Result) {
	v := a.Verdict
	if v.Kind != contract.KindInstead { // the attempt with the other body counts
		delivered := v.Kind == contract.KindDelivered
		in.rate.Add(now, delivered)
		in.recovered = in.recovered && delivered
	}
	if v.Kind != contract.KindDelivered {
		in.lastError, in.lastErrorAt = v.Reason, a.Attempt.StartedAt
	}
}

// followVerdict finishes, retries or dead-letters a delivery as its verdict says.
func (in *integration) followVerdict(now time.Time, c call, a *exchange.Result) {
	t, d, v := c.task, c.task.Delivery, a.Verdict
	if v.Throttled {
		in.throttle(now, d, v.RetryAfter)
	}
	if in.failsAlone(t, a) {
		in.retryPassed(now, t, v)
		return
	}
	in.updateSuspect(now, t, a)
	mayBeOneRecord := v.Reason == protocol.ReasonPauseCondition && in.writesRecord(d)
	if v.Kind == contract.KindPause && t.Pausing && in.breaker.State() == delivery.Closed {
		if mayBeOneRecord { // it stays pending, because the cause may be a field that only some weddings have
			t.Retry.Refusal.Times = min(t.Retry.Refusal.Times, len(in.cfg.Retry.Waits)-1)
			in.retryRefused(now, t, v)
			return
		}
		v.Kind = contract.KindRetry
		v.Fault = true // other deliveries have succeeded since, so this one is at fault
	}
	switch {
	case v.Kind == contract.KindPause:
		t.Pausing = true
		in.breaker.Refuse(now, a.Attempt.Probe, v.RetryAfter)
	case a.Heard:
		in.updateBreaker(now, v.Fault, a.Attempt.Probe)
	case a.Attempt.Probe:
		in.breaker.Cancel() // the probe was inconclusive, so another is needed
	}

	switch v.Kind {
	case contract.KindDelivered:
		in.refusedWeddings = nil
		if t.Retry.Refusal.Times > 0 {
			in.shared.RetrySucceeded(d.Agency)
		}
		in.cfg.Metrics.Deliveries.WithLabelValues(d.Vendor, string(event.Delivered)).Inc()
		carrier := *a.Record // a worker may anonymize the record
		finish := func() {
			in.giveUpPassed(t)
			in.step(core.Finish{Task: t, Result: core.Result{Delivery: d, Record: a.Record, Profile: v.Kept}, Unsaved: a.Unreported})
		}
		if len(v.Left) > 0 { // the lane's next delivery must find the copies for the recipients that were not reached
			in.afterLook(finish)
		} else {
			finish()
		}
		if !a.Unreported {
			in.cover(c.covers, &carrier)
		}
	case contract.KindDead:
		if a.Attempt.Status == 0 {
			in.giveUp(t, event.Dead, v.Reason, v.Detail)
		} else {
			in.reject(c, v)
		}
	case contract.KindPause:
		if mayBeOneRecord { // it makes way, so that another wedding's write can show whether the system refuses all
			t.Retry.Refusal = core.Refusal{Times: 1, Reason: v.Reason, Permanent: true}
		}
		in.retryAt(t, now)
		in.pauseItself(v)
	case contract.KindInstead:
		in.replaceBody(t, v)
	case contract.KindRetry:
		in.retry(now, t, v)
	}
}

// reject dead-letters a delivery that the vendor has refused. It first marks the address as unreachable, if the vendor says so.
func (in *integration) reject(c call, v contract.Verdict) {
	in.inFlight++ // a handover must wait for the dead letter
	mark := func(ctx context.Context) error { return in.cfg.Weddings.NoteVerdict(ctx, c.delivery, v) }
	in.askWedding("marking an address as unreachable", mark, func() {
		in.inFlight--
		in.giveUp(c.task, event.Dead, v.Reason, v.Detail)
	})
}

// updateBreaker passes a result to the circuit breaker. A failure that is not the vendor's fault shows that it is up.
func (in *integration) updateBreaker(now time.Time, fault, probe bool) {
	if !fault {
		if in.breaker.Success(now, probe) {
			in.log.Info().Msg("circuit breaker closed; sending pending deliveries in order")
			in.recovered = true
			in.probes.forget()
			in.resumeItself()
		}
		return
	}
	wasClosed := in.breaker.State() == delivery.Closed
	if in.breaker.Failure(now, probe) && wasClosed {
		in.cfg.Metrics.Breakers.WithLabelValues(in.entryVendor()).Inc()
		in.log.Warn().Str("reason", in.lastError).Time("next_probe", in.breaker.NextProbe()).Msg("circuit breaker open; deliveries stay pending")
		in.step(core.Forgive{})
	}
}

// retry schedules the next attempt, or dead-letters the delivery if its attempts are spent.
func (in *integration) retry(now time.Time, t *core.Task, v contract.Verdict) {
	policy, r := in.cfg.Retry, &t.Retry
	jitter := rand.Float64()
	if v.Instead != nil { // the replacement has failed, but the original may work later
		setBody(t, v.Instead, "")
	}
	othersWait := in.inbox.Len() > 1 && in.breaker.State() == delivery.Open
	if othersWait && in.isSuspect(t, now) && v.RetryAfter == 0 {
		in.probeWithAnother(now, t)
		return
	}
	if in.breaker.State() != delivery.Closed { // attempts during an outage are free
		in.retryAt(t, now.Add(v.RetryAfter))
		return
	}
	if !v.Fault { // so is an attempt that the vendor asks to repeat later
		r.Postponed++
		in.retryAt(t, now.Add(policy.PutOff(r.Postponed, v.After(r.Postponed), jitter)))
		return
	}
	r.Spent++
	wait, ok := policy.Next(r.Spent, v.RetryAfter, jitter)
	if !ok && in.breaker.Failures() >= r.Spent {
		// Nothing has succeeded since this delivery was first tried. The vendor may be down, although the breaker has
		// not opened yet.
		r.Spent--
		wait, ok = policy.Next(r.Spent, v.RetryAfter, jitter)
	}
	if !ok {
		in.giveUp(t, event.Dead, event.ReasonExhausted, exchange.Describe(v))
		return
	}
	in.retryAt(t, now.Add(wait))
}

func (in *integration) retryAt(t *core.Task, at time.Time) {
	in.step(core.Postpone{Task: t, Until: at, Failed: true})
}

// replaceBody retries a delivery with the body that the verdict asks for. The same reason twice in a row dead-letters it.
func (in *integration) replaceBody(t *core.Task, v contract.Verdict) {
	reason := cmp.Or(v.Reason, v.Kind.String())
	if t.Replaced == reason {
		in.giveUp(t, event.Dead, v.Reason, v.Detail)
		return
	}
	setBody(t, v.Instead, reason)
	in.step(core.Postpone{Task: t})
}

// setBody gives a task another body. reason is the vendor's objection to the original, or "" if this is the original.
func setBody(t *core.Task, body []byte, reason string) {
	if other := *t.Delivery; !other.Unencoded { // otherwise the composer replaces each body that it writes
		other.Body = body
		t.Delivery = &other
	}
	t.Replaced = reason
}

// giveUp skips or dead-letters a task. After a dead letter, the lane continues only when the letter is stored.
func (in *integration) giveUp(t *core.Task, outcome event.Outcome, reason, detail string) {
	if t.Carrier != nil { // it has arrived after all
		in.finishCovered(t)
		return
	}
	now, d := in.cfg.Now().UTC(), t.Delivery
	r := in.excuses.Record(d, now)
	r.Result = &event.Result{Outcome: outcome, Reason: reason, FinishedAt: now, Attempts: t.Retry.Made}
	in.cfg.Metrics.Deliveries.WithLabelValues(d.Vendor, string(outcome)).Inc()
	in.cfg.Metrics.CountLimit(reason)
	finish := func() { in.step(core.Finish{Task: t, Result: core.Result{Delivery: d, Record: r}}) }
	if outcome != event.Dead {
		finish()
		return
	}
	in.log.Warn().Str("event_id", d.EventID).Str("channel", d.Channel).Str("vendor", d.Vendor).
		Str("reason", reason).EmbedObject(tracing.Log(d.TraceParent)).Msg("delivery dead-lettered; fix the cause, then replay it")
	letter := &event.DeadLetter{
		V: event.Version, Delivery: *d, EventSeq: d.EventSeq, Attempts: t.Attempts,
		Reason: reason, Detail: detail[:min(len(detail), exchange.MaxDetail)], DiedAt: now,
	}
	letter.Delivery.Event = nil
	if t.Written != nil {
		letter.Delivery.Body = t.Written
		if in.cfg.Erased(&letter.Delivery) {
			letter.Delivery.Body = nil
		}
	}
	if r.Excluded() == "" {
		letter.Delivery.Died = now
	}
	if t.State() == core.Sending {
		in.step(core.Reject{Task: t})
	}
	in.workExclusively(func(ctx context.Context) func() {
		if in.Own.Persist(ctx, "storing a dead letter", func(ctx context.Context) error {
			err := in.cfg.Queues.DeadLetter(ctx, letter)
			in.cfg.Healths.NoteFull(in.id, err)
			return err
		}) != nil {
			return nil
		}
		return finish
	})
}

func (in *integration) entryVendor() string {
	if in.entry == nil {
		return ""
	}
	return in.entry.Integration.Vendor
}
