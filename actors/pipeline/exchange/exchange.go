// Package exchange checks the right to a delivery, makes one call to a vendor, classifies the response and stores the result.
// It keeps no state. An integration's actor decides when to call, and what follows from the verdict.
package exchange

import (
	"context"
	"time"

	"github.com/wedsync/wedsync/actors/adapter"
	"github.com/wedsync/wedsync/actors/adapter/contract"
	"github.com/wedsync/wedsync/actors/deps"
	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/event/tracing"
	"github.com/wedsync/wedsync/actors/keeper"
	"github.com/wedsync/wedsync/actors/metrics"
	"github.com/wedsync/wedsync/actors/planning/compose"
	"github.com/wedsync/wedsync/actors/planning/records"
	"github.com/wedsync/wedsync/actors/queue/submit"
	"github.com/wedsync/wedsync/actors/wedding/tracking"
	"github.com/wedsync/wedsync/analytics/live"
	"github.com/wedsync/wedsync/cluster/journal/logops"
)

// MaxDetail limits the size of a vendor's error message; if exceeded: only its start is stored.
const MaxDetail = 1 << 10

// Service calls vendors. All fields but Tracer are required. Its methods may be called concurrently.
type Service struct {
	*deps.Common
	Do        func(context.Context, *event.Call) *event.Answer
	Weddings  *keeper.Service
	Records   *records.Service
	Composer  *compose.Composer
	Admission *submit.Admission
	Writer    *submit.Writer
	Persist   logops.RetryFunc
	Live      *live.Book
	Metrics   *metrics.Set
	Tracer    *tracing.Tracer
}

// Prepare returns the connection for one attempt of a delivery from the log. A system that keeps a record receives the wedding as
// it is now, and values identifies that state. retry means that the delivery has had an earlier attempt. last belongs to conn.
func (s *Service) Prepare(
	ctx context.Context, conn contract.Connection, last *records.LastWrites, d *event.Delivery, retry bool,
) (_ contract.Connection, values string) {
	writer := s.Records.Prepare(ctx, conn, last, d, retry)
	if writer == nil {
		return conn, ""
	}
	values = writer.Values()
	return writer, values
}

// Deliver makes an attempt with the result of Prepare, and fills in a. The caller must then free its call slot.
func (s *Service) Deliver(ctx context.Context, conn contract.Connection, d *event.Delivery, timeout time.Duration, a *Result) {
	calls := &callLog{next: s.Do}
	a.Attempt, a.Verdict, a.Heard = s.attempt(ctx, conn, d, timeout, calls.do)
	a.Called = calls.last != nil
	if a.Entry != nil && a.Attempt.Duration > 0 {
		a.Attempt.Destination = calls.destination(a.Entry)
	}
	if writer, ok := conn.(*records.Attempt); ok {
		a.Told.Written = writer.Written()
		a.Repeated = writer.Finish(a.Verdict.Kind == contract.KindDelivered)
		conn = writer.RecordWriter // it may be a chat
	}
	if a.Record != nil && a.Attempt.Duration > 0 { // the vendor was called
		a.Record.Message = s.transcribe(conn, d)
	}
}

// transcribe returns the text of a message to a person, or nil.
func (s *Service) transcribe(conn contract.Connection, d *event.Delivery) *event.Transcript {
	t := adapter.Transcribe(conn, d)
	if t == nil {
		return nil
	}
	entry, ok := s.Registry.Lookup(d.Integration)
	if !ok {
		return nil
	}
	t.To = s.Weddings.AddressBook().ContactAt(&entry.Integration, tracking.Address{To: d.Recipient})
	return t
}

// Attempt makes one call and returns the attempt and its verdict. heard reports whether the result says anything
// about the vendor's health: either the vendor responded, or the lack of a response is its fault.
func (s *Service) Attempt(ctx context.Context, conn contract.Connection, d *event.Delivery, timeout time.Duration) (_ event.Attempt, _ contract.Verdict, heard bool) {
	var a Result
	s.Deliver(ctx, conn, d, timeout, &a)
	return a.Attempt, a.Verdict, a.Heard
}

func (s *Service) attempt(ctx context.Context, conn contract.Connection, d *event.Delivery, timeout time.Duration, do contract.Doer) (_ event.Attempt, _ contract.Verdict, heard bool) {
	attempt := event.Attempt{StartedAt: s.Now().UTC()}
	d, unsent := s.Composer.Screen(ctx, d)
	if unsent != nil {
		attempt.Verdict = unsent.Kind.String()
		attempt.Reason = unsent.Reason
		attempt.Detail = unsent.Detail
		return attempt, *unsent, false
	}
	span := s.Tracer.Start(d.TraceParent, "attempt", tracing.Client)
	defer span.End()
	begun := time.Now()
	status, verdict := s.call(ctx, conn, WithTraceParent(span, d), timeout, do)
	if verdict.Reason == reasonWithheld {
		return attempt, verdict, false
	}
	attempt.Duration = event.Duration(time.Since(begun))
	attempt.Status = status
	attempt.Verdict = verdict.Kind.String()
	attempt.Reason = verdict.Reason
	attempt.Detail = verdict.Detail[:min(len(verdict.Detail), MaxDetail)]
	s.Metrics.Attempts.WithLabelValues(d.Vendor, attempt.Verdict).Inc()
	if attempt.Reason == event.ReasonTimeout {
		s.Metrics.CountLimit(attempt.Reason)
	}
	s.Metrics.Seconds.WithLabelValues(d.Vendor).Observe(time.Duration(attempt.Duration).Seconds())
	if span.Recording() {
		span.Set(tracing.Vendor.String(d.Vendor), tracing.Integration.String(d.Integration), tracing.Status.Int(status))
		traceVerdict(span, verdict)
	}
	return attempt, verdict, status != 0 || verdict.Fault
}
