package main

import (
	"bufio"
	"bytes"
	"cmp"
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"strings"
	"sync"

	"golang.org/x/sys/unix"

	"github.com/wedsync/wedsync/loadtest/internal/must"
)

// subscriber is a minimal WebSocket client. It uses as little CPU as possible, because it shares the processors
// with the node.
type subscriber struct {
	take       func(reply []byte) // called with each reply or push; it may fail through package must
	out        io.Writer
	part       []byte     // an incomplete message
	subscribed chan error // gets the result of subscribing, and then the reason why the connection has ended
}

// dials is how many connections are opened concurrently.
const dials = 256

// dial opens a connection, subscribes, and keeps reading until ctx is done or the node hangs up. more holds extra JSON
// fields for the subscribe command. If poller is nil, the subscriber reads in its own goroutine.
func (n *node) dial(ctx context.Context, channel, more string, poller *poller, take func(reply []byte)) *subscriber {
	conn := must.Get(new(net.Dialer).DialContext(ctx, "tcp", n.Addr)).(*net.TCPConn) //nolint:errcheck // a TCP dial returns this type
	context.AfterFunc(ctx, func() { _ = conn.Close() })
	must.Get(fmt.Fprintf(conn, "GET /connection/websocket HTTP/1.1\r\nHost: %s\r\nConnection: Upgrade\r\nUpgrade: websocket\r\n"+
		"Sec-WebSocket-Version: 13\r\nSec-WebSocket-Key: dGhlIHNhbXBsZSBub25jZQ==\r\n\r\n", n.Addr))
	resp := must.Get(http.ReadResponse(bufio.NewReaderSize(conn, 1<<10), nil)) // the server sends nothing more until it gets a command
	if resp.StatusCode != http.StatusSwitchingProtocols {
		must.Failf("the node responded with %s", resp.Status)
	}
	s := &subscriber{take: take, out: conn, subscribed: make(chan error, 2)}
	if poller == nil {
		go n.Try(func() { s.follow(conn) })
	} else {
		poller.add(s, conn)
	}
	must.Do(s.send(fmt.Sprintf(`{"id":1,"connect":{}}`+"\n"+`{"id":2,"subscribe":{"channel":%q%s}}`, channel, more)))
	must.Do(receive(ctx, s.subscribed))
	return s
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

// buffer holds more than one message, which has at most 64 KiB.
type buffer [128 << 10]byte

// buffers are shared, because most of the ten thousand subscribers are idle at any time.
var buffers = sync.Pool{New: func() any { return new(buffer) }}

// follow processes messages until the connection closes. It makes one system call per wakeup, whereas net.Conn's
// Read would make a second one to learn that the socket is drained.
func (s *subscriber) follow(conn *net.TCPConn) {
	defer func() { _ = conn.Close() }()
	var ended error
	raw, err := conn.SyscallConn()
	if err == nil {
		err = raw.Read(func(fd uintptr) bool {
			buf := buffers.Get().(*buffer) //nolint:errcheck // the pool holds only this type
			defer buffers.Put(buf)
			ended = s.read(int(fd), buf, false)
			return ended != nil
		})
	}
	s.subscribed <- cmp.Or(ended, err)
}

// read processes the available data. A short read means that the socket is drained, so read skips the extra
// system call unless the peer has closed.
func (s *subscriber) read(fd int, buf *buffer, closed bool) error {
	for {
		had := copy(buf[:], s.part)
		n, err := unix.Read(fd, buf[had:])
		switch {
		case errors.Is(err, unix.EINTR):
			continue
		case errors.Is(err, unix.EAGAIN):
			return nil
		case n <= 0:
			return cmp.Or(err, io.EOF)
		}
		if err := s.messages(buf[:had+n]); err != nil || had+n < len(buf) && !closed {
			return err
		}
	}
}

// messages handles the replies in each complete message, and keeps the remaining bytes.
func (s *subscriber) messages(b []byte) error {
	for m, rest, whole := cutMessage(b); whole; m, rest, whole = cutMessage(b) {
		if b[0]&0x0f == 8 {
			return fmt.Errorf("closed: %q", m)
		}
		b = rest
		for reply := range bytes.SplitSeq(m, lineEnd) {
			switch {
			case bytes.Equal(reply, pingReply):
				_ = s.send("{}")
			case bytes.HasPrefix(reply, subscribedKey):
				if bytes.Contains(reply, errorKey) {
					return fmt.Errorf("refused: %.200s", reply)
				}
				s.subscribed <- nil
			}
			s.take(reply)
		}
	}
	s.part = append(s.part[:0], b...)
	return nil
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

// frame256 holds the JSON fields for a payload of about 256 bytes.
var frame256 = `"text":"` + strings.Repeat("x", 240) + `"`

// wsPublisher opens a WebSocket, and returns a function that publishes an event on it and waits until it is stored.
func (n *node) wsPublisher(ctx context.Context) func(channel, fields string) {
	done := make(chan struct{}, 1)
	s := n.dial(ctx, "bench:speaker", "", nil, func(reply []byte) {
		if bytes.HasPrefix(reply, publishedKey) {
			done <- struct{}{}
		}
	})
	return func(channel, fields string) {
		must.Do(s.send(fmt.Sprintf(`{"id":3,"publish":{"channel":%q,"data":{"type":"bench.frame","payload":{%s}}}}`, channel, fields)))
		receive(ctx, done)
	}
}
