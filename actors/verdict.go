package actors

import (
	"context"
	"errors"
	"math/rand/v2"
	"time"

	"github.com/wedsync/wedsync/actors/adapter"
	"github.com/wedsync/wedsync/actors/delivery"
	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/tracing"
	"github.com/wedsync/wedsync/cluster/journal"
)

// withheld takes back a delivery that was not tried, because the lease had ended.
func (in *integration) withheld(m withheld) {
	in.inFlight--
	if m.probe {
		in.breaker.Cancel()
	}
	in.lanes.Pause(m.task.d.Lane(), time.Time{})
}

// attempted takes an attempt's verdict.
func (in *integration) attempted(m attempted) {
	in.inFlight--
	now := in.sys.cfg.Now()
	t, v := m.task, m.verdict
	t.tried(m.attempt)
	if m.more {
		in.lookAhead()
	}
	in.rate.Add(now, v.Kind == adapter.KindDelivered)
	if v.Kind != adapter.KindDelivered {
		in.lastError, in.lastErrorAt = v.Reason, m.attempt.StartedAt
		in.log.Debug().Str("event_id", t.d.EventID).Str("channel", t.d.Channel).Str("vendor", t.d.Vendor).
			Int("attempt", m.attempt.Number).Str("verdict", v.Kind.String()).Str("reason", v.Reason).
			EmbedObject(tracing.Log(t.d.TraceParent)).Msg("attempt failed")
	}
	if until := now.Add(v.RetryAfter); v.Throttled && until.After(in.rest) {
		in.rest = until
	}
	if v.Kind == adapter.KindPause && t.refused && in.breaker.State() == delivery.Closed {
		v.Kind, v.Fault = adapter.KindRetry, true // others got through since: it is about this one
	}
	switch {
	case v.Kind == adapter.KindPause:
		t.refused = true
		in.breaker.Refuse(now, m.attempt.Probe, v.RetryAfter)
	case m.heard:
		in.judge(now, v.Fault, m.attempt.Probe)
	case m.attempt.Probe:
		in.breaker.Cancel() // it told nothing; another one has to
	}

	switch v.Kind {
	case adapter.KindDelivered:
		in.sys.metrics.deliveries.WithLabelValues(t.d.Vendor, string(event.Delivered)).Inc()
		in.forget(t)
	case adapter.KindDead:
		outcome := event.Dead
		if v.Reason == event.ReasonUnsupported {
			outcome = event.Skipped
		}
		in.settle(t, outcome, v.Reason, v.Detail)
	case adapter.KindPause:
		in.lanes.Pause(t.d.Lane(), time.Time{})
		in.pauseItself(v)
	case adapter.KindInstead:
		in.instead(t, v)
	case adapter.KindRetry:
		in.retry(now, t, v)
	}
}

// judge tells the breaker. An answer that is not the vendor's fault proves that the vendor is up.
func (in *integration) judge(now time.Time, fault, probe bool) {
	if !fault {
		if in.breaker.Success(now, probe) {
			in.log.Info().Msg("circuit breaker closed; sending pending deliveries in order")
			in.forgetProbe()
			in.resumeItself()
		}
		return
	}
	wasClosed := in.breaker.State() == delivery.Closed
	if in.breaker.Failure(now, probe) && wasClosed {
		in.sys.metrics.breakers.WithLabelValues(in.entryVendor()).Inc()
		in.log.Warn().Str("reason", in.lastError).Time("next_probe", in.breaker.NextProbe()).Msg("circuit breaker open; deliveries stay pending")
		for _, t := range in.kept.tasks {
			t.spent = 0 // what the outage cost them is given back
		}
	}
}

func (in *integration) retry(now time.Time, t *task, v adapter.Verdict) {
	until := time.Time{}
	if v.RetryAfter > 0 {
		until = now.Add(v.RetryAfter)
	}
	if in.breaker.State() != delivery.Closed {
		in.lanes.Pause(t.d.Lane(), until) // it waits with the rest; the attempt is not spent
		return
	}
	jitter := rand.Float64()
	if !v.Fault { // it wants to be asked later, which says nothing of this delivery: no attempt is spent
		t.putOff++
		in.lanes.Pause(t.d.Lane(), now.Add(in.sys.cfg.Retry.PutOff(t.putOff, v.After(t.putOff), jitter)))
		return
	}
	t.spent++
	wait, ok := in.sys.cfg.Retry.Next(t.spent, v.RetryAfter, jitter)
	if !ok && in.breaker.Failures() >= t.spent {
		// Nothing has succeeded since this delivery was first tried: the vendor may be down, and the
		// breaker just has not seen enough. Its attempts do not run out before that is known.
		t.spent--
		wait, ok = in.sys.cfg.Retry.Next(t.spent, v.RetryAfter, jitter)
	}
	if ok {
		in.lanes.Pause(t.d.Lane(), now.Add(wait))
		return
	}
	in.settle(t, event.Dead, event.ReasonExhausted, told(v))
}

