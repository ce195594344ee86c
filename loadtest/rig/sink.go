package rig

import (
	"bufio"
	"bytes"
	"cmp"
	"errors"
	"io"
	"net"
	"net/http"
	"net/netip"
	"os"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/emersion/go-smtp"
)

// Sink receives webhooks and mail on any number of ports, and leaves their meaning to its caller. Unlike the simulators in
// package vendors, it verifies nothing, which leaves the CPU to the nodes. The zero value listens on no port. It is safe for
// concurrent use.
type Sink struct {
	Host string // the address on which it listens; default 127.0.0.1

	connections atomic.Int64
	serving     sync.WaitGroup

	mu     sync.Mutex
	open   map[io.Closer]bool // listeners and connections
	closed bool
}

// Call is a request to a webhook. It is valid until its handler returns.
type Call struct {
	Method, Path        string
	DeliveryID, EventID string
	Signed              bool // it has a signature, which may be wrong
	Body                []byte

	conn net.Conn
	in   *bufio.Reader
}

// Delay simulates a slow vendor. It returns true after d, or false as soon as the node hangs up or the sink is closed.
func (c *Call) Delay(d time.Duration) bool {
	if d <= 0 {
		return true
	}
	// A node sends nothing until it has the response, so only the deadline or the end of the connection ends the read.
	_ = c.conn.SetReadDeadline(time.Now().Add(d)) // the read fails too
	_, err := c.in.Peek(1)
	_ = c.conn.SetReadDeadline(time.Time{})
	return errors.Is(err, os.ErrDeadlineExceeded)
}

// Webhooks listens on a new port, which a node counts as another host, and returns its URL. handle returns the status of the
// response, and is called concurrently.
func (s *Sink) Webhooks(handle func(*Call) (status int)) (url string, err error) {
	listener, err := s.listen()
	if err != nil {
		return "", err
	}
	s.serving.Go(func() {
		for {
			conn, err := listener.Accept()
			switch {
			case errors.Is(err, net.ErrClosed):
				return
			case err != nil: // this process may have run out of files for a moment
				<-time.After(retryPause)
			case s.track(conn):
				s.connections.Add(1)
				s.serving.Go(func() { s.serve(conn, handle) })
			}
		}
	})
	return "http://" + listener.Addr().String(), nil
}

// serve responds to requests until the connection fails.
func (s *Sink) serve(conn net.Conn, handle func(*Call) int) {
	defer s.release(conn)
	var call Call
	var response []byte
	var body bytes.Buffer
	in := bufio.NewReader(conn)
	for {
		call = Call{conn: conn, in: in}
		first, length, err := readHead(in, call.setField)
		if err != nil {
			return
		}
		body.Reset()
		if _, err := io.CopyN(&body, in, int64(length)); err != nil {
			return
		}
		call.Body = body.Bytes()
		method, rest, _ := strings.Cut(first, " ")
		call.Method = method
		call.Path, _, _ = strings.Cut(rest, " ")

		status := handle(&call)
		response = append(response[:0], "HTTP/1.1 "...)
		response = strconv.AppendInt(response, int64(status), 10)
		response = append(response, ' ')
		response = append(response, http.StatusText(status)...)
		response = append(response, "\r\nContent-Length: 0\r\n\r\n"...)
		if _, err := conn.Write(response); err != nil {
			return
		}
	}
}

func (c *Call) setField(name, value []byte) {
	switch {
	case isField(name, "Webhook-Id"):
		c.DeliveryID = string(value)
	case isField(name, "Wedsync-Event-Id"):
		c.EventID = string(value)
	case isField(name, "Webhook-Signature"):
		c.Signed = len(value) > 0
	}
}

// Mail listens for SMTP on a new port, without TLS or a password. It calls received after each message, concurrently.
func (s *Sink) Mail(received func()) (netip.AddrPort, error) {
	listener, err := s.listen()
	if err != nil {
		return netip.AddrPort{}, err
	}
	server := smtp.NewServer(smtp.BackendFunc(func(*smtp.Conn) (smtp.Session, error) {
		s.connections.Add(1)
		return mailSession(received), nil
	}))
	s.serving.Go(func() {
		_ = server.Serve(listener) // until the listener is closed
		_ = server.Close()
	})
	return netip.ParseAddrPort(listener.Addr().String())
}

// mailSession accepts every message, and then calls itself.
type mailSession func()

func (received mailSession) Data(text io.Reader) error {
	_, err := io.Copy(io.Discard, text)
	if err == nil {
		received()
	}
	return err
}

func (mailSession) Mail(string, *smtp.MailOptions) error { return nil }
func (mailSession) Rcpt(string, *smtp.RcptOptions) error { return nil }
func (mailSession) Reset()                               {}
func (mailSession) Logout() error                        { return nil }

// Connections returns how many connections the sink has accepted.
func (s *Sink) Connections() int64 { return s.connections.Load() }

// Close closes all ports and connections, and waits for the webhooks' handlers.
func (s *Sink) Close() {
	s.mu.Lock()
	s.closed = true
	for c := range s.open {
		_ = c.Close()
	}
	s.mu.Unlock()
	s.serving.Wait()
}

func (s *Sink) listen() (net.Listener, error) {
	listener, err := net.Listen("tcp", net.JoinHostPort(cmp.Or(s.Host, "127.0.0.1"), "0")) //nolint:noctx // it does not block
	if err != nil {
		return nil, err
	}
	if !s.track(listener) {
		return nil, net.ErrClosed
	}
	return listener, nil
}

// track makes Close close c. If the sink is already closed, it closes c and returns false.
func (s *Sink) track(c io.Closer) bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.closed {
		_ = c.Close()
		return false
	}
	if s.open == nil {
		s.open = map[io.Closer]bool{}
	}
	s.open[c] = true
	return true
}

func (s *Sink) release(c io.Closer) {
	_ = c.Close()
	s.mu.Lock()
	defer s.mu.Unlock()
	delete(s.open, c)
}
