package cluster

import (
	"io"

	"github.com/hashicorp/memberlist"
	"github.com/rs/zerolog"
)

// IPPort resolves a bind address.
var IPPort = ipPort

// WithTransport returns the configuration of a node that uses the transport instead of sockets.
func WithTransport(c GossipConfig, t memberlist.Transport) GossipConfig {
	c.transport = t
	return c
}

// ReadMeta decodes a node's metadata.
func ReadMeta(data []byte, name, addr string) (Member, error) {
	m, err := decodeMeta(data)
	return m.member(name, addr), err
}

// Yields reports whether the node with the first metadata must give up its name to the other.
func Yields(mine, theirs []byte) (bool, error) {
	a, err := decodeMeta(mine)
	if err != nil {
		return false, err
	}
	b, err := decodeMeta(theirs)
	return a.yieldsTo(b), err
}

// Board exposes viewPublisher.
type Board struct{ viewPublisher }

// Show publishes a view.
func (b *Board) Show(v *View) { b.setView(v) }

// Told returns the members after memberlist has reported the given nodes in order.
func Told(nodes ...*memberlist.Node) []Member {
	r := newRoster("self", zerolog.Nop())
	for _, n := range nodes {
		r.NotifyUpdate(n)
	}
	return r.members()
}

// GossipLog returns what memberlist writes its log to.
func GossipLog(log zerolog.Logger) io.Writer { return newGossipLog(log, nil) }
