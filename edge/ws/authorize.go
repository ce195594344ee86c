package ws

import (
	"context"
	"encoding/json"
	"net/http"
	"slices"
	"strings"
	"time"

	"github.com/centrifugal/protocol"
	"golang.org/x/net/http/httpguts"
)

// askTimeout limits the time for the application to authorize a client or a subscription; if exceeded: ErrInternal. The SDKs wait longer.
const askTimeout = 3 * time.Second

// forwardedHeaders are the client's request headers that the application may need to identify the user.
var forwardedHeaders = []string{"Authorization", "Cookie", "Origin", "User-Agent"}

// credentialHeaders are the headers that a client may supply in its connect command instead, because browsers cannot
// set headers on a WebSocket or an EventSource. The application may trust any other header to come from the browser
// or a proxy.
var credentialHeaders = []string{"Authorization", "Cookie"}

// handshake returns the headers to forward to the application, or nil if the application does not identify clients.
func (s *Server) handshake(r *http.Request) http.Header {
	if s.cfg.AskConnect == "" || s.cfg.Insecure {
		return nil
	}
	h := http.Header{}
	for _, name := range forwardedHeaders {
		if v := r.Header.Values(name); len(v) > 0 {
			h[name] = v
		}
	}
	return h
}

// addCredentials adds the credentials from a connect command's headers, unless the request had the same header.
func addCredentials(header http.Header, supplied map[string]string) *protocol.Error {
	for name, value := range supplied {
		name = http.CanonicalHeaderKey(name)
		if !slices.Contains(credentialHeaders, name) || header.Get(name) != "" {
			continue
		}
		if !httpguts.ValidHeaderFieldValue(value) {
			return replyError(ErrBadRequest, "the "+name+" header of the connect command contains a control character; remove it")
		}
		header.Set(name, value)
	}
	return nil
}

// authRequest is the body of an authorization request. Channel is set only for a subscription, and Headers only for a
// connection.
type authRequest struct {
	Client   string            `json:"client"`
	User     string            `json:"user,omitempty"`
	Protocol string            `json:"protocol"`
	Channel  string            `json:"channel,omitempty"`
	Data     json.RawMessage   `json:"data,omitempty"`    // from the client's command
	Headers  map[string]string `json:"headers,omitempty"` // from the client's command
}

func (c *client) authRequest() authRequest {
	return authRequest{Client: c.id, Protocol: c.wire.String()}
}

// ask sends an authorization request to the application and decodes the result into claims. On failure it
// returns the error for the client. If the application does not respond, that error is temporary and the SDK
// retries.
func (s *Server) ask(ctx context.Context, address string, header http.Header, q authRequest, data []byte, claims any) *protocol.Error {
	if json.Valid(data) {
		q.Data = data
	}
	ctx, cancel := context.WithTimeout(ctx, askTimeout)
	defer cancel()
	refused, err := s.callApplication(ctx, address, header, q, claims)
	if err == nil {
		return refused
	}
	s.log.Warn().Err(err).Str("client", q.Client).Str("address", address).Msg("authorization request to the application failed")
	return replyError(ErrInternal, "the request to the application failed")
}

// authorizeConnect asks the application to identify a client that connects without a token.
func (s *Server) authorizeConnect(ctx context.Context, q authRequest, header http.Header, req *protocol.ConnectRequest) (*identity, *protocol.Error) {
	if refused := addCredentials(header, req.Headers); refused != nil {
		return nil, refused
	}
	q.Headers = req.Headers
	var said claims
	if refused := s.ask(ctx, s.cfg.AskConnect, header, q, req.Data, &said); refused != nil {
		return nil, refused
	}
	who, err := s.authority.identityFrom(said)
	if err != nil {
		s.log.Warn().Err(err).Str("client", q.Client).Msg("the application returned invalid claims for a connecting client")
		return nil, replyError(ErrInternal, "the application returned an invalid response")
	}
	who.asked = true
	return who, nil
}

// authorizeSubscribe asks the application whether to allow a subscription that the client's tokens do not cover.
func (c *client) authorizeSubscribe(ctx context.Context, s *subscription, req *protocol.SubscribeRequest) *protocol.Error {
	var said subscriptionClaims
	q := c.authRequest()
	q.User, q.Channel = c.identity.user, strings.Clone(req.Channel)
	if refused := c.server.ask(ctx, c.server.cfg.AskSubscribe, nil, q, req.Data, &said); refused != nil {
		return refused
	}
	if err := checkInfo(said.Info); err != nil {
		return replyError(ErrInternal, err.Error())
	}
	s.lease = &lease{expires: c.server.authority.expiry(said.RegisteredClaims), asked: true}
	s.info = c.infoWith(said.Info)
	return nil
}
