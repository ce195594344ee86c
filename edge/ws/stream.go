package ws

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"net/http"
	"slices"
	"strconv"
	"strings"
	"sync"
	"time"

	"github.com/centrifugal/protocol"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/edge/access"
	"github.com/wedsync/wedsync/edge/input"
	"github.com/wedsync/wedsync/edge/problem"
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

	mu   sync.Mutex
	over bool          // no more writes are allowed
	done chan struct{} // closed when over is set
}

var _ transport = (*stream)(nil)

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
			if _, err := t.w.Write(p); err != nil {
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
	t.mu.Lock()
	defer t.mu.Unlock()
	t.stop()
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
	t.mu.Lock()
	defer t.mu.Unlock()
	t.stop()
}

// serveStream streams publications until the client disconnects.
func (s *Server) serveStream(w http.ResponseWriter, r *http.Request, sse bool) {
	if s.preflight(w, r) {
		return
	}
	from := s.addressOf(r)
	who, asked, p := s.listener(w, r)
	if p == nil {
		p = s.reserve(from)
	}
	if p != nil {
		s.reject(w, r, p)
		return
	}
	speaks := wirePush
	if _, only := single(who, asked); only && sse {
		speaks = wireSSE
	}
	t := newStream(w, speaks, sse)
	c := s.register(t, t.wire, from)
	defer func() {
		t.cut()
		c.closed(r.Context().Err())
	}()
	ctx, cancel := context.WithTimeout(s.hub.ctx, s.cfg.CommandTimeout)
	refused := c.accept(ctx, who, 0, asked)
	cancel()
	s.metrics.command("connect", refused.GetCode())
	if refused != nil {
		if t.silence() {
			problem.Write(w, r, problem.New(problem.LogUnavailable, "%s", refused.Message).After(tryAgain))
		}
		return
	}
	select {
	case <-r.Context().Done():
	case <-t.done:
	}
}

// listener authenticates a receive-only client and returns the subscriptions that it requests.
func (s *Server) listener(w http.ResponseWriter, r *http.Request) (*identity, map[string]*protocol.SubscribeRequest, *problem.Problem) {
	if !s.originAllowed(r) {
		return nil, nil, s.originProblem(r)
	}
	req, p := connectRequest(w, r, s.cfg.MaxMessageBytes)
	if p != nil {
		return nil, nil, p
	}
	who, err := s.authority.identify(r.Context(), req.Token)
	access.StrangerOf(r).Known()
	switch {
	case errors.Is(err, errTokenExpired):
		return nil, nil, problem.New(problem.TokenExpired, "get a new token and reconnect")
	case errors.Is(err, errKeysUnavailable):
		return nil, nil, problem.New(problem.TokenUnverified, "the verification keys are temporarily unavailable; retry with the same token").After(tryAgain)
	case err != nil:
		return nil, nil, problem.New(problem.TokenInvalid, "%s", err.Error())
	}
	for name := range req.Subs {
		if _, err := event.ParsePattern(name); err != nil {
			return nil, nil, problem.New(problem.ChannelInvalid, "%s", err.Error())
		}
		if !who.granted(name) {
			return nil, nil, problem.New(problem.ChannelNotGranted, "the token's channels claim does not cover %s", name)
		}
	}
	if n := len(req.Subs) + len(who.subs); n > s.cfg.MaxSubscriptions {
		return nil, nil, problem.New(problem.FieldInvalid, "subs has %d channels; a connection may have %d", n, s.cfg.MaxSubscriptions)
	}
	name, only := single(who, req.Subs)
	if at := r.Header.Get("Last-Event-ID"); only && at != "" {
		if offset, epoch, ok := strings.Cut(at, ":"); ok {
			n, err := strconv.ParseUint(offset, 10, 64)
			if err != nil {
				return nil, nil, problem.New(problem.FieldInvalid, "Last-Event-ID %.80q is not an event ID from this server", at)
			}
			req.Subs = map[string]*protocol.SubscribeRequest{name: {Recover: true, Offset: n, Epoch: epoch}}
		}
	}
	return who, req.Subs, nil
}

// single returns the channel if the client subscribes to exactly one. Only then can an SSE event ID describe the
// client's whole position.
func single(who *identity, asked map[string]*protocol.SubscribeRequest) (string, bool) {
	names := make([]string, 0, 2)
	for name := range who.subs {
		names = append(names, name)
	}
	for name := range asked {
		if !slices.Contains(names, name) {
			names = append(names, name)
		}
	}
	if len(names) != 1 || event.CheckChannel(names[0]) != nil {
		return "", false
	}
	return names[0], true
}

// connectRequest reads the connect command of a request.
func connectRequest(w http.ResponseWriter, r *http.Request, most int) (*protocol.ConnectRequest, *problem.Problem) {
	data := []byte(cmp.Or(r.URL.Query().Get(connectParam), "{}"))
	switch r.Method {
	case http.MethodGet:
	case http.MethodPost:
		var err error
		if data, err = problem.ReadBody(w, r, int64(most)); err != nil {
			return nil, problem.Of(err)
		}
	default:
		p := problem.New(problem.MethodNotAllowed, "a stream is opened with GET or POST")
		p.Allow = "GET, POST, OPTIONS"
		return nil, p
	}
	req := new(protocol.ConnectRequest)
	if !json.Valid(data) {
		return nil, problem.New(problem.JSONMalformed, "the connect command is not valid JSON; a GET request sends it in the %s parameter", connectParam)
	}
	if err := json.Unmarshal(data, req); err != nil {
		return nil, problem.New(problem.FieldInvalid, "invalid connect command: %s", input.Reason(err))
	}
	for name, sub := range req.Subs {
		if sub == nil {
			req.Subs[name] = &protocol.SubscribeRequest{}
		}
	}
	return req, nil
}

// preflight sets the CORS headers (fetch.spec.whatwg.org, section 3.3). If the request is a preflight request,
// it responds and returns true.
func (s *Server) preflight(w http.ResponseWriter, r *http.Request) bool {
	origin := r.Header.Get("Origin")
	if origin != "" {
		w.Header().Add("Vary", "Origin")
		if s.originAllowed(r) {
			w.Header().Set("Access-Control-Allow-Origin", origin)
		}
	}
	if r.Method != http.MethodOptions {
		return false
	}
	w.Header().Set("Access-Control-Allow-Methods", "GET, POST")
	w.Header().Set("Access-Control-Allow-Headers", "Content-Type, Last-Event-ID")
	w.WriteHeader(http.StatusNoContent)
	return true
}
