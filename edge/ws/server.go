package ws

import (
	"context"
	"maps"
	"math"
	"net/http"
	"net/netip"
	"regexp"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/lxzan/gws"
	"github.com/rs/zerolog"

	"github.com/wedsync/wedsync/edge/access"
	"github.com/wedsync/wedsync/edge/internal/bound"
	"github.com/wedsync/wedsync/edge/problem"
)

// Server serves Path. It is safe for concurrent use.
type Server struct {
	cfg         Config
	log         zerolog.Logger
	refusals    zerolog.Logger // limited to ten lines a minute, because any client can trigger these
	authority   *authority
	metrics     *metrics
	addressOf   func(*http.Request) netip.Addr
	hub         *hub
	application http.Client // for RPC and authorization requests
	upgrader    *gws.Upgrader
	protobuf    *gws.Upgrader // for clients that request subprotocolProtobuf
	writers     *writers
	sessions    sync.Map // session ID to *stream, for clients that emulate a WebSocket

	mu        sync.Mutex
	clients   map[*client]struct{}
	slots     slots
	suspended bool
	stopping  bool
	readers   sync.WaitGroup // one per connection slot
}

// New returns a Server, or an error if a key or an origin is invalid. Call Shutdown to stop it.
func New(cfg Config) (*Server, error) {
	cfg = cfg.WithDefaults()
	if err := checkOrigins(cfg.AllowedOrigins); err != nil {
		return nil, err
	}
	m := newMetrics(cfg.Registerer)
	a, err := newAuthority(cfg)
	if err != nil {
		return nil, err
	}
	h, err := newHub(cfg, m)
	if err != nil {
		return nil, err
	}
	s := &Server{
		cfg:       cfg,
		log:       cfg.Logger,
		refusals:  cfg.Logger.Sample(&zerolog.BurstSampler{Burst: 10, Period: time.Minute}),
		authority: a,
		metrics:   m,
		addressOf: access.Source(cfg.TrustedProxies),
		hub:       h,
		writers:   newWriters(),
		clients:   make(map[*client]struct{}),
		slots:     slots{byAddr: make(map[netip.Addr]int), byUser: make(map[string][]*client)},
	}
	if cfg.Nodes != nil {
		cfg.Nodes.Handle(kindDisconnect, s.serveDisconnect(CloseForced))
		cfg.Nodes.Handle(kindReconnect, s.serveDisconnect(CloseReconnect))
		cfg.Nodes.Handle(kindEmulation, s.serveForwarded)
	}
	if cfg.Insecure {
		s.log.Warn().Msg("insecure mode: websocket clients need no token and may do anything; use it for development only")
	}
	transport := http.DefaultTransport.(*http.Transport).Clone() //nolint:errcheck // the type is always *http.Transport
	transport.MaxIdleConnsPerHost = rpcConns
	s.application.Transport = transport
	s.upgrader, s.protobuf = s.newUpgrader(), s.newUpgrader(subprotocolProtobuf)
	return s, nil
}

// rpcConns is the number of idle connections kept open to the application.
const rpcConns = 64

// subprotocolProtobuf is the subprotocol that protobuf SDKs request. Clients that cannot set a subprotocol use
// ?format=protobuf (centrifuge-js and centrifuge-go).
const subprotocolProtobuf = "centrifuge-protobuf"

func (s *Server) newUpgrader(subprotocols ...string) *gws.Upgrader {
	return gws.NewUpgrader(events{}, &gws.ServerOption{
		ReadMaxPayloadSize:  s.cfg.MaxMessageBytes,
		WriteMaxPayloadSize: math.MaxInt32, // queues and replies are bounded already
		HandshakeTimeout:    s.cfg.ConnectTimeout,
		// No context takeover, which would cost 32 KiB per client.
		PermessageDeflate: gws.PermessageDeflate{Enabled: s.cfg.Deflate, Threshold: compressFrom},
		SubProtocols:      subprotocols,
		Logger:            nopLogger{},
		NewSession:        func() gws.SessionStorage { return &session{} },
	})
}

// ServeHTTP upgrades the request to a WebSocket connection and returns, leaving the connection open. If the
// request cannot be upgraded, it responds with a problem (RFC 9457).
func (s *Server) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	p := s.checkHandshake(r)
	from := s.addressOf(r)
	if err := access.StrangerOf(r).Take(1); p == nil && err != nil {
		p = problem.Of(err)
	}
	if p == nil {
		p = s.reserve(from)
	}
	if p != nil {
		s.reject(w, r, p)
		return
	}
	upgrader, speaks := s.upgrader, wireJSON
	if slices.Contains(strings.FieldsFunc(r.Header.Get("Sec-WebSocket-Protocol"), isListSeparator), subprotocolProtobuf) {
		upgrader, speaks = s.protobuf, wireProtobuf
	}
	if r.URL.Query().Get("format") == "protobuf" {
		speaks = wireProtobuf
	}
	to, upgraded := s.upgrade(upgrader, w, r)
	if !upgraded {
		s.release(from)
		return
	}
	to.wire = speaks
	c := s.register(to, speaks, from)
	c.handshake, c.local = s.handshake(r), isLocal(from, r)
	sessionOf(to.conn).client = c
	go to.conn.ReadLoop() // until closed
}

// reject counts a rejected connection request and writes the problem.
func (s *Server) reject(w http.ResponseWriter, r *http.Request, p *problem.Problem) {
	s.metrics.refused.WithLabelValues(p.Code).Inc()
	s.log.Debug().Str("code", p.Code).Str("from", r.RemoteAddr).Str("origin", bound.Message(r.Header.Get("Origin"))).Msg("connection refused")
	problem.Write(w, r, p)
}