// told is a vendor's reason with its words, where it has any.
func told(v adapter.Verdict) string {
	if v.Detail == "" {
		return v.Reason
	}
	return v.Reason + ": " + v.Detail
}

// instead sends another body in the delivery's place, on the vendor's word, once.
func (in *integration) instead(t *task, v adapter.Verdict) {
	if t.instead {
		in.settle(t, event.Dead, v.Reason, v.Detail)
		return
	}
	other := *t.d
	other.Body, other.Unencoded = v.Instead, false
	t.d, t.instead = &other, true
	in.lanes.Pause(t.d.Lane(), time.Time{})
}

// pauseItself has everything wait that the vendor would refuse, but for a probe now and then. The registry is told, so
// that admins see it and it lasts.
func (in *integration) pauseItself(v adapter.Verdict) {
	p := event.Pause{Reason: told(v), By: event.PausedBySystem, At: in.sys.cfg.Now().UTC()}
	if was := in.paused; was != nil {
		if was.Wanted() || was.Reason == p.Reason {
			return
		}
		p.At = was.At
	}
	in.paused = &p
	in.log.Error().Str("reason", p.Reason).Time("next_probe", in.breaker.NextProbe()).
		Msg("integration paused: the vendor rejects every call; deliveries stay pending and one is retried periodically")
	in.work(func(ctx context.Context) any {
		_ = in.sys.persist(ctx, "pausing the integration", func(ctx context.Context) error {
			return in.sys.cfg.Registry.Pause(ctx, in.id, p)
		})
		return nil
	})
}

// resumeItself ends a pause of the system's, since the vendor has taken a delivery again.
func (in *integration) resumeItself() {
	if in.paused == nil || in.paused.Wanted() {
		return
	}
	in.paused = nil
	in.work(func(ctx context.Context) any {
		_ = in.sys.persist(ctx, "resuming the integration", func(ctx context.Context) error {
			return in.sys.cfg.Registry.ResumeBySystem(ctx, in.id)
		})
		return nil
	})
}

// asks reports whether the integration is paused for what its vendor answered, so that its breaker lets a probe through
// now and then, and everything once that succeeds.
func (in *integration) asks() bool {
	return in.paused != nil && !in.paused.Wanted() &&
		in.kept.suspended.Load() == nil && in.entry != nil && !in.entry.Integration.Disabled && in.connErr == nil
}

// askAgain forgets what the vendor answered, since an admin has changed something: it is asked at once.
func (in *integration) askAgain() {
	in.breaker.Reset()
	in.forgetProbe()
	for _, t := range in.kept.tasks {
		t.refused = false
	}
	if in.asks() {
		in.breaker.Ask(in.sys.cfg.Now())
	}
}

// settle ends a delivery that will not be made; its lane goes on when that is in the log.
func (in *integration) settle(t *task, outcome event.Outcome, reason, detail string) {
	now := in.sys.cfg.Now().UTC()
	r := in.record(t.d)
	r.Result = &event.Result{Outcome: outcome, Reason: reason, FinishedAt: now, Attempts: t.made}
	in.sys.metrics.deliveries.WithLabelValues(t.d.Vendor, string(outcome)).Inc()
	in.sys.metrics.countLimit(reason)
	var letter *event.DeadLetter
	if outcome == event.Dead {
		in.log.Warn().Str("event_id", t.d.EventID).Str("channel", t.d.Channel).Str("vendor", t.d.Vendor).
			Str("reason", reason).EmbedObject(tracing.Log(t.d.TraceParent)).Msg("delivery dead-lettered; fix the cause, then replay it")
		letter = &event.DeadLetter{
			V: event.Version, Delivery: *t.d, EventSeq: t.d.EventSeq, Attempts: append([]event.Attempt(nil), t.attempts...),
			Reason: reason, Detail: detail[:min(len(detail), maxDetail)], DiedAt: now,
		}
		if r.Excluded() == "" {
			letter.Delivery.Died = now
		}
	}
	e := ending{delivery: t.d, record: r, letter: letter, work: t.work, parkSeq: t.parkSeq, direct: t.direct}
	in.work(func(ctx context.Context) any {
		if in.own.finish(ctx, e) != nil {
			return nil
		}
		return settled{incarnation: in.incarnation, task: t}
	})
}

