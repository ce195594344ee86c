package tracing

import (
	"github.com/rs/zerolog"
	"go.opentelemetry.io/otel/attribute"

	"github.com/wedsync/wedsync/actors/event"
)

// Span attributes. The wedsync attributes have the same names as the log fields. The HTTP attributes and
// error.type follow OpenTelemetry's semantic conventions.
const (
	EventID     = attribute.Key("wedsync.event_id")
	EventType   = attribute.Key("wedsync.event_type")
	EventSource = attribute.Key("wedsync.source")
	Channel     = attribute.Key("wedsync.channel")
	DeliveryID  = attribute.Key("wedsync.delivery_id")
	Deliveries  = attribute.Key("wedsync.deliveries") // number of deliveries that routing created
	Integration = attribute.Key("wedsync.integration")
	Vendor      = attribute.Key("wedsync.vendor")
	Attempt     = attribute.Key("wedsync.attempt")
	Verdict     = attribute.Key("wedsync.verdict")
	Duplicate   = attribute.Key("wedsync.duplicate") // the event was already in the log
	RequestID   = attribute.Key("wedsync.request_id")
	Records     = attribute.Key("wedsync.records") // number of records in the batch
	ErrorType   = attribute.Key("error.type")
	Method      = attribute.Key("http.request.method")
	Route       = attribute.Key("http.route")
	Status      = attribute.Key("http.response.status_code")
)

// Log is a traceparent that adds its trace ID to a log line, as the field trace_id.
type Log string

// MarshalZerologObject implements zerolog.LogObjectMarshaler.
func (l Log) MarshalZerologObject(e *zerolog.Event) {
	if id := event.TraceID(string(l)); id != "" {
		e.Str("trace_id", id)
	}
}
