package journal

import (
	"errors"
	"net"
	"sync"
	"syscall"
	"time"
)

// avoidFor is how long a node does not connect to a server that it has left. It only needs to outlast the reconnect.
const avoidFor = time.Second

var errLeft = errors.New("the core node has stopped responding")

// LeaveServer moves this node's connections from a core node to another one. Call it when that node is known to have
// failed, because a machine that freezes or loses power closes no connections. addr is the IP address and port of that
// node's Cluster.Clients. LeaveServer does not block, and does nothing on a core node.
func (j *Journal) LeaveServer(addr string) { j.sockets.leave(addr) }

// sockets tracks the TCP connections to core nodes. Closing a socket also ends a blocked write, which
// nats.Conn.ForceReconnect would wait for. The zero value is ready for concurrent use.
type sockets struct {
	open sync.Map // the latest net.Conn for each use
	left sync.Map // the addresses to avoid
}

func (s *sockets) leave(addr string) {
	s.left.Store(addr, true)
	time.AfterFunc(avoidFor, func() { s.left.Delete(addr) })
	for _, v := range s.open.Range {
		if conn, ok := v.(net.Conn); ok && conn.RemoteAddr().String() == addr {
			_ = conn.Close() // it may be closed already
		}
	}
}

// dialer returns the dialer for one of the journal's connections.
func (s *sockets) dialer(use string) dialFunc {
	d := net.Dialer{Timeout: dialTimeout, Control: func(_, addr string, _ syscall.RawConn) error {
		if _, left := s.left.Load(addr); left { // a server can be in NATS's list twice, by name and by address
			return errLeft
		}
		return nil
	}}
	return func(network, addr string) (net.Conn, error) {
		conn, err := d.Dial(network, addr)
		if err == nil {
			s.open.Store(use, conn)
		}
		return conn, err
	}
}

// dialFunc is a nats.CustomDialer.
type dialFunc func(network, addr string) (net.Conn, error)

func (f dialFunc) Dial(network, addr string) (net.Conn, error) { return f(network, addr) }
