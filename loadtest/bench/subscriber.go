package main

import (
	"bufio"
	"bytes"
	"context"
	"encoding/binary"
	"fmt"
	"io"
	"net"
	"net/http"
	"strings"
	"sync"

	"github.com/wedsync/wedsync/loadtest/internal/must"
)

// subscriber is a minimal WebSocket client. It uses as little CPU as possible, because it shares the processors
// with the node.
type subscriber struct {
	addr    string // host:port of the node
	channel string
	take    func(reply []byte) // called with each reply or push
	poller  *poller            // if nil, the subscriber reads in its own goroutine
	conn    *net.TCPConn       // nil if the poller owns the connection
	out     io.Writer          // the connection
}

// dials is how many connections are opened concurrently.
const dials = 256

// connect opens a connection, subscribes, and keeps reading in the background. more holds extra JSON fields for
// the subscribe command.
func (s *subscriber) connect(ctx context.Context, more string) {
	conn := must.Get((&net.Dialer{}).DialContext(ctx, "tcp", s.addr))
	s.conn = conn.(*net.TCPConn) //nolint:errcheck // a TCP dial returns this type
	s.out = conn
	must.Get(fmt.Fprintf(conn, "GET /connection/websocket HTTP/1.1\r\nHost: %s\r\nConnection: Upgrade\r\nUpgrade: websocket\r\n"+
		"Sec-WebSocket-Version: 13\r\nSec-WebSocket-Key: dGhlIHNhbXBsZSBub25jZQ==\r\n\r\n", s.addr))
	resp := must.Get(http.ReadResponse(bufio.NewReaderSize(conn, 1<<10), nil)) // the server sends nothing more until it gets a command
	_ = resp.Body.Close()
	if resp.StatusCode != http.StatusSwitchingProtocols {
		must.Failf("the node responded with %s", resp.Status)
	}
	subscribed := make(chan error, 2) // the subscribe result, then the read error
	tell := func(err error) { subscribed <- err }
	if s.poller == nil {
		go func() { tell(s.read(tell)) }()
	} else {
		s.poller.add(s, tell)
	}
	must.Do(s.send(fmt.Sprintf(`{"id":1,"connect":{}}`+"\n"+`{"id":2,"subscribe":{"channel":%q%s}}`, s.channel, more)))
	must.Do(receive(ctx, subscribed))
}

// send writes a text message. It uses an all-zero mask, which leaves the payload unchanged.
func (s *subscriber) send(text string) error {
	b := []byte{0x81, 0x80 | byte(len(text))}
	if len(text) > 125 {
		b = binary.BigEndian.AppendUint16([]byte{0x81, 0x80 | 126}, uint16(len(text)))
	}
	_, err := s.out.Write(append(append(b, 0, 0, 0, 0), text...))
	return err
}

var (
	pingReply     = []byte("{}")
	subscribedKey = []byte(`{"id":2`)
	errorKey      = []byte(`"error"`)
	publishedKey  = []byte(`{"id":3`)
	lineEnd       = []byte{'\n'}
)

// buffers are shared, because most of the ten thousand subscribers are idle at any time. Each holds more than
// one message, which has at most 64 KiB.
var buffers = sync.Pool{New: func() any { return new([128 << 10]byte) }}

// read processes messages until the connection closes. It makes one system call per wakeup, whereas net.Conn's
// Read would make a second one to learn that the socket is drained.
func (s *subscriber) read(subscribed func(error)) error {
	raw, err := s.conn.SyscallConn()
	if err != nil {
		return err
	}
	l := &link{subscriber: s, subscribed: subscribed}
	return raw.Read(func(fd uintptr) bool {
		buf := buffers.Get().(*[128 << 10]byte) //nolint:errcheck // the pool holds only this type
		defer buffers.Put(buf)
		l.fd = int(fd)
		return l.read(buf[:], false) != nil
	})
}

// messages handles the replies in each complete message, and returns the remaining bytes.
func (s *subscriber) messages(b []byte, subscribed func(error)) (rest []byte, err error) {
	for {
		m, after, whole := cutMessage(b)
		if !whole {
			return b, nil
		}
		if b[0]&0x0f == 8 {
			return nil, fmt.Errorf("closed: %q", m)
		}
		b = after
		for reply := range bytes.SplitSeq(m, lineEnd) {
			switch {
			case bytes.Equal(reply, pingReply):
				_ = s.send("{}")
			case bytes.HasPrefix(reply, subscribedKey):
				if bytes.Contains(reply, errorKey) {
					err = fmt.Errorf("refused: %.200s", reply)
				}
				subscribed(err)
			}
			s.take(reply)
		}
	}
}

// cutMessage splits off the first message. The node's messages are single frames (RFC 6455 section 5.2).
func cutMessage(b []byte) (m, rest []byte, whole bool) {
	if len(b) < 2 {
		return nil, b, false
	}
	head, size := 2, uint64(b[1]&0x7f)
	switch {
	case size == 126 && len(b) >= 4:
		head, size = 4, uint64(binary.BigEndian.Uint16(b[2:]))
	case size == 127 && len(b) >= 10:
		head, size = 10, binary.BigEndian.Uint64(b[2:])
	case size >= 126:
		return nil, b, false
	}
	if uint64(len(b)-head) < size {
		return nil, b, false
	}
	return b[head:][:size], b[head:][size:], true
}

func closeAll(all []*subscriber) {
	for _, s := range all {
		if s.conn != nil {
			_ = s.conn.Close()
		}
	}
}

// wsPublishers publish over WebSockets, one event at a time on each connection.
type wsPublishers struct {
	links []*subscriber
	done  []chan struct{} // per link: signaled when its publish command finishes
}

func (n *node) wsPublishers(links int) *wsPublishers {
	p := &wsPublishers{}
	for range links {
		done := make(chan struct{}, 1)
		s := &subscriber{addr: n.cfg.Addr, channel: "bench:speaker", take: func(reply []byte) {
			if bytes.HasPrefix(reply, publishedKey) {
				done <- struct{}{}
			}
		}}
		s.connect(n.Ctx, "")
		p.links, p.done = append(p.links, s), append(p.done, done)
	}
	return p
}

func (p *wsPublishers) close() { closeAll(p.links) }

// frame256 holds the JSON fields for a payload of about 256 bytes.
var frame256 = `"text":"` + strings.Repeat("x", 240) + `"`

// publish publishes an event on a link and returns once it is stored.
func (p *wsPublishers) publish(ctx context.Context, link int, channel, fields string) {
	must.Do(p.links[link].send(fmt.Sprintf(`{"id":3,"publish":{"channel":%q,"data":{"type":"bench.frame","payload":{%s}}}}`, channel, fields)))
	receive(ctx, p.done[link])
}
