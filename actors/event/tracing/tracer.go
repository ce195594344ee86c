package tracing

import (
	"context"
	"strconv"
	"time"

	"go.opentelemetry.io/otel/attribute"
	"go.opentelemetry.io/otel/codes"
	"go.opentelemetry.io/otel/trace"
	"go.opentelemetry.io/otel/trace/noop"

	"github.com/wedsync/wedsync/actors/event"
)

// scope is the OpenTelemetry instrumentation scope.
const scope = "github.com/wedsync/wedsync"

// Tracer starts spans. It is safe for concurrent use. A nil *Tracer records nothing.
type Tracer struct{ tracer trace.Tracer }

// New returns a tracer whose spans go to the provider.
func New(provider trace.TracerProvider) *Tracer {
	return &Tracer{provider.Tracer(scope)}
}

// Span kinds, for handling a request, making a request, writing to the log and reading from the log.
const (
	Server   = trace.SpanKindServer
	Client   = trace.SpanKindClient
	Producer = trace.SpanKindProducer
	Consumer = trace.SpanKindConsumer
)

// Start starts a child of the span in traceparent. If traceparent is empty or malformed, it starts a new trace.
// The caller must end the span.
func (t *Tracer) Start(traceparent, name string, kind trace.SpanKind) Span {
	if t == nil {
		return Span{traceparent: traceparent}
	}
	return t.start(traceparent, name, trace.WithSpanKind(kind))
}

// Past records a span that has already ended.
func (t *Tracer) Past(traceparent, name string, kind trace.SpanKind, from, to time.Time, attrs ...attribute.KeyValue) {
	if t == nil {
		return
	}
	s := t.start(traceparent, name, trace.WithSpanKind(kind), trace.WithTimestamp(from), trace.WithAttributes(attrs...))
	s.span.End(trace.WithTimestamp(to))
}

func (t *Tracer) start(traceparent, name string, options ...trace.SpanStartOption) Span {
	ctx := context.Background()
	if parent, ok := parse(traceparent); ok {
		ctx = trace.ContextWithRemoteSpanContext(ctx, parent)
	}
	_, span := t.tracer.Start(ctx, name, options...)
	if c := span.SpanContext(); c.IsValid() { // invalid after the provider has shut down
		traceparent = "00-" + c.TraceID().String() + "-" + c.SpanID().String() + "-" + c.TraceFlags().String()
	}
	return Span{span: span, traceparent: traceparent}
}

// Span is one step of a trace. The zero Span records nothing. A Span may be passed between goroutines, but must
// not be used concurrently.
type Span struct {
	span        trace.Span // nil if tracing is off
	traceparent string
}

// TraceParent returns the traceparent to pass to the next step. If tracing is off, it is the one given to Start.
func (s Span) TraceParent() string { return s.traceparent }

// Recording reports whether the span is being recorded.
func (s Span) Recording() bool { return s.otel().IsRecording() }

// Name renames the span.
func (s Span) Name(name string) { s.otel().SetName(name) }

// Set adds attributes to the span. Check Recording first if they are expensive to compute.
func (s Span) Set(attrs ...attribute.KeyValue) { s.otel().SetAttributes(attrs...) }

// Fail marks the span as failed, with a reason code from wedsync or the vendor.
func (s Span) Fail(reason string) { s.otel().SetStatus(codes.Error, reason) }

// End ends the span.
func (s Span) End() { s.otel().End() }

func (s Span) otel() trace.Span {
	if s.span == nil {
		return noop.Span{}
	}
	return s.span
}

// Sampled reports whether the traceparent has the sampled flag set.
func Sampled(traceparent string) bool {
	parent, ok := parse(traceparent)
	return ok && parent.IsSampled()
}

// parse parses a traceparent. It returns false if the traceparent is empty or malformed.
func parse(traceparent string) (trace.SpanContext, bool) {
	if event.TraceID(traceparent) == "" {
		return trace.SpanContext{}, false
	}
	// TraceID has verified that these are hex digits.
	traceID, _ := trace.TraceIDFromHex(traceparent[3:35])
	spanID, _ := trace.SpanIDFromHex(traceparent[36:52])
	flags, _ := strconv.ParseUint(traceparent[53:55], 16, 8)
	return trace.NewSpanContext(trace.SpanContextConfig{TraceID: traceID, SpanID: spanID, TraceFlags: trace.TraceFlags(flags), Remote: true}), true
}
