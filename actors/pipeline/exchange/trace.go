package exchange

import (
	"github.com/wedsync/wedsync/actors/adapter/contract"
	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/event/tracing"
)

// WithTraceParent returns the delivery with span as its trace parent. It copies d if that changes anything.
func WithTraceParent(span tracing.Span, d *event.Delivery) *event.Delivery {
	if span.TraceParent() == d.TraceParent {
		return d
	}
	own := *d
	own.TraceParent = span.TraceParent()
	return &own
}

// TraceAttempt adds the delivery's attributes and the verdict to the span of an attempt.
func TraceAttempt(span tracing.Span, d *event.Delivery, number int, v contract.Verdict) {
	span.Set(tracing.EventID.String(d.EventID), tracing.EventType.String(d.EventType), tracing.Channel.String(d.Channel),
		tracing.DeliveryID.String(d.ID), tracing.Integration.String(d.Integration), tracing.Vendor.String(d.Vendor), tracing.Attempt.Int(number))
	traceVerdict(span, v)
}

// traceVerdict adds the verdict to a span. It omits the vendor's error message, which may echo the payload.
func traceVerdict(span tracing.Span, v contract.Verdict) {
	span.Set(tracing.Verdict.String(v.Kind.String()))
	if v.Kind != contract.KindDelivered {
		span.Set(tracing.ErrorType.String(v.Reason))
		span.Fail(v.Reason)
	}
}
