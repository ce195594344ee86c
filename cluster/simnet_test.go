package cluster_test

import (
	"errors"
	"net"
	"net/netip"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/hashicorp/memberlist"
)

// memoryNetwork connects memberlist instances without sockets, so that they can run in virtual time.
type memoryNetwork struct {
	ports sync.Map     // *memoryPort by address
	bytes atomic.Int64 // sent in packets and streams
	dials atomic.Int64
}

// memoryPort is one node's connection to a memoryNetwork.
type memoryPort struct {
	network *memoryNetwork
	addr    netip.AddrPort
	packets chan *memberlist.Packet
	streams chan net.Conn
}

var _ memberlist.Transport = (*memoryPort)(nil)

func (n *memoryNetwork) listen(addr string) *memoryPort {
	p := &memoryPort{network: n, addr: netip.MustParseAddrPort(addr), packets: make(chan *memberlist.Packet, 256), streams: make(chan net.Conn, 256)}
	n.ports.Store(addr, p)
	return p
}

func (n *memoryNetwork) port(addr string) *memoryPort {
	found, _ := n.ports.Load(addr)
	p, _ := found.(*memoryPort)
	return p
}

func (p *memoryPort) FinalAdvertiseAddr(string, int) (net.IP, int, error) {
	return p.addr.Addr().AsSlice(), int(p.addr.Port()), nil
}

// WriteTo drops the packet if no node listens or its buffer is full, as UDP does.
func (p *memoryPort) WriteTo(data []byte, addr string) (time.Time, error) {
	now := time.Now()
	p.network.bytes.Add(int64(len(data)))
	if to := p.network.port(addr); to != nil {
		select {
		case to.packets <- &memberlist.Packet{Buf: slices.Clone(data), From: net.UDPAddrFromAddrPort(p.addr), Timestamp: now}:
		default:
		}
	}
	return now, nil
}

func (p *memoryPort) DialTimeout(addr string, _ time.Duration) (net.Conn, error) {
	p.network.dials.Add(1)
	if to := p.network.port(addr); to != nil {
		near, far := net.Pipe()
		select {
		case to.streams <- countedConn{far, &p.network.bytes}:
			return countedConn{near, &p.network.bytes}, nil
		default:
		}
	}
	return nil, errors.New("connection refused")
}

func (p *memoryPort) PacketCh() <-chan *memberlist.Packet { return p.packets }

func (p *memoryPort) StreamCh() <-chan net.Conn { return p.streams }

func (p *memoryPort) Shutdown() error {
	p.network.ports.Delete(p.addr.String())
	return nil
}

// countedConn counts the bytes that are written to it.
type countedConn struct {
	net.Conn
	bytes *atomic.Int64
}

func (c countedConn) Write(data []byte) (int, error) {
	c.bytes.Add(int64(len(data)))
	return c.Conn.Write(data)
}
