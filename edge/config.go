package edge

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net"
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
	// AllowPublic permits an Addr that is not loopback. Without it, [New] rejects such an address.
	AllowPublic bool

	Mounts    []Mount               // handlers to serve in addition to the built-in endpoints
	WebSocket http.Handler          // served at /connection/websocket; optional
	Gatherer  prometheus.Gatherer   // the source of /metrics; nil disables that endpoint
	Metrics   prometheus.Registerer // registers the server's own metrics; optional
	Checks    []Check               // the components that /readyz reports
	Tracer    *tracing.Tracer       // nil disables tracing
	Strangers *access.Strangers     // limits memory used by unauthenticated requests; optional

	MaxConns          int           // concurrent connections, including WebSockets; default 20,000
	MaxHeaderBytes    int           // size of one request's headers and URL; default 16 KiB
	ReadHeaderTimeout time.Duration // default 10 s
	ReadTimeout       time.Duration // for a whole request; default 30 s
	WriteTimeout      time.Duration // for a whole response; default 60 s
	IdleTimeout       time.Duration // between requests; default 2 min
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
	c.ReadHeaderTimeout = cmp.Or(c.ReadHeaderTimeout, 10*time.Second)
	c.ReadTimeout = cmp.Or(c.ReadTimeout, 30*time.Second)
	c.WriteTimeout = cmp.Or(c.WriteTimeout, time.Minute)
	c.IdleTimeout = cmp.Or(c.IdleTimeout, 2*time.Minute)
	c.Linger = cmp.Or(c.Linger, 250*time.Millisecond)
	return c
}

// ErrPublic is returned if Addr is not a loopback address and AllowPublic is not set.
var ErrPublic = errors.New("the address is reachable from other machines")

// Validate returns an error that names the first invalid field.
func (c Config) Validate() error {
	host, _, err := net.SplitHostPort(c.Addr)
	if err != nil {
		return fmt.Errorf("edge: invalid Addr %q; use host:port, such as 127.0.0.1:8080: %w", c.Addr, err)
	}
	if ip, _ := netip.ParseAddr(host); !c.AllowPublic && host != "localhost" && !ip.IsLoopback() {
		return fmt.Errorf("edge: Addr %q: %w; listen on 127.0.0.1, or set AllowPublic", c.Addr, ErrPublic)
	}
	if c.MaxConns < 1 || c.MaxHeaderBytes < 1024 {
		return fmt.Errorf("edge: MaxConns is %d and MaxHeaderBytes is %d; they must be at least 1 and 1024", c.MaxConns, c.MaxHeaderBytes)
	}
	for i, check := range c.Checks {
		if check.Name == "" || check.State == nil {
			return fmt.Errorf("edge: Checks[%d] needs a Name and a State", i)
		}
	}
	return nil
}
