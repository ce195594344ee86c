package actors

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net/http"
	"time"

	"github.com/wedsync/wedsync/actors/adapter"
	"github.com/wedsync/wedsync/actors/delivery"
	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/internal/collect"
	"github.com/wedsync/wedsync/actors/internal/core"
	"github.com/wedsync/wedsync/actors/routing"
	"github.com/wedsync/wedsync/actors/tracing"
	"github.com/wedsync/wedsync/cluster/journal"
)

// maxDetail limits the length of a stored vendor error message, in bytes.
const maxDetail = 1 << 10

// attempt is the result of one attempt.
type attempt struct {
	event.Attempt
	verdict adapter.Verdict
	heard   bool                  // the result says something about the vendor's health
	record  *event.DeliveryRecord // if the delivery succeeded, its record, which is not stored yet
	// checkpoint, unless it is nil, returns when the delivery's wedding has stored the success.
	checkpoint func(context.Context) error
}

// startAttempt starts a worker that makes one attempt, and then passes the result to attempted. The caller must have
// taken a call slot.
func (in *integration) startAttempt(c call) {
	conn, timeout, t, d, probe := in.conn, time.Duration(in.limits.Timeout), c.task, c.delivery, c.probe
	a := attempt{record: in.record(d)}
	number, lateFailure := t.Retry.Made+1, reportsLateFailure(t)
	if lateFailure {
		t.Retry.Spent, t.Retry.Postponed = d.Failed.Times-1, d.Failed.Times-1
	}
	started := in.workExclusively(func(ctx context.Context) func() {
		in.own.calls.Add(1)
		defer in.own.calls.Add(-1)
		if ctx.Err() != nil || !in.own.valid() { // the process may have been stalled since the last check
			in.sys.gate.Release(in.id)
			return func() { in.withhold(c) }
		}
		span := in.sys.cfg.Tracer.Start(d.TraceParent, "deliver", tracing.Consumer)
		defer span.End()
		a.record.TraceParent = span.TraceParent()
		if lateFailure {
			a.Attempt, a.verdict = in.lateFailureVerdict(conn, d)
		} else {
			a.Attempt, a.verdict, a.heard = in.sys.exchange(ctx, in.sys.calendars.Follow(ctx, conn), withTraceParent(span, d), timeout)
			in.sys.gate.Heard(in.id, a.Status != 0)
		}
		in.sys.gate.Release(in.id)
		if span.Recording() {
			traceAttempt(span, d, number, a.verdict)
		}
		a.Number, a.Probe = number, probe
		if ctx.Err() != nil || in.sys.storeAttempt(ctx, d, &a) != nil {
			return nil // the actor is stopping, and the delivery stays in the log
		}
		return func() { in.attempted(t, &a) }
	})
	if !started {
		in.sys.gate.Release(in.id)
	}
}

// reportsLateFailure reports whether a task's next attempt only handles the vendor's late report of a failure, and
// makes no call.
func reportsLateFailure(t *core.Task) bool { return t.Delivery.Failed != nil && t.Retry.Made == 0 }

// storeAttempt reports an attempt to the delivery's wedding, and records it if it failed. After a successful one, it
// completes the record and enqueues the deliveries to the recipients that were not reached.
func (s *System) storeAttempt(ctx context.Context, d *event.Delivery, a *attempt) error {
	delivered := a.verdict.Kind == adapter.KindDelivered
	s.live.Attempted(d.Vendor, d.Integration, delivered)
	a.record.Attempts = []event.Attempt{a.Attempt}
	// Without a response from the vendor itself, the attempt may have arrived.
	answered := a.Status != 0 && a.Status != http.StatusBadGateway && a.Status != http.StatusGatewayTimeout
	if len(d.Contents) > 0 && (delivered || answered) {
		if err := s.persist(ctx, "reporting to the wedding", func(ctx context.Context) (err error) {
			if delivered {
				a.checkpoint, err = s.weddings.Delivered(ctx, d, a.verdict.Left)
				return err
			}
			return s.weddings.Refused(ctx, d)
		}); err != nil {
			return err
		}
	}
	if a.verdict.Kind == adapter.KindDead && a.Status != 0 {
		note := func(ctx context.Context) error { return s.weddings.NoteVerdict(ctx, d, a.verdict) }
		if err := s.persist(ctx, "marking an address as unreachable", note); err != nil {
			return err
		}
	}
	if !delivered {
		return s.persist(ctx, "recording an attempt", func(ctx context.Context) error { return s.writer.Record(ctx, a.record) })
	}
	a.record.Result = &event.Result{Outcome: event.Delivered, FinishedAt: a.StartedAt.Add(time.Duration(a.Duration)), Attempts: a.Number}
	return s.enqueueUnreached(ctx, d, a.verdict.Left)
}

