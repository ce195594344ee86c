// Package tracing records the path of an event as one OpenTelemetry trace, with one span per step:
//
//	POST /api/channels/{name}/publish    the HTTP request, or a vendor's webhook
//	└── publish                          validate, sanitize and append the event
//	    └── route                        resolve mappings and create deliveries
//	        └── deliver                  one attempt for one integration, until it is recorded
//	            ├── attempt              the call to the vendor
//	            └── record               the transfer to ClickHouse
//
// The steps share only a W3C traceparent, in a header or in the log. No span stays open while work is merely
// pending, so any node can continue the trace after a crash.
//
// A nil *Tracer records nothing and passes the traceparent on unchanged. The package starts no goroutines; the
// provider exports the spans.
package tracing
