package ws_test

import (
	"context"
	"encoding/json"
	"maps"
	"net"
	"net/http"
	"sync"
	"sync/atomic"
	"testing"
	"time"
	"uuid"

	"github.com/golang-jwt/jwt/v5"
	"github.com/prometheus/client_golang/prometheus"
	"github.com/rs/zerolog"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/cluster/journal"
	"github.com/wedsync/wedsync/edge/ingest"
	"github.com/wedsync/wedsync/edge/ws"
	"github.com/wedsync/wedsync/loadtest/testkit"
)

const (
	channel = "supplier:dashboard:42"
	key     = "0123456789abcdef0123456789abcdef"
)

// openJournal opens a real log in a directory of its own.
func openJournal(tb testing.TB, change ...func(*journal.Config)) *journal.Journal {
	tb.Helper()
	testkit.ForgetCleanups(tb)
	cfg := journal.Config{Dir: tb.TempDir(), Logger: zerolog.Nop()}
	for _, c := range change {
		c(&cfg)
	}
	j, err := journal.Open(tb.Context(), cfg)
	if err != nil {
		tb.Fatal(err)
	}
	tb.Cleanup(func() {
		if err := j.Close(context.Background()); err != nil {
			tb.Error(err)
		}
	})
	return j
}

func newEvent(channel, kind, payload string) *event.Event {
	now := time.Now()
	return &event.Event{
		V: event.Version, ID: uuid.NewV7().String(), Channel: channel, Type: kind,
		Payload: json.RawMessage(payload), OccurredAt: now, AcceptedAt: now, Source: "api",
	}
}

// door is a listener that outlives the node behind it, so that no other test can take the port during a restart.
type door struct {
	http   *http.Server
	addr   string
	behind atomic.Pointer[ws.Server] // nil: connections are dropped

	mu    sync.Mutex
	conns []net.Conn
}

func newDoor(tb testing.TB) *door {
	tb.Helper()
	ln, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		tb.Fatal(err)
	}
	d := &door{addr: ln.Addr().String()}
	mux := http.NewServeMux()
	mux.HandleFunc("/", func(w http.ResponseWriter, r *http.Request) {
		s := d.behind.Load()
		if s == nil {
			panic(http.ErrAbortHandler)
		}
		inner := http.NewServeMux()
		inner.Handle(ws.Path, s)
		s.Mount(inner)
		inner.ServeHTTP(w, r)
	})
	d.http = &http.Server{Handler: mux, ReadHeaderTimeout: testkit.Timeout, ConnState: func(c net.Conn, state http.ConnState) {
		if state == http.StateNew {
			d.mu.Lock()
			defer d.mu.Unlock()
			d.conns = append(d.conns, c)
		}
	}}
	done := make(chan struct{})
	go func() { defer close(done); _ = d.http.Serve(ln) }()
	tb.Cleanup(func() { _ = d.http.Close(); <-done })
	return d
}

// cut resets every connection, as a crash or a firewall would.
func (d *door) cut() {
	d.mu.Lock()
	defer d.mu.Unlock()
	for _, c := range d.conns {
		_ = c.(*net.TCPConn).SetLinger(0)
		_ = c.Close()
	}
	d.conns = nil
}

// node is a ws.Server behind a door. Its log may outlive it.
type node struct {
	tb      testing.TB
	journal *journal.Journal
	metrics *prometheus.Registry
	server  *ws.Server
	door    *door
	addr    string
	url     string
	stop    func()        // as SIGTERM would
	pipes   *pipeListener // replaces the door of an in-memory node
}

// startNode starts a server for j behind a new door.
func startNode(tb testing.TB, j *journal.Journal, change ...func(*ws.Config)) *node {
	tb.Helper()
	return startBehind(tb, newDoor(tb), j, change...)
}

func startBehind(tb testing.TB, d *door, j *journal.Journal, change ...func(*ws.Config)) *node {
	tb.Helper()
	reg := prometheus.NewRegistry()
	in, err := ingest.New(ingest.Config{Log: j})
	if err != nil {
		tb.Fatal(err)
	}
	cfg := ws.Config{
		Log: j, Publisher: in, TokenKeys: []event.Secret{event.SecretOf(key)},
		PingInterval: time.Hour, PongTimeout: time.Minute, // tests that need pings override these
		ConnectTimeout: testkit.Timeout, CommandTimeout: testkit.Timeout, CloseTimeout: testkit.Timeout, ExpiryGrace: testkit.Timeout,
		NodeTimeout: testkit.Timeout,
		Registerer:  reg, Logger: zerolog.New(zerolog.NewTestWriter(tb)).Level(zerolog.WarnLevel),
	}
	for _, c := range change {
		c(&cfg)
	}
	s, err := ws.New(cfg)
	if err != nil {
		tb.Fatal(err)
	}
	n := &node{tb: tb, journal: j, metrics: reg, server: s, door: d, addr: d.addr, url: "ws://" + d.addr + ws.Path}
	n.stop = sync.OnceFunc(func() {
		d.behind.CompareAndSwap(s, nil)
		ctx, cancel := context.WithTimeout(context.Background(), testkit.Timeout)
		defer cancel()
		if err := s.Shutdown(ctx); err != nil {
			tb.Errorf("shutdown: %v", err)
		}
	})
	d.behind.Store(s)
	tb.Cleanup(n.stop)
	return n
}

// frozenClock stops the server's clock, so that a short-lived token is valid however late it arrives.
func frozenClock(c *ws.Config) {
	now := time.Now()
	c.Now = func() time.Time { return now }
}

// publish appends an event with the given payload and returns its sequence.
func (n *node) publish(channel, payload string) uint64 {
	n.tb.Helper()
	a, err := n.journal.Append(context.Background(), newEvent(channel, "timeline.updated", payload))
	if err != nil {
		n.tb.Fatal(err)
	}
	return a.Seq
}

// grant creates a token. A lifetime of 0 means that it has no exp claim.
func grant(tb testing.TB, user string, lifetime time.Duration, channels, publish []string) string {
	tb.Helper()
	c := jwt.MapClaims{"sub": user, "channels": channels, "publish": publish, "info": map[string]string{"name": user}}
	if lifetime != 0 {
		c["exp"] = time.Now().Add(lifetime).Unix()
	}
	return sign(tb, c, key)
}

// dated returns the claims with an iat claim, unless they have a date.
func dated(c jwt.MapClaims) jwt.MapClaims {
	if c["exp"] != nil {
		return c
	}
	all := jwt.MapClaims{"iat": time.Now().Unix()}
	maps.Copy(all, c)
	return all
}

func sign(tb testing.TB, c jwt.MapClaims, key string) string {
	tb.Helper()
	t, err := jwt.NewWithClaims(jwt.SigningMethodHS256, dated(c)).SignedString([]byte(key))
	if err != nil {
		tb.Fatal(err)
	}
	return t
}

// farFuture is the expiry of tokens for a node whose clock is ahead.
const farFuture int64 = 4102444800

// all is a token that allows everything.
func all(tb testing.TB) string {
	tb.Helper()
	return sign(tb, jwt.MapClaims{
		"sub": "couple-7", "channels": []string{"**", weddingChannel}, "publish": []string{"**"}, "presence": []string{"**"},
	}, key)
}
