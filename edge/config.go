package edge

import (
	"cmp"
	"context"
	"net/http"
	"net/netip"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/rs/zerolog"

	"github.com/wedsync/wedsync/actors/event/tracing"
	"github.com/wedsync/wedsync/edge/access"
)

// Config says where the server listens and what it serves.
type Config struct {
	Addr string // default 127.0.0.1:8080; port 0 picks a free port

	Mounts    []Mount               // handlers to serve in addition to the built-in endpoints
	WebSocket http.Handler          // served at /connection/websocket; optional
	Gatherer  prometheus.Gatherer   // the source of /metrics; nil disables that endpoint
	Metrics   prometheus.Registerer // registers the server's own metrics; optional
	Checks    []Check               // the components that /readyz reports
	Tracer    *tracing.Tracer       // nil disables tracing
	Strangers *access.Strangers     // limits memory used by unauthenticated requests; optional

	MaxConns       int // concurrent connections, including WebSockets; default 20,000
	MaxHeaderBytes int // size of a request's headers and URL, or four times that for an event stream; default 16 KiB; if exceeded: headers_too_large
	// Linger is how long keep-alive connections may send one more request after the server stops listening.
	// The default is 250 ms.
	Linger time.Duration

	Logger zerolog.Logger
}

// Mount registers handlers on the server's mux.
type Mount func(mux *http.ServeMux)

// Check reports the health of one component.
type Check struct {
	Name string
	// Vital makes /readyz return 503 while the component is unhealthy. If it is false, an unhealthy component
	// leaves the node ready but degraded.
	Vital bool
	// State returns "" if the component is healthy, or a sentence that describes the problem. Its context
	// expires after one second.
	State func(ctx context.Context) string
}

// WithDefaults returns the configuration with zero fields filled in.
func (c Config) WithDefaults() Config {
	c.Addr = cmp.Or(c.Addr, "127.0.0.1:8080")
	c.MaxConns = cmp.Or(c.MaxConns, 20_000)
	c.MaxHeaderBytes = cmp.Or(c.MaxHeaderBytes, 16<<10)
	c.Linger = cmp.Or(c.Linger, 250*time.Millisecond)
	return c
}

// IsPublic reports whether other machines can reach a server that listens on host.
func IsPublic(host string) bool {
	ip, _ := netip.ParseAddr(host)
	return host != "localhost" && !ip.IsLoopback()
}
