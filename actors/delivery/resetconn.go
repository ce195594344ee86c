package delivery

import (
	"context"
	"net"
	"sync"
	"sync/atomic"
	"time"
)

// resetAfter is how long a write must have had no response before closing its connection discards it. A more recent write is
// usually the end of a TLS session.
const resetAfter = 250 * time.Millisecond

// resetConn is a connection that discards an unanswered request when it is closed. Otherwise the kernel would keep retransmitting
// the request, which could then arrive after the newer events that another node has sent.
type resetConn struct {
	net.Conn
	opened     time.Time
	uncount    func()       // may be called more than once
	unanswered atomic.Int64 // when the first write since the last read began, in nanoseconds after opened; 0 if there is none
}

// dialHTTP connects through the guard, and counts the connection until it is closed.
func (s *Sender) dialHTTP(ctx context.Context, network, address string) (net.Conn, error) {
	opened := time.Now()
	s.hosts.open.Add(1)
	uncount := sync.OnceFunc(func() { s.hosts.open.Add(-1) })
	conn, err := s.Dial(ctx, network, address)
	if err != nil {
		uncount()
		return nil, err
	}
	return &resetConn{Conn: conn, opened: opened, uncount: uncount}, nil
}

func (c *resetConn) Write(p []byte) (int, error) {
	c.unanswered.CompareAndSwap(0, int64(time.Since(c.opened)))
	return c.Conn.Write(p)
}

func (c *resetConn) Read(p []byte) (int, error) {
	n, err := c.Conn.Read(p)
	if n > 0 {
		c.unanswered.Store(0)
	}
	return n, err
}

func (c *resetConn) Close() error {
	c.uncount()
	written := time.Duration(c.unanswered.Load())
	hangs := written != 0 && time.Since(c.opened)-written >= resetAfter
	if socket, ok := c.Conn.(*net.TCPConn); ok && hangs {
		_ = socket.SetLinger(0) // it fails only if the socket is already closed
	}
	return c.Conn.Close()
}
