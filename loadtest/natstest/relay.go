package natstest

import (
	"bufio"
	"bytes"
	"io"
	"net"
	"slices"
	"strconv"
	"sync"
	"sync/atomic"
	"testing"
)

// Relay is a TCP proxy that injects faults between NATS clients and a server. It is safe for concurrent use.
type Relay struct {
	to                 string
	ln                 net.Listener
	mute               atomic.Bool
	shut               atomic.Bool
	block              atomic.Pointer[[]byte]
	route              atomic.Pointer[func(string) string]
	conns              sync.Map // the open connections, as keys
	accepting, passing sync.WaitGroup

	mu       sync.Mutex
	up, down bool      // traffic from the clients, and from the server, is paused
	resumed  sync.Cond // signaled when up or down changes
}

// Between starts a relay to the address to. The relay stops when the test ends.
func Between(tb testing.TB, to string) *Relay {
	tb.Helper()
	ln, err := net.Listen("tcp", "127.0.0.1:0") //nolint:noctx // does not block
	check(tb, err)
	r := &Relay{to: to, ln: ln}
	r.resumed.L = &r.mu
	r.accepting.Go(r.accept)
	tb.Cleanup(r.close)
	return r
}

// URL is where clients connect.
func (r *Relay) URL() string { return "nats://" + r.ln.Addr().String() }

// Mute sets whether the relay drops all messages from the server. Connections stay open.
func (r *Relay) Mute(on bool) { r.mute.Store(on) }

// Suppress drops the server's messages that contain text. An empty text turns this off.
func (r *Relay) Suppress(text string) { r.block.Store(new([]byte(text))) }

// Reroute gives each message that a client publishes the subject that route returns. It applies to later connections,
// which must not use TLS. route may be called concurrently.
func (r *Relay) Reroute(route func(subject string) string) { r.route.Store(&route) }

// Hold pauses or resumes traffic from the clients (up) and from the server (down), as if one side had frozen.
// Connections stay open, and paused data is delivered on resume.
func (r *Relay) Hold(up, down bool) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.up, r.down = up, down
	r.resumed.Broadcast()
}

// Shut closes all connections and refuses new ones if on is true. Otherwise it accepts connections again.
func (r *Relay) Shut(on bool) {
	r.shut.Store(on)
	if on {
		r.Cut()
	}
}

// Cut closes all current connections.
func (r *Relay) Cut() {
	for c := range r.conns.Range {
		_ = c.(net.Conn).Close() //nolint:errcheck // the map holds only this type
	}
}

func (r *Relay) close() {
	_ = r.ln.Close()
	r.accepting.Wait()
	r.Hold(false, false)
	r.Cut()
	r.passing.Wait()
}

func (r *Relay) accept() {
	for client, err := r.ln.Accept(); err == nil; client, err = r.ln.Accept() {
		var server net.Conn
		if !r.shut.Load() {
			server, _ = net.Dial("tcp", r.to) //nolint:noctx // a loopback dial does not block
		}
		if server == nil {
			_ = client.Close()
			continue
		}
		r.pass(server, client, &r.up, r.clientReader(), func([]byte) bool { return false })
		r.pass(client, server, &r.down, message, r.lost)
	}
}

// pass starts copying pieces in one direction, until either side closes. It waits while held is true.
func (r *Relay) pass(to, from net.Conn, held *bool, next func(*bufio.Reader) ([]byte, error), lost func([]byte) bool) {
	r.conns.Store(from, nil)
	r.passing.Go(func() {
		defer r.conns.Delete(from)
		defer func() { _, _ = to.Close(), from.Close() }()
		in := bufio.NewReaderSize(from, 64<<10)
		for piece, err := next(in); err == nil; piece, err = next(in) {
			r.mu.Lock()
			for *held {
				r.resumed.Wait()
			}
			r.mu.Unlock()
			if lost(piece) {
				continue
			}
			if _, err := to.Write(piece); err != nil {
				return
			}
		}
	})
}

// clientReader returns the function that reads the next piece from a client.
func (r *Relay) clientReader() func(*bufio.Reader) ([]byte, error) {
	route := r.route.Load()
	if route == nil {
		return chunk
	}
	return func(in *bufio.Reader) ([]byte, error) {
		piece, err := message(in)
		if err != nil || !hasPayload(piece) {
			return piece, err
		}
		fields := bytes.SplitN(piece, []byte(" "), 3)
		fields[1] = []byte((*route)(string(fields[1])))
		return bytes.Join(fields, []byte(" ")), nil
	}
}

func hasPayload(line []byte) bool {
	verb, _, _ := bytes.Cut(line, []byte(" "))
	return slices.Contains([]string{"MSG", "HMSG", "PUB", "HPUB"}, string(verb))
}

// chunk reads whatever has arrived. The result is valid until the next read.
func chunk(in *bufio.Reader) ([]byte, error) {
	_, err := in.Peek(1)
	piece, _ := in.Peek(in.Buffered())
	_, _ = in.Discard(len(piece))
	return piece, err
}

// message reads the next protocol message (NATS documentation, "NATS protocol"). A message is one line.
// Some lines are followed by a payload, whose size is the line's last field, and a CRLF.
func message(in *bufio.Reader) ([]byte, error) {
	line, err := in.ReadBytes('\n')
	if err != nil || !hasPayload(line) {
		return line, err
	}
	fields := bytes.Fields(line)
	size, err := strconv.ParseUint(string(fields[len(fields)-1]), 10, 31)
	if err != nil {
		return nil, err
	}
	all := make([]byte, len(line)+int(size)+len("\r\n")) // #nosec G115 -- 31 bits
	_, err = io.ReadFull(in, all[copy(all, line):])
	return all, err
}

func (r *Relay) lost(piece []byte) bool {
	text := r.block.Load()
	blocked := text != nil && len(*text) > 0 && bytes.Contains(piece, *text)
	return r.mute.Load() || blocked
}
