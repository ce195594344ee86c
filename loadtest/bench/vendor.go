package main

import (
	"bufio"
	"bytes"
	"context"
	"net"
	"strconv"
	"sync"
	"sync/atomic"
	"time"

	"github.com/wedsync/wedsync/loadtest/internal/must"
	"github.com/wedsync/wedsync/loadtest/nodeproc"
)

// vendor accepts every signed webhook and records its arrival time. It parses as little HTTP/1.1 as possible, so
// that its own cost does not distort the results.
type vendor struct {
	url      string
	taken    *counter
	noting   atomic.Bool  // if set, arrivals are recorded
	repeated atomic.Int64 // duplicates, if arrivals are recorded; not included in taken
	delay    atomic.Int64 // nanoseconds between a request and its response
	broken   atomic.Bool  // if set, paths under /stuck get status 503
	mu       sync.Mutex
	arrived  map[string]time.Time // first arrival by event ID
	awaited  sync.Map             // a *counter of calls, by event ID

	integrations int                           // the number of integrations on the node
	release      atomic.Pointer[chan struct{}] // each accepted delivery frees one slot of this window
}

func (b *bench) startVendor() *vendor {
	v := &vendor{taken: newCounter(1), arrived: map[string]time.Time{}, integrations: 1}
	v.url = b.addHost(v)
	return v
}

// addHost serves a vendor on one more port, which a node counts as another host, and returns its URL.
func (b *bench) addHost(v *vendor) string {
	listener := must.Get(new(net.ListenConfig).Listen(b.Ctx, "tcp", "127.0.0.1:0"))
	open, hangUp := context.WithCancel(context.WithoutCancel(b.Ctx))
	var serving sync.WaitGroup
	serving.Go(func() {
		for c, err := listener.Accept(); err == nil; c, err = listener.Accept() {
			serving.Go(func() { v.serve(open, c) })
		}
	})
	b.Cleanup(func() {
		_ = listener.Close()
		hangUp()
		serving.Wait()
	})
	return "http://" + listener.Addr().String()
}

var (
	taken   = []byte("HTTP/1.1 200 OK\r\nContent-Length: 0\r\n\r\n")
	stuckUp = []byte("HTTP/1.1 503 Service Unavailable\r\nContent-Length: 0\r\n\r\n")
	unknown = []byte("HTTP/1.1 401 Unauthorized\r\nContent-Length: 0\r\n\r\n")
)

// serve responds to requests until the connection fails or ctx is done.
func (v *vendor) serve(ctx context.Context, c net.Conn) {
	defer func() { _ = c.Close() }()
	defer context.AfterFunc(ctx, func() { _ = c.Close() })()
	r := bufio.NewReader(c)
	for {
		m, err := readMessage(r, "Webhook-Signature", "Wedsync-Event-Id")
		if err != nil {
			return
		}
		response := v.answer(m)
		if delay := time.Duration(v.delay.Load()); delay > 0 && nodeproc.Sleep(ctx, delay) != nil {
			return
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
	case v.noting.Load() && !v.note(m.fields[1], now):
		v.repeated.Add(1)
		return taken
	}
	if room := v.release.Load(); room != nil {
		<-*room
	}
	v.taken.increment()
	awaited, _ := v.awaited.Load(m.fields[1])
	if calls, ok := awaited.(*counter); ok {
		calls.increment()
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

// at returns when an event first arrived, or the zero time.
func (v *vendor) at(id string) time.Time {
	v.mu.Lock()
	defer v.mu.Unlock()
	return v.arrived[id]
}