// exchange makes one call and returns the attempt and its verdict. heard reports whether the result says anything
// about the vendor's health: either the vendor responded, or the lack of a response is its fault.
func (s *System) exchange(ctx context.Context, conn adapter.Connection, d *event.Delivery, timeout time.Duration) (_ event.Attempt, _ adapter.Verdict, heard bool) {
	attempt := event.Attempt{StartedAt: s.cfg.Now().UTC()}
	d, unsent := s.screen(ctx, d)
	if unsent != nil {
		attempt.Verdict, attempt.Reason, attempt.Detail = unsent.Kind.String(), unsent.Reason, unsent.Detail
		return attempt, *unsent, false
	}
	span := s.cfg.Tracer.Start(d.TraceParent, "attempt", tracing.Client)
	defer span.End()
	begun := time.Now()
	status, verdict := s.call(ctx, conn, withTraceParent(span, d), timeout)
	attempt.Duration = event.Duration(time.Since(begun))
	attempt.Status, attempt.Verdict, attempt.Reason = status, verdict.Kind.String(), verdict.Reason
	attempt.Detail = verdict.Detail[:min(len(verdict.Detail), maxDetail)]
	s.metrics.attempts.WithLabelValues(d.Vendor, attempt.Verdict).Inc()
	if attempt.Reason == event.ReasonTimeout {
		s.metrics.countLimit(attempt.Reason)
	}
	s.metrics.seconds.WithLabelValues(d.Vendor).Observe(time.Duration(attempt.Duration).Seconds())
	if span.Recording() {
		span.Set(tracing.Vendor.String(d.Vendor), tracing.Integration.String(d.Integration), tracing.Status.Int(status))
		traceVerdict(span, verdict)
	}
	return attempt, verdict, status != 0 || verdict.Fault
}

// withTraceParent returns the delivery with span as its trace parent. It copies d if that changes anything.
func withTraceParent(span tracing.Span, d *event.Delivery) *event.Delivery {
	if span.TraceParent() == d.TraceParent {
		return d
	}
	own := *d
	own.TraceParent = span.TraceParent()
	return &own
}

// traceAttempt adds the delivery's attributes and the verdict to the span of an attempt.
func traceAttempt(span tracing.Span, d *event.Delivery, number int, v adapter.Verdict) {
	span.Set(tracing.EventID.String(d.EventID), tracing.EventType.String(d.EventType), tracing.Channel.String(d.Channel),
		tracing.DeliveryID.String(d.ID), tracing.Integration.String(d.Integration), tracing.Vendor.String(d.Vendor), tracing.Attempt.Int(number))
	traceVerdict(span, v)
}

// traceVerdict adds the verdict to a span. It omits the vendor's error message, which may echo the payload.
func traceVerdict(span tracing.Span, v adapter.Verdict) {
	span.Set(tracing.Verdict.String(v.Kind.String()))
	if v.Kind != adapter.KindDelivered {
		span.Set(tracing.ErrorType.String(v.Reason))
		span.Fail(v.Reason)
	}
}

// call makes the call and lets the adapter classify the response. A panic dead-letters only this delivery.
func (s *System) call(ctx context.Context, conn adapter.Connection, d *event.Delivery, timeout time.Duration) (status int, verdict adapter.Verdict) {
	var err error
	defer func() {
		if err != nil {
			verdict = adapter.Verdict{Kind: adapter.KindDead, Reason: routing.Reason(err), Detail: err.Error()}
		}
	}()
	defer routing.Recovered(&err)
	if d.Unencoded {
		if d, err = s.encodeLate(ctx, d); err != nil {
			return 0, verdict
		}
	}
	now := s.cfg.Now()
	call, err := s.buildCall(conn, d, now)
	if err != nil {
		return 0, verdict
	}
	if of := s.foreignChannelOwner(d, call); of != "" {
		return 0, adapter.Verdict{Kind: adapter.KindDead, Reason: event.ReasonOther, Detail: call.Event.Channel + " belongs to " + of}
	}
	ctx, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()
	answer := adapter.Exchange(ctx, conn, call, now, s.cfg.Caller.Do)
	s.storeRenewedSecrets(ctx, d.Integration, conn)
	status, verdict = answer.Status, conn.Classify(d, answer)
	if answer.Err != nil && verdict.Kind != adapter.KindDelivered {
		verdict = noResponseVerdict(verdict, answer.Err)
	}
	return status, retryOnClockSkew(verdict, answer, now)
}

// buildCall returns the call for a delivery. A mail for an agency has its name as the sender, and its reply address.
func (s *System) buildCall(conn adapter.Connection, d *event.Delivery, now time.Time) (*event.Call, error) {
	if d.Agency == "" || d.Category != event.EmailService {
		return conn.Call(d, now)
	}
	if entry, ok := s.cfg.Registry.Lookup(d.Integration); ok {
		if branded, err := entry.ConnectionFor(d.Agency); err == nil {
			conn = branded
		}
	}
	call, err := conn.Call(d, now)
	if to := s.cfg.Registry.SettingsOf(d.Agency).ReplyTo; err == nil && call.Mail != nil && to != "" {
		call.Mail.ReplyTo = to
	}
	return call, err
}

