package edge

import (
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	stdlog "log" //nolint:depguard // net/http complains to a *log.Logger; what it says goes to zerolog
	"net"
	"net/http"
	"sync"
	"sync/atomic"
	"time"

	"github.com/prometheus/client_golang/prometheus/promhttp"
	"github.com/rs/zerolog"
)

// Server is the node's HTTP server. Its methods are safe for concurrent use.
type Server struct {
	cfg      Config
	metrics  metrics
	http     *http.Server
	mux      *http.ServeMux
	refused  zerolog.Logger // logs server errors; sampled, because an outage causes thousands per second
	idPrefix string         // of request ids
	requests atomic.Uint64  // number of request ids
	open     atomic.Int64   // number of connections
	draining atomic.Bool
	idle     atomic.Int64 // number of idle keep-alive connections

	mu       sync.Mutex
	started  bool
	listener net.Listener  // nil before Start
	done     chan struct{} // closed when serving stops
	err      error         // why serving stopped, or nil after Shutdown; set before done is closed
}

// headerSlack lets net/http read this multiple of the header limit, so that the guard can respond with a
// descriptive error. Above that, net/http sends a bare 431 and closes the connection.
const headerSlack = 4

const (
	readHeaderTimeout = 10 * time.Second
	readTimeout       = 30 * time.Second // time to send a whole request; if exceeded: body_unreadable
	writeTimeout      = time.Minute      // for a whole response
	idleTimeout       = 2 * time.Minute  // between requests
)

// New returns a server that is not listening yet.
func New(cfg Config) *Server {
	cfg = cfg.WithDefaults()
	mux := http.NewServeMux()
	s := &Server{
		cfg: cfg, mux: mux, idPrefix: rand.Text()[:10] + "-", done: make(chan struct{}),
		refused: cfg.Logger.Sample(&zerolog.BurstSampler{Burst: 20, Period: time.Second}),
	}
	s.registerMetrics()
	mux.HandleFunc("GET /healthz", healthz)
	mux.HandleFunc("GET /readyz", s.readyz)
	if cfg.Gatherer != nil {
		mux.Handle("GET /metrics", promhttp.HandlerFor(cfg.Gatherer, promhttp.HandlerOpts{ErrorLog: promLog{cfg.Logger}}))
	}
	if cfg.WebSocket != nil {
		mux.Handle("GET /connection/websocket", cfg.WebSocket)
	}
	for _, mount := range cfg.Mounts {
		mount(mux)
	}
	s.http = &http.Server{
		Handler:           http.HandlerFunc(s.guard),
		ReadHeaderTimeout: readHeaderTimeout, ReadTimeout: readTimeout,
		WriteTimeout: writeTimeout, IdleTimeout: idleTimeout,
		MaxHeaderBytes: headerSlack * cfg.MaxHeaderBytes,
		ConnContext:    markExcess,
		ConnState:      s.connState,
		ErrorLog:       stdlog.New(httpLog{cfg.Logger}, "", 0),
	}
	return s
}

// Start listens and serves in the background. It returns the actual address, which is useful with port 0. It
// can be called only once.
func (s *Server) Start(ctx context.Context) (net.Addr, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.started {
		return nil, errors.New("edge: the server has already been started")
	}
	l, err := (&net.ListenConfig{}).Listen(ctx, "tcp", s.cfg.Addr)
	if err != nil {
		return nil, fmt.Errorf("edge: %w; choose another Addr, or stop the process that is using it", err)
	}
	s.started, s.listener = true, l
	go func() {
		defer close(s.done)
		err := s.http.Serve(limitListener{l, s})
		if !errors.Is(err, http.ErrServerClosed) && !errors.Is(err, net.ErrClosed) { // Shutdown causes both
			s.err = fmt.Errorf("edge: the server stopped unexpectedly: %w", err)
		}
	}()
	return l.Addr(), nil
}

// Wait blocks until the server stops and returns the cause, or nil after Shutdown.
func (s *Server) Wait() error {
	<-s.done
	return s.err
}

// Drain makes /readyz return 503, so that load balancers send no new clients. The server keeps serving
// requests, but closes each connection after its next response.
func (s *Server) Drain() { s.draining.Store(true) }

// Shutdown drains the server, stops listening and waits for active requests. If ctx is done first, it closes
// their connections and returns ctx's error. It can be called more than once, and before Start.
func (s *Server) Shutdown(ctx context.Context) error {
	s.Drain()
	s.mu.Lock()
	if !s.started {
		s.started = true // prevents a later Start
		close(s.done)
	} else if s.listener != nil {
		_ = s.listener.Close()
	}
	s.mu.Unlock()
	<-s.done
	s.linger(ctx)
	err := s.http.Shutdown(ctx)
	if err != nil {
		_ = s.http.Close()
	}
	return err
}

// lingerPoll is how often linger checks for remaining idle connections.
const lingerPoll = 5 * time.Millisecond

// linger gives each idle connection time to send one more request, whose response has "Connection: close".
// Closing an idle connection immediately could lose a request that is already in transit.
func (s *Server) linger(ctx context.Context) {
	ctx, cancel := context.WithTimeout(ctx, s.cfg.Linger)
	defer cancel()
	for look := time.Tick(lingerPoll); s.idle.Load() > 0 && ctx.Err() == nil; {
		<-look
	}
}

// connState is the http.Server.ConnState hook. It counts idle connections.
func (s *Server) connState(c net.Conn, state http.ConnState) {
	k, ok := c.(*countedConn)
	if idle := state == http.StateIdle; ok && idle != k.idle {
		k.idle = idle
		if idle {
			s.idle.Add(1)
		} else {
			s.idle.Add(-1)
		}
	}
}

// httpLog logs net/http's own messages at debug level, because they are about misbehaving clients.
type httpLog struct{ zerolog.Logger }

func (l httpLog) Write(p []byte) (int, error) {
	l.Debug().Str("from", "net/http").Msg(string(p))
	return len(p), nil
}

type promLog struct{ zerolog.Logger }

func (l promLog) Println(v ...any) { l.Error().Msg(fmt.Sprint(v...)) }
