package ws_test

import (
	"context"
	"net"
	"net/http"
	"sync"
	"testing"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/cluster/journal"
	"github.com/wedsync/wedsync/edge/ws"
)

// startInMemory starts a node that uses no sockets and has an empty log, so that it can run in a synctest
// bubble. Tests of timeouts use it to be independent of the machine's speed.
func startInMemory(t *testing.T, change ...func(*ws.Config)) *node {
	t.Helper()
	reg := prometheus.NewRegistry()
	cfg := ws.Config{
		Log: emptyLog{}, Publisher: publisherFunc(nil), TokenKeys: []event.Secret{event.SecretOf(key)},
		PingInterval: time.Hour, Registerer: reg,
	}
	for _, c := range change {
		c(&cfg)
	}
	s := must(ws.New(cfg))
	mux := http.NewServeMux()
	mux.Handle(ws.Path, s)
	s.Mount(mux)
	pipes := &pipeListener{conns: make(chan net.Conn), closed: make(chan struct{})}
	server := &http.Server{Handler: mux, ReadTimeout: time.Second, WriteTimeout: time.Second}
	go func() { _ = server.Serve(pipes) }()
	n := &node{tb: t, metrics: reg, server: s, addr: "127.0.0.1", pipes: pipes}
	n.stop = sync.OnceFunc(func() {
		if err := s.Shutdown(context.Background()); err != nil {
			t.Errorf("shutdown: %v", err)
		}
		_ = server.Close()
	})
	t.Cleanup(n.stop)
	return n
}

// dialContext connects to the node, through a pipe if the node is in memory.
func (n *node) dialContext(ctx context.Context, network, addr string) (net.Conn, error) {
	if n.pipes == nil {
		return new(net.Dialer).DialContext(ctx, network, addr)
	}
	client, server := net.Pipe()
	n.pipes.conns <- server
	return client, nil
}

// pipeListener is a net.Listener for in-memory connections.
type pipeListener struct {
	conns  chan net.Conn
	closed chan struct{}
}

func (l *pipeListener) Accept() (net.Conn, error) {
	select {
	case conn := <-l.conns:
		return conn, nil
	case <-l.closed:
		return nil, net.ErrClosed
	}
}

func (l *pipeListener) Close() error {
	close(l.closed)
	return nil
}

func (*pipeListener) Addr() net.Addr { return &net.TCPAddr{} }

// emptyLog is a log that never has an entry. It has no methods for reading entries.
type emptyLog struct{ ws.Log }

func (emptyLog) Epoch() string { return "empty" }

func (emptyLog) Live(string, func(journal.Entry)) (stop func(), err error) { return func() {}, nil }

func (emptyLog) Resumed() <-chan struct{} { return nil }

func (emptyLog) Bounds(context.Context) (first, last uint64, err error) { return 1, 0, nil }

func (emptyLog) Recent([]string, uint64) (newest map[string]uint64, upTo uint64, ok bool) {
	return nil, 0, false
}

func (emptyLog) News(context.Context, []string, uint64) (newest map[string]uint64, upTo uint64, err error) {
	return nil, 0, nil
}
