package ws

import (
	"context"
	"encoding/json"
	"errors"
	"net/http"
	"time"
	"uuid"

	"github.com/centrifugal/protocol"

	"github.com/wedsync/wedsync/cluster/peers"
	"github.com/wedsync/wedsync/edge/access"
	"github.com/wedsync/wedsync/edge/input"
	"github.com/wedsync/wedsync/edge/problem"
)

// The SDKs fall back to these paths when a network blocks WebSockets
// (centrifugal.dev/docs/transports/http_stream and sse). The server sends on a streaming response, and the
// client sends each message as a request to PathEmulation.
const (
	PathTwoWayStream = "/connection/http_stream"
	PathTwoWaySSE    = "/connection/sse"
	PathEmulation    = "/emulation"
)

// kindEmulation is the kind of request that forwards a client's message to the node that has its stream.
const kindEmulation = "ws.emulation"

// errSessionEnded means that a message's client has no stream on the node that it names.
var errSessionEnded = errors.New("the session has ended")

// sessionEnded is the response to a forwarded message that failed with errSessionEnded. It is not sent as an error,
// because errors lose their identity between nodes.
const sessionEnded = "ended"

// queuedMessages is how many of a client's messages can be queued while an earlier one runs.
const queuedMessages = 8

// octets is the media type of protobuf messages.
const octets = "application/octet-stream"

// serveTwoWay streams the response and runs the client's commands until the client disconnects.
func (s *Server) serveTwoWay(w http.ResponseWriter, r *http.Request, sse bool) {
	if s.preflight(w, r) {
		return
	}
	from := s.addressOf(r)
	data, speaks, p := s.firstMessage(w, r, sse)
	if p == nil {
		p = s.reserve(from)
	}
	if p != nil {
		s.reject(w, r, p)
		return
	}
	t := newStream(w, speaks, sse)
	t.session, t.messages = uuid.New().String(), make(chan []byte, queuedMessages)
	t.order = &commandOrder{limit: queuedMessages * s.cfg.MaxMessageBytes}
	c := s.register(t, speaks, from)
	c.handshake, c.local = s.handshake(r), isLocal(from, r)
	s.sessions.Store(t.session, t)
	defer func() {
		s.sessions.Delete(t.session)
		t.cut()
		c.closed(r.Context().Err())
	}()
	t.order.add(speaks, data)
	var timeout <-chan time.Time // nil unless a message is missing
	for {
		expected := t.order.expected
		for data, ok := t.order.next(); ok; data, ok = t.order.next() {
			c.handle(data)
			access.StrangerOf(r).Known()
		}
		if !t.order.waiting() {
			timeout = nil
		} else if timeout == nil || t.order.expected != expected {
			timeout = time.After(reorderTimeout)
		}
		select {
		case data := <-t.messages:
			t.order.add(speaks, data)
		case <-timeout:
			timeout = nil
			t.order.overdue = len(t.messages) == 0
		case <-r.Context().Done():
			return
		case <-t.done:
			return
		}
	}
}

// firstMessage returns the message that contains the connect command.
func (s *Server) firstMessage(w http.ResponseWriter, r *http.Request, sse bool) ([]byte, wire, *problem.Problem) {
	method := http.MethodPost
	if sse {
		method = http.MethodGet
	}
	if p := s.expect(r, method); p != nil {
		return nil, 0, p
	}
	if sse {
		return []byte(r.URL.Query().Get(connectParam)), wireJSON, nil
	}
	data, err := problem.ReadBody(w, r, int64(s.cfg.MaxMessageBytes))
	if err != nil {
		return nil, 0, problem.Of(err)
	}
	if r.Header.Get("Content-Type") == octets {
		return data, wireProtobuf, nil
	}
	return data, wireJSON, nil
}

// expect returns a problem if the request has the wrong method or its origin is not allowed.
func (s *Server) expect(r *http.Request, method string) *problem.Problem {
	if r.Method != method {
		p := problem.New(problem.MethodNotAllowed, "this endpoint requires %s", method)
		p.Allow = method + ", " + http.MethodOptions
		return p
	}
	if !s.originAllowed(r) {
		return s.originProblem(r)
	}
	return nil
}

