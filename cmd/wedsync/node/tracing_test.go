package node_test

import (
	"context"
	"net"
	"strings"
	"testing"

	"go.opentelemetry.io/otel/sdk/trace/tracetest"
	collector "go.opentelemetry.io/proto/otlp/collector/trace/v1"
	"google.golang.org/grpc"

	"github.com/wedsync/wedsync/cmd/wedsync/node"
)

// grpcCollector receives traces over gRPC.
type grpcCollector struct {
	collector.UnimplementedTraceServiceServer
	got chan *collector.ExportTraceServiceRequest
}

func (g grpcCollector) Export(_ context.Context, r *collector.ExportTraceServiceRequest) (*collector.ExportTraceServiceResponse, error) {
	g.got <- r
	return &collector.ExportTraceServiceResponse{}, nil
}

func TestExporterUsesProtocolFromEnvironment(t *testing.T) {
	t.Parallel()
	listener, err := (&net.ListenConfig{}).Listen(t.Context(), "tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	g := grpcCollector{got: make(chan *collector.ExportTraceServiceRequest, 1)}
	server := grpc.NewServer()
	collector.RegisterTraceServiceServer(server, g)
	go func() { _ = server.Serve(listener) }()
	t.Cleanup(server.Stop)

	environment := func(protocol string) func(string) string {
		return func(name string) string { return map[string]string{"OTEL_EXPORTER_OTLP_PROTOCOL": protocol}[name] }
	}
	exporter, err := node.NewSpanExporter(t.Context(), "http://"+listener.Addr().String(), environment("grpc"))
	if err != nil {
		t.Fatal(err)
	}
	if err := exporter.ExportSpans(t.Context(), tracetest.SpanStubs{{Name: "by grpc"}}.Snapshots()); err != nil {
		t.Fatal(err)
	}
	if r := <-g.got; r.ResourceSpans[0].ScopeSpans[0].Spans[0].Name != "by grpc" {
		t.Errorf("got %v", r)
	}
	if err := exporter.Shutdown(t.Context()); err != nil {
		t.Error(err)
	}
	if _, err := node.NewSpanExporter(t.Context(), node.TracingAuto, environment("http/json")); err == nil || !strings.Contains(err.Error(), `"http/json"`) {
		t.Errorf("http/json: %v", err)
	}
	for _, protocol := range []string{"", node.OTLPHTTP, node.OTLPGRPC} { // creating an exporter does not connect
		exporter, err := node.NewSpanExporter(t.Context(), node.TracingAuto, environment(protocol))
		if err != nil {
			t.Fatal(err)
		}
		if err := exporter.Shutdown(t.Context()); err != nil {
			t.Error(err)
		}
	}
}

func TestTracingIsOffUnlessTheEnvironmentNamesACollector(t *testing.T) {
	t.Parallel()
	for set, want := range map[string]bool{
		"": false,
		"OTEL_EXPORTER_OTLP_ENDPOINT=http://c:4318":                                   true,
		"OTEL_EXPORTER_OTLP_TRACES_ENDPOINT=http://c:4318/v1/traces":                  true,
		"OTEL_EXPORTER_OTLP_ENDPOINT=http://c:4318 OTEL_SDK_DISABLED=true":            false,
		"OTEL_EXPORTER_OTLP_ENDPOINT=http://c:4318 OTEL_TRACES_EXPORTER=none":         false,
		"OTEL_EXPORTER_OTLP_ENDPOINT=http://c:4318 OTEL_TRACES_EXPORTER=otlp":         true,
		"OTEL_SERVICE_NAME=wedsync OTEL_EXPORTER_OTLP_METRICS_ENDPOINT=http://c:4318": false,
	} {
		values := map[string]string{}
		for pair := range strings.FieldsSeq(set) {
			name, value, _ := strings.Cut(pair, "=")
			values[name] = value
		}
		if got := node.OtelConfigured(func(name string) string { return values[name] }); got != want {
			t.Errorf("with %q tracing is on: %v", set, got)
		}
	}
}
