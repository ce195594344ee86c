package ws

import (
	"context"
	"encoding/json"
	"net/http"
	"strings"
	"time"

	"github.com/centrifugal/protocol"
)

// askTimeout limits an authorization request to the application. It is shorter than the SDKs' reply timeout.
const askTimeout = 3 * time.Second

// forwardedHeaders are the client's request headers that the application may need to identify the user.
var forwardedHeaders = []string{"Authorization", "Cookie", "Origin", "User-Agent"}

// handshake returns the headers to forward to the application, or nil if Config.AskConnect is not set.
func (s *Server) handshake(r *http.Request) http.Header {
	if s.cfg.AskConnect == "" {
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

// authRequest is the body of an authorization request. Channel is set only for a subscription.
type authRequest struct {
	Client   string          `json:"client"`
	User     string          `json:"user,omitempty"`
	Protocol string          `json:"protocol"`
	Channel  string          `json:"channel,omitempty"`
	Data     json.RawMessage `json:"data,omitempty"` // from the client's command
}

// ask sends an authorization request to the application and decodes the result into claims. On failure it
// returns the error for the client. If the application does not respond, that error is temporary and the SDK
// retries.
func (c *client) ask(ctx context.Context, address string, header http.Header, q authRequest, data []byte, claims any) *protocol.Error {
	if q.Client, q.Protocol = c.id, c.wire.String(); json.Valid(data) {
		q.Data = data
	}
	ctx, cancel := context.WithTimeout(ctx, askTimeout)
	defer cancel()
	refused, err := c.server.callApplication(ctx, address, header, q, claims)
	if err == nil {
		return refused
	}
	c.log().Warn().Err(err).Str("address", address).Msg("authorization request to the application failed")
	return replyError(ErrInternal, "the request to the application failed")
}

// authorizeConnect asks the application to identify a client that connects without a token.
func (c *client) authorizeConnect(ctx context.Context, header http.Header, req *protocol.ConnectRequest) (*identity, *protocol.Error) {
	var said claims
	if refused := c.ask(ctx, c.server.cfg.AskConnect, header, authRequest{}, req.Data, &said); refused != nil {
		return nil, refused
	}
	who, err := c.server.authority.identityFrom(said)
	if err != nil {
		c.log().Warn().Err(err).Msg("the application returned invalid claims for a connecting client")
		return nil, replyError(ErrInternal, "the application returned an invalid response")
	}
	who.asked = true
	return who, nil
}

// authorizeSubscribe asks the application whether to allow a subscription that the client's tokens do not cover.
func (c *client) authorizeSubscribe(ctx context.Context, s *subscription, req *protocol.SubscribeRequest) *protocol.Error {
	var said subscriptionClaims
	q := authRequest{User: c.identity.user, Channel: strings.Clone(req.Channel)}
	if refused := c.ask(ctx, c.server.cfg.AskSubscribe, nil, q, req.Data, &said); refused != nil {
		return refused
	}
	if err := checkInfo(said.Info); err != nil {
		return replyError(ErrInternal, err.Error())
	}
	s.lease = &lease{expires: c.server.authority.expiry(said.RegisteredClaims), asked: true}
	s.info = c.infoWith(said.Info)
	return nil
}