// forget lets go of a delivery that has left the log.
func (in *integration) forget(t *task) {
	if !t.out {
		in.lanes.Done(t.d.Lane())
	}
	in.kept.remove(t)
	in.sys.inMemory.Add(-int64(t.bytes))
	if t.parkSeq > 0 {
		in.park.Remove()
	}
}

func (in *integration) entryVendor() string {
	if in.entry == nil {
		return ""
	}
	return in.entry.Integration.Vendor
}

// ending is how a delivery ended.
type ending struct {
	delivery *event.Delivery
	record   *event.DeliveryRecord // with its result
	letter   *event.DeadLetter     // of one that is dead
	kept     event.ProfileOutcome  // what the vendor says of a profile that arrived
	work     *journal.Work         // where it is in the work queue, or
	parkSeq  uint64                // in the park, or
	direct   *direct               // past both
}

// finish writes how a delivery ended and then lets it leave the log. Whatever of it is done twice,
// after a crash, has no effect the second time. What has arrived has, whoever owns the shard by now; what has
// not is the owner's to end. A direct delivery that arrived is not waited for.
func (o *ownership) finish(ctx context.Context, e ending) error {
	s, persist := o.sys, o.persist
	if e.direct != nil && e.record.Result.Outcome == event.Delivered {
		s.endings.add(e)
		return nil
	}
	if e.record.Result.Outcome == event.Delivered {
		persist = s.persist
	}
	err := persist(ctx, "finishing a delivery", func(ctx context.Context) (err error) {
		defer func() { s.noteFull(e.delivery.Integration, err) }()
		if e.letter != nil {
			if err := s.completeLetter(ctx, e.letter); err != nil {
				return err
			}
			if err := s.shares.AddDeadLetter(ctx, e.letter); err != nil {
				return err
			}
			e.letter = nil // a retry must not make room for it again
		}
		if err := s.writer.Record(ctx, e.record); err != nil {
			return err
		}
		if e.delivery.Profile != "" {
			if err := s.profiles.Finish(ctx, e.delivery, e.record.Result, e.kept); err != nil {
				return err
			}
		}
		if e.direct != nil {
			return s.directs.end(e.direct)
		}
		if e.work != nil {
			return e.work.Ack()
		}
		if err := s.cfg.Journal.Unpark(ctx, e.parkSeq); !errors.Is(err, journal.ErrNotFound) {
			return err
		}
		return nil
	})
	if err == nil {
		s.writer.Finished(e.record)
	}
	return err
}

// completeLetter puts the event into a dead letter, for its replay.
func (s *System) completeLetter(ctx context.Context, letter *event.DeadLetter) error {
	if letter.Event.ID != "" || letter.Delivery.Profile != "" {
		return nil
	}
	ev, err := s.cfg.Journal.EventAt(ctx, letter.EventSeq)
	if errors.Is(err, journal.ErrNotFound) {
		s.log.Warn().Str("event_id", letter.Delivery.EventID).EmbedObject(tracing.Log(letter.Delivery.TraceParent)).
			Msg("the event is no longer in the log; a replay of its dead letter will use the original request body")
		return nil
	}
	if err != nil {
		return err
	}
	letter.Event = *ev
	return nil
}

// lateFailureVerdict returns the verdict for a late failure. Each late failure uses up one retry, even if the vendor accepted
// the calls in between, so that the retries eventually stop.
func (in *integration) lateFailureVerdict(conn adapter.Connection, d *event.Delivery) (a event.Attempt, v adapter.Verdict) {
	v = adapter.Verdict{Kind: adapter.KindRetry, Reason: d.Failed.Code, Detail: d.Failed.Detail}
	if reporter, ok := conn.(adapter.Reporter); ok {
		v = reporter.ClassifyLater(d, d.Failed)
	}
	wait, more := in.sys.cfg.Retry.Next(d.Failed.Times, v.RetryAfter, rand.Float64())
	switch {
	case !more && v.Kind != adapter.KindDead:
		v = adapter.Verdict{Kind: adapter.KindDead, Reason: event.ReasonExhausted, Detail: told(v)}
	case v.Kind == adapter.KindPause:
		v.RetryAfter = wait // back off, because acceptance of the next message does not show that the problem is fixed
	}
	a = event.Attempt{StartedAt: in.sys.cfg.Now().UTC(), Verdict: v.Kind.String(), Reason: v.Reason, Detail: v.Detail}
	return a, v
}
