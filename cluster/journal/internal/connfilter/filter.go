// Package connfilter lets a core node that has stepped aside refuse the connections to its server.
package connfilter

import (
	"crypto/tls"
	"errors"
	"maps"
	"net"
	"slices"
	"sync"
)

// ErrSteppedAside fails the handshake of a refused connection.
var ErrSteppedAside = errors.New("the node has stepped aside")

// Filter closes and refuses a server's connections without any of its locks, which it holds while it waits for the disk.
// TLS reveals only the connections that a server accepts, so each node closes its half of the routes.
//
// The zero value admits all connections, and is ready for concurrent use.
type Filter struct {
	mu       sync.Mutex
	rules    Rules
	accepted map[*net.TCPConn]origin
}

// Rules says which connections a Filter refuses. The server's in-process clients are always admitted.
type Rules struct {
	NoClients  bool
	NoRoutes   bool
	NoRoutesTo []string // node names
}

type origin struct {
	node  string
	route bool
}

func (r *Rules) refuses(o origin) bool {
	if o.route {
		return r.NoRoutes || slices.Contains(r.NoRoutesTo, o.node)
	}
	return r.NoClients
}

// Set replaces the rules, and closes the connections that they refuse.
func (f *Filter) Set(rules Rules) {
	f.mu.Lock()
	defer f.mu.Unlock()
	f.rules = rules
	for conn, o := range f.accepted {
		if rules.refuses(o) {
			_ = conn.Close() // it may be closed already
			delete(f.accepted, conn)
		}
	}
}

// Guard returns a copy of c that applies the rules to each handshake of a route, or of a client.
func (f *Filter) Guard(c *tls.Config, route bool) *tls.Config {
	guarded := f.verifying(c, nil, route)
	guarded.GetConfigForClient = func(hello *tls.ClientHelloInfo) (_ *tls.Config, err error) {
		accepting := c
		if c.GetConfigForClient != nil {
			accepting, err = c.GetConfigForClient(hello)
		}
		conn, remote := hello.Conn.(*net.TCPConn)
		if err != nil || !remote {
			return accepting, err
		}
		return f.verifying(accepting, conn, route), nil
	}
	return guarded
}

// verifying adds the rules to the checks of c. conn is nil on the side that dials.
func (f *Filter) verifying(c *tls.Config, conn *net.TCPConn, route bool) *tls.Config {
	checked := c.Clone()
	checked.VerifyConnection = func(s tls.ConnectionState) error {
		if err := c.VerifyConnection(s); err != nil {
			return err
		}
		return f.admit(conn, origin{node: s.PeerCertificates[0].Subject.CommonName, route: route})
	}
	return checked
}

func (f *Filter) admit(conn *net.TCPConn, o origin) error {
	f.mu.Lock()
	defer f.mu.Unlock()
	if f.rules.refuses(o) {
		return ErrSteppedAside
	}
	if conn == nil {
		return nil
	}
	if f.accepted == nil {
		f.accepted = map[*net.TCPConn]origin{}
	}
	maps.DeleteFunc(f.accepted, func(c *net.TCPConn, _ origin) bool { return isClosed(c) })
	f.accepted[conn] = o
	return nil
}

func isClosed(conn *net.TCPConn) bool {
	raw, err := conn.SyscallConn()
	return err != nil || raw.Control(func(uintptr) {}) != nil
}
