package natstest

import (
	"net/netip"
	"testing"
	"time"

	"github.com/nats-io/nats-server/v2/server"
	"github.com/nats-io/nats.go"
)

// startWithin is the startup timeout of a server.
const startWithin = time.Minute

// Server is a NATS server with JetStream that keeps its directory and port across restarts. It is not safe for
// concurrent use.
type Server struct {
	Options server.Options // used by the next Start

	tb  testing.TB
	srv *server.Server
}

// Serve starts a server that stops when the test ends.
func Serve(tb testing.TB) *Server {
	tb.Helper()
	s := &Server{tb: tb, Options: server.Options{
		Host: "127.0.0.1", Port: server.RANDOM_PORT, NoSigs: true, NoLog: true, JetStream: true, StoreDir: tb.TempDir(),
		JetStreamMaxStore: 1 << 40, // the default depends on free disk space, and larger streams would be refused
	}}
	s.Start()
	s.Options.Port = int(netip.MustParseAddrPort(s.Addr()).Port()) // reuse the port after a restart
	tb.Cleanup(s.Stop)
	return s
}

// Start starts the server again.
func (s *Server) Start() {
	s.tb.Helper()
	opts := s.Options
	srv, err := server.NewServer(&opts)
	check(s.tb, err)
	srv.Start()
	if !srv.ReadyForConnections(startWithin) {
		s.tb.Fatal("the NATS server did not start in time")
	}
	s.srv = srv
}

// Stop stops the server. It may be called twice.
func (s *Server) Stop() {
	s.srv.Shutdown()
	s.srv.WaitForShutdown()
}

// Feeds returns the filter subject of each direct consumer of a stream, by consumer name. The JetStream API does
// not list these consumers.
func (s *Server) Feeds(stream string) map[string]string {
	s.tb.Helper()
	return Feeds(s.tb, s.srv, stream)
}

// Feeds is like Server.Feeds, for any NATS server.
func Feeds(tb testing.TB, srv *server.Server, stream string) map[string]string {
	tb.Helper()
	account, err := srv.JszAccount(&server.JSzOptions{Account: "$G", Streams: true, Consumer: true, DirectConsumer: true, Config: true})
	check(tb, err)
	feeds := map[string]string{}
	for _, s := range account.Streams {
		for _, c := range s.DirectConsumer {
			if s.Name == stream {
				feeds[c.Name] = c.Config.FilterSubject
			}
		}
	}
	return feeds
}

// URL is where clients connect.
func (s *Server) URL() string { return s.srv.ClientURL() }

// Addr returns the server's host:port.
func (s *Server) Addr() string { return s.srv.Addr().String() }

// Connect returns a new connection that does not reconnect. It is closed when the test ends.
func (s *Server) Connect(tb testing.TB) *nats.Conn {
	tb.Helper()
	nc, err := nats.Connect(s.URL(), nats.Timeout(startWithin), nats.MaxReconnects(0), nats.DisconnectErrHandler(func(*nats.Conn, error) {}))
	check(tb, err)
	tb.Cleanup(nc.Close)
	return nc
}

// Listen subscribes to a subject and returns its messages. Replying to them is up to the test.
func Listen(tb testing.TB, nc *nats.Conn, subject string) <-chan *nats.Msg {
	tb.Helper()
	asked := make(chan *nats.Msg, 4096)
	_, err := nc.ChanSubscribe(subject, asked)
	check(tb, err)
	check(tb, nc.Flush())
	return asked
}

// Subscriptions returns the clients' subscriptions, each with the number of messages that it has received.
func (s *Server) Subscriptions() (all []server.SubDetail) {
	s.tb.Helper()
	clients, err := s.srv.Connz(&server.ConnzOptions{SubscriptionsDetail: true})
	check(s.tb, err)
	for _, c := range clients.Conns {
		all = append(all, c.SubsDetail...)
	}
	return all
}

func check(tb testing.TB, err error) {
	tb.Helper()
	if err != nil {
		tb.Fatal(err)
	}
}
