package node

import (
	"cmp"
	"context"
	"fmt"
	"os"
	"slices"
	"strings"
	"sync/atomic"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/rs/zerolog"
	"go.opentelemetry.io/otel/attribute"
	"go.opentelemetry.io/otel/exporters/otlp/otlptrace/otlptracegrpc"
	"go.opentelemetry.io/otel/exporters/otlp/otlptrace/otlptracehttp"
	"go.opentelemetry.io/otel/sdk/resource"
	sdktrace "go.opentelemetry.io/otel/sdk/trace"

	"github.com/wedsync/wedsync/actors/event/tracing"
)

// Special values of tracing.endpoint.
const (
	tracingAuto = "auto" // follow the OTEL_ variables; off if they set no endpoint
	tracingOff  = "off"
)

// Supported values of OTEL_EXPORTER_OTLP_PROTOCOL (opentelemetry.io/docs/specs/otel/protocol/exporter).
const (
	otlpHTTP = "http/protobuf"
	otlpGRPC = "grpc"
)

// maxSpanValue limits the characters in a span attribute, because publishers and vendors control some of the
// values.
const maxSpanValue = 512

// openTracing starts tracing if it is configured. The collector does not have to be reachable.
func (n *Node) openTracing(ctx context.Context) error {
	endpoint := n.cfg.Tracing.Endpoint
	if endpoint == tracingOff || endpoint == tracingAuto && !otelConfigured(os.Getenv) {
		return nil
	}
	exporter, err := newSpanExporter(ctx, endpoint, os.Getenv)
	if err != nil {
		return fmt.Errorf("tracing: %w", err)
	}
	// The environment comes last, so that it overrides these attributes.
	self, err := resource.New(ctx, resource.WithTelemetrySDK(), resource.WithAttributes(
		attribute.String("service.name", "wedsync"), attribute.String("service.version", ReadVersion().Version),
		attribute.String("service.instance.id", n.cfg.Node.Name)), resource.WithFromEnv())
	if err != nil {
		return fmt.Errorf("tracing: OTEL_RESOURCE_ATTRIBUTES: %w", err)
	}
	// A span that ended but was neither sent nor lost is still queued, or was dropped because the queue was full.
	spans := prometheus.NewCounterVec(prometheus.CounterOpts{
		Name: "wedsync_trace_spans_total", Help: "Sampled spans by state: ended on this node, sent to the collector, or lost because the export failed.",
	}, []string{"state"})
	n.Metrics.MustRegister(spans)
	exporter = &spanExporter{SpanExporter: exporter, sent: spans.WithLabelValues("sent"), lost: spans.WithLabelValues("lost"), log: n.part("tracing")}
	limits := sdktrace.NewSpanLimits()
	if limits.AttributeValueLengthLimit < 0 {
		limits.AttributeValueLengthLimit = maxSpanValue
	}
	provider := sdktrace.NewTracerProvider(sdktrace.WithResource(self), sdktrace.WithRawSpanLimits(limits),
		sdktrace.WithSpanProcessor(countedSpans{sdktrace.NewBatchSpanProcessor(exporter), spans.WithLabelValues("ended")}))
	n.onClose(func(ctx context.Context) { n.warn("tracing", provider.Shutdown(ctx)) })
	n.tracer = tracing.New(provider)
	return nil
}

// otelConfigured reports whether the environment sets a collector and does not disable tracing.
func otelConfigured(getenv func(string) string) bool {
	return (getenv("OTEL_EXPORTER_OTLP_ENDPOINT") != "" || getenv("OTEL_EXPORTER_OTLP_TRACES_ENDPOINT") != "") &&
		getenv("OTEL_SDK_DISABLED") != "true" && !slices.Contains([]string{"none", "console"}, getenv("OTEL_TRACES_EXPORTER"))
}

// newSpanExporter returns the OpenTelemetry exporter for the protocol set in the environment. The exporter
// reads its headers, certificates, timeout and compression from the environment too.
func newSpanExporter(ctx context.Context, endpoint string, getenv func(string) string) (sdktrace.SpanExporter, error) {
	protocol := cmp.Or(getenv("OTEL_EXPORTER_OTLP_TRACES_PROTOCOL"), getenv("OTEL_EXPORTER_OTLP_PROTOCOL"))
	switch protocol {
	case "", otlpHTTP:
		var options []otlptracehttp.Option
		if endpoint != tracingAuto {
			options = append(options, otlptracehttp.WithEndpointURL(strings.TrimSuffix(endpoint, "/")+"/v1/traces"))
		}
		return otlptracehttp.New(ctx, options...)
	case otlpGRPC:
		var options []otlptracegrpc.Option
		if endpoint != tracingAuto {
			options = append(options, otlptracegrpc.WithEndpointURL(endpoint))
		}
		return otlptracegrpc.New(ctx, options...)
	}
	return nil, fmt.Errorf("OTEL_EXPORTER_OTLP_PROTOCOL %q is not supported; use %s or %s", protocol, otlpHTTP, otlpGRPC)
}

// countedSpans is a span processor that counts ended spans.
type countedSpans struct {
	sdktrace.SpanProcessor
	ended prometheus.Counter
}

// OnEnd implements sdktrace.SpanProcessor.
func (p countedSpans) OnEnd(s sdktrace.ReadOnlySpan) {
	p.ended.Inc()
	p.SpanProcessor.OnEnd(s)
}

// spanExporter counts exported spans. It logs once when exports start to fail, and once when they recover.
type spanExporter struct {
	sdktrace.SpanExporter
	sent, lost prometheus.Counter
	log        zerolog.Logger
	away       atomic.Bool
}

// ExportSpans implements sdktrace.SpanExporter. It always returns nil, because it logs failures itself.
func (e *spanExporter) ExportSpans(ctx context.Context, spans []sdktrace.ReadOnlySpan) error {
	err := e.SpanExporter.ExportSpans(ctx, spans)
	switch {
	case err != nil:
		e.lost.Add(float64(len(spans)))
		if !e.away.Swap(true) {
			e.log.Warn().Err(err).Msg("cannot export traces; spans are dropped until the collector is available")
		}
	default:
		e.sent.Add(float64(len(spans)))
		if e.away.Swap(false) {
			e.log.Info().Msg("trace export recovered")
		}
	}
	return nil
}