func isListSeparator(r rune) bool { return r == ',' || r == ' ' }

// checkHandshake returns a problem if the request must not be upgraded.
func (s *Server) checkHandshake(r *http.Request) *problem.Problem {
	switch {
	case r.Method != http.MethodGet:
		p := problem.New(problem.MethodNotAllowed, "a WebSocket is opened with GET")
		p.Allow = http.MethodGet
		return p
	case !strings.EqualFold(r.Header.Get("Upgrade"), "websocket"):
		return problem.New(problem.UpgradeRequired,
			"send a WebSocket handshake (Upgrade: websocket, RFC 6455), or use a Centrifuge SDK")
	case !s.originAllowed(r):
		return s.originProblem(r)
	}
	return nil
}

func (s *Server) originProblem(r *http.Request) *problem.Problem {
	return problem.New(problem.OriginNotAllowed,
		"origin %.200q is not allowed to connect; add it to the allowed origins", r.Header.Get("Origin"))
}

// smallWindow matches a compression offer that limits the server to less than the usual window of 2^15 bytes
// (RFC 7692, section 7.1.2.1).
var smallWindow = regexp.MustCompile(`server_max_window_bits="?([89]|1[0-4])\b`)

// upgrade hijacks the connection and completes the handshake. On failure the client has already been notified.
func (s *Server) upgrade(u *gws.Upgrader, w http.ResponseWriter, r *http.Request) (socket, bool) {
	conn, buf, err := http.NewResponseController(w).Hijack()
	if err != nil {
		s.log.Error().Err(err).Msg("websocket: cannot hijack the HTTP connection")
		problem.Write(w, r, problem.Of(err))
		return socket{}, false
	}
	p := newPipe(conn)
	if from := access.StrangerOf(r); from != nil {
		p.stranger = &stranger{Stranger: from, most: s.cfg.MaxMessageBytes}
	}
	if offer := r.Header.Get("Sec-WebSocket-Extensions"); smallWindow.MatchString(offer) {
		r.Header.Del("Sec-WebSocket-Extensions") // gws would use a larger window, which the client could not decode
	}
	upgraded, err := u.UpgradeFromConn(p, p.reader(buf.Reader), r)
	if err != nil {
		p.releaseBudget()
		s.log.Debug().Err(err).Str("from", r.RemoteAddr).Msg("websocket handshake failed")
		return socket{}, false
	}
	compress := s.cfg.Deflate && strings.Contains(r.Header.Get("Sec-WebSocket-Extensions"), "permessage-deflate") // the same test as in gws
	return socket{conn: upgraded, pipe: p, compress: compress}, true
}

// register creates a client in a reserved slot.
func (s *Server) register(to transport, speaks wire, from netip.Addr) *client {
	c := newClient(s, to, speaks, from)
	s.mu.Lock()
	defer s.mu.Unlock()
	s.clients[c] = struct{}{}
	s.metrics.connections.Set(float64(len(s.clients)))
	if s.stopping || s.suspended {
		c.out.close(CloseShutdown)
	}
	return c
}

func (s *Server) forget(c *client) {
	defer s.release(c.from)
	s.mu.Lock()
	defer s.mu.Unlock()
	delete(s.clients, c)
	s.untrackUser(c)
	s.metrics.connections.Set(float64(len(s.clients)))
}

// Suspend closes all current and new clients with CloseShutdown, until it is called with false. They then reconnect to
// another node, instead of waiting on one that gets no events.
func (s *Server) Suspend(suspended bool) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.suspended = suspended
	if suspended {
		for c := range s.clients {
			c.out.close(CloseShutdown)
		}
	}
}

// drainTick is the interval between groups of clients that are disconnected during shutdown.
const drainTick = 20 * time.Millisecond

// drain disconnects clients gradually over Config.DrainTime, so that they do not all reconnect to the other
// nodes at the same moment.
func (s *Server) drain(ctx context.Context, all []*client) {
	ticker := time.NewTicker(drainTick)
	defer ticker.Stop()
	groups := int(max(s.cfg.DrainTime/drainTick, 1))
	closed := 0
	for group := 1; closed < len(all); group++ {
		if group > 1 {
			select {
			case <-ticker.C:
			case <-ctx.Done(): // there is no time left
			}
		}
		end := len(all) * group / groups
		for _, c := range all[closed:end] {
			c.out.close(CloseShutdown)
		}
		closed = end
	}
}

// Shutdown rejects new connections, closes all clients with CloseShutdown over Config.DrainTime, and waits until
// they are gone. If ctx is done first, it drops the remaining connections and returns ctx's error. It is safe to
// call more than once.
func (s *Server) Shutdown(ctx context.Context) error {
	s.mu.Lock()
	var all []*client
	if !s.stopping {
		all = slices.Collect(maps.Keys(s.clients)) // in no order
	}
	s.stopping = true
	s.mu.Unlock()
	s.drain(ctx, all)
	inTime := context.AfterFunc(ctx, func() {
		s.hub.cancel()
		s.mu.Lock()
		defer s.mu.Unlock()
		for c := range s.clients {
			c.out.to.cut()
		}
	})
	s.readers.Wait()
	s.hub.stop()
	s.authority.close()
	s.application.CloseIdleConnections()
	if !inTime() {
		return ctx.Err()
	}
	return nil
}