// serveEmulation accepts a message from a client, whose stream may be on any node.
func (s *Server) serveEmulation(w http.ResponseWriter, r *http.Request) {
	if s.preflight(w, r) {
		return
	}
	p := s.expect(r, http.MethodPost)
	var m *protocol.EmulationRequest
	if p == nil {
		m, p = s.message(w, r)
	}
	if p == nil {
		p = s.pass(r.Context(), m)
	}
	if p != nil {
		problem.Write(w, r, p)
		return
	}
	w.WriteHeader(http.StatusNoContent)
}

// message decodes an emulation request.
func (s *Server) message(w http.ResponseWriter, r *http.Request) (*protocol.EmulationRequest, *problem.Problem) {
	most := s.cfg.MaxMessageBytes
	body, err := problem.ReadBody(w, r, int64(2*most+1<<10)) // quotes in JSON are escaped
	if err != nil {
		return nil, problem.Of(err)
	}
	m := new(protocol.EmulationRequest)
	if r.Header.Get("Content-Type") == octets {
		err = m.UnmarshalCF(body)
	} else {
		var text struct{ Node, Session, Data string }
		err = json.Unmarshal(body, &text)
		m.Node, m.Session, m.Data = text.Node, text.Session, []byte(text.Data)
	}
	switch {
	case err != nil:
		return nil, problem.New(problem.FieldInvalid, "the body must have the fields node, session and data: %s", input.Reason(err))
	case len(m.Data) > most:
		return nil, problem.New(problem.BodyTooLarge, "the message has %d bytes, at most %d are allowed", len(m.Data), most)
	}
	return m, nil
}

// pass delivers a message to the node that has the client's stream.
func (s *Server) pass(ctx context.Context, m *protocol.EmulationRequest) *problem.Problem {
	ctx, cancel := context.WithTimeout(ctx, s.cfg.NodeTimeout)
	defer cancel()
	var err error
	switch {
	case m.Node == s.cfg.Node:
		err = s.take(ctx, m)
	case s.cfg.Nodes == nil:
		err = peers.ErrUnreachable
	default:
		var body []byte
		if body, err = m.MarshalCF(); err == nil {
			body, err = s.cfg.Nodes.Ask(ctx, m.Node, kindEmulation, body)
		}
		if err == nil && string(body) == sessionEnded {
			err = errSessionEnded
		}
	}
	switch {
	case err == nil:
		return nil
	case errors.Is(err, errSessionEnded): // this status makes the SDK reconnect
		return problem.New(problem.NotFound, "the session has ended; reconnect")
	case errors.Is(err, peers.ErrUnreachable):
		return problem.New(problem.NotFound, "node %.80q is unreachable; reconnect", m.Node)
	case errors.Is(err, peers.ErrTooLarge):
		return problem.New(problem.BodyTooLarge, "the message is too large to forward to node %.80q", m.Node)
	}
	return problem.New(problem.LogUnavailable, "the client's earlier commands have not finished; reconnect").After(tryAgain)
}

// take queues a message for its client. It returns errSessionEnded if the stream is closed, which a proxy may hide
// from the client.
func (s *Server) take(ctx context.Context, m *protocol.EmulationRequest) error {
	found, _ := s.sessions.Load(m.Session)
	t, ok := found.(*stream)
	if !ok {
		return errSessionEnded
	}
	select {
	case t.messages <- m.Data:
		return nil
	case <-t.done:
		return errSessionEnded
	case <-ctx.Done():
		return ctx.Err()
	}
}

// serveForwarded accepts a message that another node forwarded.
func (s *Server) serveForwarded(ctx context.Context, _ string, body []byte) ([]byte, error) {
	m := new(protocol.EmulationRequest)
	if err := m.UnmarshalCF(body); err != nil {
		return nil, err
	}
	err := s.take(ctx, m)
	if errors.Is(err, errSessionEnded) {
		return []byte(sessionEnded), nil
	}
	return nil, err
}