// encodeLate returns a copy of d with its body. It is for deliveries that are paced, or were routed while their
// integration was misconfigured.
func (s *System) encodeLate(ctx context.Context, d *event.Delivery) (*event.Delivery, error) {
	entry, ok := s.cfg.Registry.Lookup(d.Integration)
	if !ok {
		return d, fmt.Errorf("%w: %q", ErrUnknown, d.Integration)
	}
	own := *d
	var failure error
	_ = s.persist(ctx, "reading the events of a pending delivery", func(ctx context.Context) error {
		var ev *event.Event
		if ev, failure = s.cfg.Journal.EventAt(ctx, d.EventSeq); failure == nil {
			own.Body, failure = s.admission.Encode(ctx, entry, d, ev)
		}
		if errors.Is(failure, journal.ErrUnavailable) {
			return failure
		}
		return nil
	})
	return &own, failure
}

// foreignChannelOwner returns the owner of the channel that a call would publish on, if that is not the integration's owner.
// The check is needed because the publisher of an event controls the values in the channel template.
func (s *System) foreignChannelOwner(d *event.Delivery, call *event.Call) string {
	if call.Event != nil {
		if entry, ok := s.cfg.Registry.Lookup(d.Integration); ok {
			return s.cfg.Registry.OtherChannel(call.Event.Channel, &entry.Integration, nil)
		}
	}
	return ""
}

// maxSkew is the clock difference from the vendor at which a rejection is blamed on this node's clock. Receivers
// accept signatures up to 5 minutes old (Standard Webhooks 1.0), so this leaves room for a slow call.
const maxSkew = 2 * time.Minute

// retryOnClockSkew turns an authentication failure into a retry if this node's clock is wrong, because the integration's
// configuration is then not at fault. It reads the vendor's clock from the Date header of the response.
func retryOnClockSkew(v adapter.Verdict, a *event.Answer, now time.Time) adapter.Verdict {
	if v.Kind != adapter.KindPause || a.Status != http.StatusUnauthorized && a.Status != http.StatusForbidden {
		return v
	}
	theirs, err := http.ParseTime(a.Header.Get("Date"))
	skew := now.Sub(theirs).Round(time.Second)
	if err != nil || skew.Abs() < maxSkew {
		return v
	}
	said := "ahead of"
	if skew < 0 {
		said = "behind"
	}
	return adapter.Verdict{
		Kind: adapter.KindRetry, Fault: true, Reason: event.ReasonClock,
		Detail: fmt.Sprintf("fix this node's clock: it is %v %s the vendor's clock; %s: %s", skew.Abs(), said, v.Reason, v.Detail),
	}
}

// noResponseVerdict completes the verdict for a call that got no response. If the call was invalid or its address was
// blocked, the verdict pauses the integration, whatever the adapter decided.
func noResponseVerdict(v adapter.Verdict, err error) adapter.Verdict {
	v.Reason, v.Detail = cmp.Or(v.Reason, delivery.Reason(err)), cmp.Or(v.Detail, err.Error())
	if v.Reason == event.ReasonBlocked || v.Reason == event.ReasonMisconfigured {
		return adapter.Verdict{Kind: adapter.KindPause, Reason: v.Reason, Detail: v.Detail}
	}
	return v
}

// A delivery with several recipients, such as an email, may reach only some of them. Each of the others then gets
// a separate delivery, which is retried and dead-lettered independently. Until that delivery finishes, later
// deliveries on the channel leave the recipient out and queue a separate copy too. This keeps each recipient's
// messages in order.

// blockedRecipients returns the recipients of d that still have an earlier delivery pending on the channel, and reports whether
// that is all of them.
func (in *integration) blockedRecipients(d *event.Delivery) (who []string, all bool) {
	several, ok := in.conn.(adapter.Multicaster)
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

// enqueueUnreached enqueues a separate delivery for each recipient that d did not reach.
func (s *System) enqueueUnreached(ctx context.Context, d *event.Delivery, left []string) error {
	if len(left) == 0 {
		return nil
	}
	own := collect.Map(left, func(r string) *event.Delivery {
		one := *d
		one.ID, one.Recipient, one.Queued, one.Sequenced = event.AddressedID(d.ID, r), r, 0, false
		return &one
	})
	return s.persist(ctx, "queuing a delivery to each recipient that was not reached", func(ctx context.Context) error {
		return s.writer.Enqueue(ctx, own...)
	})
}

// storeRenewedSecrets stores secrets that the vendor has renewed. If that fails, the current secrets still work for a while.
func (s *System) storeRenewedSecrets(ctx context.Context, id string, conn adapter.Connection) {
	renewer, ok := conn.(adapter.Renewer)
	if !ok {
		return
	}
	if renewed := renewer.Renewed(); len(renewed) > 0 {
		if e, ok := s.cfg.Registry.Lookup(id); ok && e.Integration.Account != "" {
			id = e.Integration.Account
		}
		if err := s.cfg.Registry.SetSecrets(ctx, id, renewed); err != nil {
			s.log.Warn().Err(err).Str("integration", id).Msg("cannot store a secret that the vendor renewed")
		}
	}
}
