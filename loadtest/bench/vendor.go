package main

import (
	"bufio"
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"strconv"
	"sync"
	"sync/atomic"
	"time"
)

// vendor accepts every signed webhook and records its arrival time. It parses as little HTTP/1.1 as possible, so
// that its own cost does not distort the results.
type vendor struct {
	url      string
	listener net.Listener
	taken    atomic.Int64
	repeated atomic.Int64 // duplicates, if arrivals are recorded; not included in taken
	delay    atomic.Int64 // nanoseconds between a request and its response
	broken   atomic.Bool  // if set, paths under /stuck get status 503
	mu       sync.Mutex
	arrived  map[string]time.Time // first arrival by event ID; nil if arrivals are not recorded
	conns    map[net.Conn]struct{}
	serving  sync.WaitGroup
	wake     chan struct{}

	integrations int                           // the number of integrations on the node
	release      atomic.Pointer[chan struct{}] // each accepted delivery frees one slot of this window
}

func startVendor(ctx context.Context, note bool) (*vendor, error) {
	v := &vendor{wake: make(chan struct{}, 1), conns: map[net.Conn]struct{}{}, integrations: 1}
	if note {
		v.arrived = map[string]time.Time{}
	}
	var lc net.ListenConfig
	var err error
	if v.listener, err = lc.Listen(ctx, "tcp", "127.0.0.1:0"); err != nil {
		return nil, err
	}
	v.url = "http://" + v.listener.Addr().String()
	v.serving.Go(v.accept)
	return v, nil
}

// accept serves each connection until close.
func (v *vendor) accept() {
	for {
		c, err := v.listener.Accept()
		if err != nil {
			return
		}
		v.mu.Lock()
		v.conns[c] = struct{}{}
		v.mu.Unlock()
		v.serving.Go(func() { v.serve(c) })
	}
}

func (v *vendor) close() {
	_ = v.listener.Close()
	v.mu.Lock()
	for c := range v.conns {
		_ = c.Close()
	}
	v.mu.Unlock()
	v.serving.Wait()
}

var (
	taken   = []byte("HTTP/1.1 200 OK\r\nContent-Length: 0\r\n\r\n")
	stuckUp = []byte("HTTP/1.1 503 Service Unavailable\r\nContent-Length: 0\r\n\r\n")
	unknown = []byte("HTTP/1.1 401 Unauthorized\r\nContent-Length: 0\r\n\r\n")
)

func (v *vendor) serve(c net.Conn) {
	defer func() {
		_ = c.Close()
		v.mu.Lock()
		delete(v.conns, c)
		v.mu.Unlock()
	}()
	r := bufio.NewReader(c)
	for {
		m, err := readMessage(r, "Webhook-Signature", "Wedsync-Event-Id")
		if err != nil {
			return
		}
		response := v.answer(m)
		if delay := time.Duration(v.delay.Load()); delay > 0 {
			<-time.After(delay)
		}
		if _, err := c.Write(response); err != nil {
			return
		}
	}
}

func (v *vendor) answer(m message) []byte {
	now := time.Now()
	switch {
	case m.fields[0] == "":
		return unknown
	case bytes.HasPrefix(m.start, []byte("POST /stuck")) && v.broken.Load():
		return stuckUp
	case v.arrived != nil && !v.note(m.fields[1], now):
		v.repeated.Add(1)
		return taken
	}
	v.taken.Add(1)
	if room := v.release.Load(); room != nil {
		<-*room
	}
	select {
	case v.wake <- struct{}{}:
	default:
	}
	return taken
}

// note records an event's arrival time, and reports whether the event is new.
func (v *vendor) note(id string, now time.Time) bool {
	v.mu.Lock()
	defer v.mu.Unlock()
	_, known := v.arrived[id]
	if !known {
		v.arrived[id] = now
	}
	return !known
}

// message holds the parts of an HTTP/1.1 request or response that the measurements need.
type message struct {
	start  []byte    // its first line
	fields [2]string // values of the requested header fields
}

// readMessage reads a message and discards its body. Header names are matched case-sensitively.
func readMessage(r *bufio.Reader, names ...string) (m message, err error) {
	line, err := r.ReadSlice('\n')
	if err != nil {
		return m, err
	}
	m.start = append(m.start, bytes.TrimRight(line, "\r\n")...)
	length := 0
	for {
		if line, err = r.ReadSlice('\n'); err != nil {
			return m, err
		}
		name, value, ok := bytes.Cut(bytes.TrimRight(line, "\r\n"), []byte(": "))
		if !ok {
			break
		}
		if bytes.EqualFold(name, []byte("Content-Length")) {
			if length, err = strconv.Atoi(string(value)); err != nil {
				return m, err
			}
		}
		for i, n := range names {
			if string(name) == n {
				m.fields[i] = string(value)
			}
		}
	}
	_, err = r.Discard(length)
	return m, err
}

// wait blocks until the vendor has accepted count deliveries.
func (v *vendor) wait(ctx context.Context, count int64) error {
	for v.taken.Load() < count {
		select {
		case <-v.wake:
		case <-ctx.Done():
			return ctx.Err()
		}
	}
	return nil
}

func (v *vendor) at(id string) (time.Time, bool) {
	v.mu.Lock()
	defer v.mu.Unlock()
	at, ok := v.arrived[id]
	return at, ok
}

// publisher is one HTTP connection to a node. It publishes one event at a time.
type publisher struct {
	conn net.Conn
	in   *bufio.Reader
	out  bytes.Buffer
	body func(channel, id string) string
	path string // if it is empty, events are published on their supplier's channel
	head string // the constant part of a request, which follows the path
}

func (n *node) publisher() (*publisher, error) {
	return dialPublisher(n.address(), n.api.Key)
}

func dialPublisher(addr, key string) (*publisher, error) {
	conn, err := net.Dial("tcp", addr) //nolint:noctx // loopback
	if err != nil {
		return nil, err
	}
	return &publisher{
		conn: conn, in: bufio.NewReader(conn), body: eventBody,
		head: " HTTP/1.1\r\nHost: " + addr + "\r\nAuthorization: Bearer " + key + "\r\nContent-Type: application/json\r\nContent-Length: ",
	}, nil
}

func (p *publisher) publish(supplier, lane, id string) error {
	body := p.body(supplier+":"+lane, id)
	p.out.Reset()
	path := cmp.Or(p.path, "/api/channels/supplier:dashboard:"+supplier+":"+lane+"/publish")
	fmt.Fprintf(&p.out, "POST %s%s%d\r\n\r\n%s", path, p.head, len(body), body)
	if _, err := p.conn.Write(p.out.Bytes()); err != nil {
		return err
	}
	m, err := readMessage(p.in)
	if errors.Is(err, io.EOF) {
		err = io.ErrUnexpectedEOF
	}
	if err == nil && !bytes.HasPrefix(m.start, []byte("HTTP/1.1 20")) { // 202, or 200 for a duplicate
		err = fmt.Errorf("publishing %s: %s", id, m.start)
	}
	return err
}
