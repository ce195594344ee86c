package ws

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"maps"
	"net/http"
	"net/netip"
	"slices"
	"strconv"
	"strings"
	"uuid"

	"github.com/centrifugal/protocol"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/edge/access"
	"github.com/wedsync/wedsync/edge/input"
	"github.com/wedsync/wedsync/edge/internal/bound"
	"github.com/wedsync/wedsync/edge/problem"
)

// listener is a receive-only client that has been authenticated.
type listener struct {
	id    string
	who   *identity
	asked map[string]*protocol.SubscribeRequest
}

// serveStream streams publications until the client disconnects.
func (s *Server) serveStream(w http.ResponseWriter, r *http.Request, sse bool) {
	if s.preflight(w, r) {
		return
	}
	from := s.addressOf(r)
	l, p := s.admitListener(w, r, from)
	if p != nil {
		s.reject(w, r, p)
		return
	}
	speaks := wirePush
	if _, only := single(l.who, l.asked); only && sse {
		speaks = wireSSE
	}
	t := newStream(w, speaks, sse)
	c := s.register(t, t.wire, from)
	c.id = l.id // the application may already know it
	defer func() {
		t.cut()
		c.closed(r.Context().Err())
	}()
	ctx, cancel := context.WithTimeout(s.hub.ctx, s.cfg.CommandTimeout)
	refused := c.accept(ctx, l.who, 0, l.asked)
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

// admitListener authenticates a receive-only client and reserves its connection slot.
func (s *Server) admitListener(w http.ResponseWriter, r *http.Request, from netip.Addr) (listener, *problem.Problem) {
	if !s.originAllowed(r) {
		return listener{}, s.originProblem(r)
	}
	req, p := connectRequest(w, r, s.cfg.MaxMessageBytes)
	if p == nil {
		p = s.reserve(from) // comes first, to limit the requests to the application
	}
	if p != nil {
		return listener{}, p
	}
	l := listener{id: uuid.New().String()}
	l.who, p = s.identifyListener(r, l.id, req)
	access.StrangerOf(r).Known()
	if p == nil {
		l.asked, p = s.listenerSubs(r, l.who, req.Subs)
	}
	if p != nil {
		s.release(from)
	}
	return l, p
}

// identifyListener verifies the token of a receive-only client, or asks the application if there is none.
func (s *Server) identifyListener(r *http.Request, id string, req *protocol.ConnectRequest) (*identity, *problem.Problem) {
	if header := s.handshake(r); header != nil && req.Token == "" && !s.onlyVisits(req.Subs) {
		who, refused := s.authorizeConnect(r.Context(), authRequest{Client: id, Protocol: wirePush.String()}, header, req)
		switch {
		case refused == nil:
			return who, nil
		case refused.Temporary:
			return nil, problem.New(problem.TokenUnverified, "%s; try again", bound.Message(refused.Message)).After(tryAgain)
		}
		return nil, problem.New(problem.TokenInvalid, "signing in without a token failed with error %d: %s", refused.Code, bound.Message(refused.Message))
	}
	who, err := s.authority.identify(r.Context(), req.Token)
	switch {
	case errors.Is(err, errTokenExpired):
		return nil, problem.New(problem.TokenExpired, "get a new token and reconnect")
	case errors.Is(err, errKeysUnavailable):
		return nil, problem.New(problem.TokenUnverified, "the verification keys are temporarily unavailable; retry with the same token").After(tryAgain)
	case err != nil:
		return nil, problem.New(problem.TokenInvalid, "%s", err.Error())
	}
	return who, nil
}

// onlyVisits reports whether a receive-only client requests only channels that are open to visitors. Such a client
// need not sign in.
func (s *Server) onlyVisits(asked map[string]*protocol.SubscribeRequest) bool {
	visitor := identity{subscribe: s.authority.visitors}
	for name := range asked {
		if !visitor.granted(name) {
			return false
		}
	}
	return len(asked) > 0
}

// listenerSubs checks the subscriptions that a receive-only client requests, and applies its Last-Event-ID to them.
func (s *Server) listenerSubs(r *http.Request, who *identity, asked map[string]*protocol.SubscribeRequest) (map[string]*protocol.SubscribeRequest, *problem.Problem) {
	for name := range asked {
		pattern, err := event.ParsePattern(name)
		if err != nil {
			return nil, problem.New(problem.ChannelInvalid, "%s", err.Error())
		}
		if !who.granted(name) {
			return nil, problem.New(problem.ChannelNotGranted, "%s", who.denial("channels", who.subscribe, pattern))
		}
	}
	for _, name := range slices.AppendSeq(slices.Collect(maps.Keys(who.subs)), maps.Keys(asked)) {
		if p := s.checkList(name, who); p != nil {
			return nil, p
		}
	}
	if n := len(asked) + len(who.subs); n > s.cfg.MaxSubscriptions {
		return nil, problem.New(problem.FieldInvalid, "subs has %d channels; a connection may have %d", n, s.cfg.MaxSubscriptions)
	}
	name, only := single(who, asked)
	at := r.Header.Get("Last-Event-ID")
	offset, epoch, ok := strings.Cut(at, ":")
	if !only || !ok {
		return asked, nil
	}
	n, err := strconv.ParseUint(offset, 10, 64)
	if err != nil {
		return nil, problem.New(problem.FieldInvalid, "Last-Event-ID %.80q is not an event ID from this server", at)
	}
	return map[string]*protocol.SubscribeRequest{name: {Recover: true, Offset: n, Epoch: epoch}}, nil
}

// checkList returns a problem if a channel is for a list of weddings that a receive-only client cannot have.
func (s *Server) checkList(name string, who *identity) *problem.Problem {
	if !s.hub.isList(name) {
		return nil
	}
	switch _, refused := listQuery(name, who.viewer); {
	case refused == nil:
		return nil
	case refused.Code == ErrPermissionDenied:
		return problem.New(problem.ChannelNotGranted, "%s", refused.Message)
	default:
		return problem.New(problem.ChannelInvalid, "%s", refused.Message)
	}
}

// single returns the channel if the client subscribes to exactly one. Only then can an SSE event ID describe the
// client's whole position.
func single(who *identity, asked map[string]*protocol.SubscribeRequest) (string, bool) {
	names := slices.AppendSeq(slices.Collect(maps.Keys(who.subs)), maps.Keys(asked))
	if names = slices.Compact(names); len(names) != 1 || event.CheckChannel(names[0]) != nil {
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
