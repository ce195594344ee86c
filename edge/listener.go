package edge

import (
	"context"
	"errors"
	"net"
	"sync"
	"syscall"

	"github.com/wedsync/wedsync/edge/problem"
)

// limitListener is a listener that marks connections above the limit. It still accepts them, so that the guard can
// respond with an error and Retry-After: a client that is never accepted hangs, and one that is disconnected
// retries immediately. Once the limit is exceeded by a quarter, new connections are closed without a
// response.
type limitListener struct {
	net.Listener
	s *Server
}

func (l limitListener) Accept() (net.Conn, error) {
	for limit := int64(l.s.cfg.MaxConns); ; {
		c, err := l.Listener.Accept()
		if err != nil {
			return nil, err
		}
		open := l.s.open.Add(1)
		counted := &countedConn{Conn: c, s: l.s, excess: open > limit}
		if open <= limit+max(limit/4, 16) {
			return counted, nil
		}
		l.s.metrics.problems.WithLabelValues(problem.TooManyConnections).Inc()
		_ = counted.Close()
	}
}

type countedConn struct {
	net.Conn
	s      *Server
	excess bool
	idle   bool // between requests; accessed only by the connection's goroutine
	once   sync.Once
}

var _ syscall.Conn = (*countedConn)(nil)

func (c *countedConn) Close() error {
	c.once.Do(func() { c.s.open.Add(-1) })
	return c.Conn.Close()
}

// SyscallConn implements [syscall.Conn] for handlers that hijack the connection.
func (c *countedConn) SyscallConn() (syscall.RawConn, error) {
	socket, ok := c.Conn.(syscall.Conn)
	if !ok {
		return nil, errors.ErrUnsupported
	}
	return socket.SyscallConn()
}

type excessKey struct{}

// markExcess is http.Server.ConnContext.
func markExcess(ctx context.Context, c net.Conn) context.Context {
	if c, ok := c.(*countedConn); ok && c.excess {
		return context.WithValue(ctx, excessKey{}, true)
	}
	return ctx
}

func isExcess(ctx context.Context) bool { return ctx.Value(excessKey{}) != nil }
