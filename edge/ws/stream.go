package ws

import (
	"net/http"
	"sync"
	"time"

	"github.com/centrifugal/protocol"
)

// The paths for receive-only clients without WebSockets. Both the paths and their protocol match Centrifugo's
// unidirectional transports (centrifugal.dev/docs/transports/uni_sse and uni_http_stream).
const (
	PathSSE    = "/connection/uni_sse"
	PathStream = "/connection/uni_http_stream"
)

// connectParam is the query parameter that carries the connect command of a GET request.
const connectParam = "cf_connect"

// Mount registers all paths except Path. A GET request sends its connect command in the cf_connect parameter,
// and a POST request in its body. At PathSSE and PathStream the client is subscribed to the command's subs, in
// addition to the token's subs claim.
func (s *Server) Mount(mux *http.ServeMux) {
	mux.HandleFunc(PathTwoWaySSE, func(w http.ResponseWriter, r *http.Request) { s.serveTwoWay(w, r, true) })
	mux.HandleFunc(PathTwoWayStream, func(w http.ResponseWriter, r *http.Request) { s.serveTwoWay(w, r, false) })
	mux.HandleFunc(PathEmulation, s.serveEmulation)
	mux.HandleFunc(PathSSE, func(w http.ResponseWriter, r *http.Request) { s.serveStream(w, r, true) })
	mux.HandleFunc(PathStream, func(w http.ResponseWriter, r *http.Request) { s.serveStream(w, r, false) })
}

// stream is a long-lived HTTP response that carries server-sent events, JSON lines or protobuf.
type stream struct {
	w    http.ResponseWriter
	rc   *http.ResponseController
	sse  bool
	wire wire

	// For two-way clients: the secret session ID, and the messages that arrive in separate requests.
	session  string
	messages chan []byte
	order    *commandOrder // used only by the reading goroutine

	mu   sync.Mutex
	over bool          // no more writes are allowed
	done chan struct{} // closed when over is set
}

// The parts of a server-sent event without an ID (html.spec.whatwg.org, section 9.2.6).
var (
	dataField = []byte("data: ")
	newline   = []byte("\n")
)

// newStream prepares the response headers.
func newStream(w http.ResponseWriter, speaks wire, sse bool) *stream {
	t := &stream{w: w, rc: http.NewResponseController(w), sse: sse, wire: speaks, done: make(chan struct{})}
	_ = t.rc.SetReadDeadline(time.Time{}) // the server's deadlines are meant for short responses
	_ = t.rc.SetWriteDeadline(time.Time{})
	kind := "application/x-ndjson"
	switch {
	case sse:
		kind = "text/event-stream"
	case speaks == wireProtobuf:
		kind = octets
	}
	w.Header().Set("Content-Type", kind)
	w.Header().Set("Cache-Control", "no-store")
	w.Header().Set("X-Accel-Buffering", "no") // disables nginx's response buffering
	return t
}

func (t *stream) send(frames [][]byte) (func() error, error) {
	return func() error { return t.flush(frames) }, nil
}

// flush writes frames and flushes them to the network.
func (t *stream) flush(frames [][]byte) error {
	t.mu.Lock()
	defer t.mu.Unlock()
	if t.over {
		return http.ErrHandlerTimeout
	}
	err := t.write(frames)
	if err == nil {
		err = t.rc.Flush()
	}
	if err != nil {
		t.stop()
	}
	return err
}

func (t *stream) write(frames [][]byte) error {
	for _, f := range frames {
		parts := [][]byte{f}
		if t.wire == wirePush || t.wire == wireJSON {
			if parts = [][]byte{f[1:], newline}; t.sse {
				parts = [][]byte{dataField, f[1:], newline, newline}
			}
		}
		for _, p := range parts {
			if _, err := t.w.Write(p); err != nil { // #nosec G705 -- the response is JSON or an event stream, never HTML
				return err
			}
		}
	}
	return nil
}

// end sends the close code as a push, because HTTP has no close frame.
func (t *stream) end(code CloseCode) {
	_ = t.flush([][]byte{t.wire.encode(&protocol.Reply{Push: &protocol.Push{
		Disconnect: &protocol.Disconnect{Code: uint32(code), Reason: code.Reason()},
	}})})
	t.silence()
}

// silence stops all further writes, and reports whether the stream was still open.
func (t *stream) silence() bool {
	t.mu.Lock()
	defer t.mu.Unlock()
	was := t.over
	t.stop()
	return !was
}

// stop marks the stream as finished. The caller must hold mu.
func (t *stream) stop() {
	if !t.over {
		t.over = true
		close(t.done)
	}
}

func (t *stream) expire(at time.Time) { _ = t.rc.SetWriteDeadline(at) }

// cut unblocks a stuck writer and prevents further writes.
func (t *stream) cut() {
	select {
	case <-t.done:
		return // the last write may still be in transit
	default:
	}
	t.expire(time.Unix(1, 0))
	t.silence()
}
