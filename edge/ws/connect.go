package ws

import (
	"context"
	"errors"
	"net/http"
	"net/netip"
	"time"

	"github.com/centrifugal/protocol"

	"github.com/wedsync/wedsync/actors/event"
)

// connect authenticates the client and replies to command id. If the token has expired, further commands are
// ignored: the SDK closes the connection and reconnects with a new token.
func (c *client) connect(ctx context.Context, id uint32, req *protocol.ConnectRequest) *protocol.Error {
	header := c.handshake
	c.handshake = nil
	if req.Token == "" && header != nil {
		who, refused := c.server.authorizeConnect(ctx, c.authRequest(), header, req)
		if refused != nil {
			return refused
		}
		return c.accept(ctx, who, id, req.Subs)
	}
	who, err := c.server.authority.identify(ctx, req.Token)
	switch {
	case errors.Is(err, errTokenExpired):
		return replyError(ErrTokenExpired, "token expired")
	case errors.Is(err, errKeysUnavailable):
		return c.keysUnavailable(err)
	case err != nil:
		return c.invalidToken(err)
	}
	return c.accept(ctx, who, id, req.Subs)
}

// accept opens the client's server-side subscriptions and replies to command id.
func (c *client) accept(ctx context.Context, who *identity, id uint32, asked map[string]*protocol.SubscribeRequest) *protocol.Error {
	c.releaseBudget()
	c.identity = who
	c.user.Store(&who.user)
	c.info = &protocol.ClientInfo{User: who.user, Client: c.id, ConnInfo: who.info}
	opened, refused := c.serverSide(ctx, asked)
	if refused != nil {
		return refused
	}
	c.server.trackUser(c)
	c.heart.connected()
	c.scheduleExpiry(who)
	res := &protocol.ConnectResult{
		Client:  c.id,
		Version: c.server.cfg.Version,
		Ping:    uint32(c.server.cfg.PingInterval / time.Second),
		Pong:    c.wire.twoWay(),
	}
	if !who.asked { // without a token there is nothing to refresh: the SDK reconnects on expiry instead
		res.Expires, res.Ttl = c.ttl(who.expires)
	}
	if t, ok := c.out.to.(*stream); ok && t.session != "" {
		res.Session, res.Node = t.session, c.server.cfg.Node
	}
	if len(opened) > 0 {
		res.Subs = make(map[string]*protocol.SubscribeResult, len(opened))
	}
	for _, o := range opened {
		res.Subs[o.sub.name] = o.result
	}
	c.reply(&protocol.Reply{Id: id, Connect: res})
	for _, o := range opened {
		if !c.beginServerSide(o) {
			break
		}
	}
	return nil
}

// infoWith returns the client's presence info with channel-specific info added.
func (c *client) infoWith(info []byte) *protocol.ClientInfo {
	if len(info) == 0 {
		return c.info
	}
	return &protocol.ClientInfo{User: c.info.User, Client: c.info.Client, ConnInfo: c.info.ConnInfo, ChanInfo: info}
}

// invalidToken closes the connection. The returned error is only counted in metrics, not sent.
func (c *client) invalidToken(err error) *protocol.Error {
	c.server.refusals.Warn().Err(err).Stringer("from", c.from).Msg("websocket client rejected: invalid token")
	if c.local {
		c.reply(&protocol.Reply{Push: &protocol.Push{Disconnect: &protocol.Disconnect{
			Code: uint32(CloseInvalidToken), Reason: CloseInvalidToken.Reason() + ": " + err.Error(),
		}}})
	}
	c.out.close(CloseInvalidToken)
	return &protocol.Error{Code: uint32(CloseInvalidToken)}
}

// isLocal reports whether a request comes from this machine and not through a local proxy.
func isLocal(from netip.Addr, r *http.Request) bool {
	return from.IsLoopback() && r.Header.Get("X-Forwarded-For") == ""
}

// keysUnavailable returns a temporary error, so that the client retries with the same token.
func (c *client) keysUnavailable(err error) *protocol.Error {
	c.log().Warn().Err(err).Msg("a client's token could not be verified")
	return replyError(ErrInternal, "the token cannot be verified now; try again")
}

// ttl returns whether the client must refresh its token, and in how many seconds. It returns at least one
// second, because SDKs treat zero as an error.
func (c *client) ttl(expires time.Time) (does bool, seconds uint32) {
	if expires.IsZero() {
		return false, 0
	}
	left := expires.Sub(c.server.cfg.Now()) / time.Second
	return true, uint32(min(max(left, 1), 1<<31))
}

// refresh accepts a new token for the same user. It cancels the subscriptions that the new token does not allow,
// stops joins and leaves on channels that its presence claim does not cover, and applies changes to its subs claim.
func (c *client) refresh(ctx context.Context, req *protocol.RefreshRequest) (*protocol.RefreshResult, *protocol.Error) {
	who, err := c.server.authority.identify(ctx, req.Token)
	switch {
	case errors.Is(err, errTokenExpired): // an error reply would stop the SDK; closing makes it reconnect with a new token
		c.out.close(CloseExpired)
		return nil, &protocol.Error{Code: uint32(CloseExpired)} // only counted in metrics, not sent
	case errors.Is(err, errKeysUnavailable):
		return nil, c.keysUnavailable(err)
	case err == nil && who.user != c.identity.user:
		err = errors.New("the new token belongs to another user")
		fallthrough
	case err != nil:
		return nil, c.invalidToken(err)
	}
	old := c.identity
	c.identity = who
	c.scheduleExpiry(who)
	for _, s := range c.subscriptions() {
		if !stillAllows(old, who, s) {
			c.lose(s, UnsubscribeRevoked, "the token no longer allows it")
		} else if s.state != nil {
			s.state.setViewer(s, who.viewer)
		} else if p, err := event.ParsePattern(s.name); err == nil && !who.mayWatch(p) {
			c.server.hub.arrivals.unwatch(s)
		}
	}
	c.addServerSide(ctx, old)
	res := &protocol.RefreshResult{Client: c.id, Version: c.server.cfg.Version}
	res.Expires, res.Ttl = c.ttl(who.expires)
	return res, nil
}

// stillAllows reports whether a subscription may continue when the connection token changes from old to who. A
// subscription with its own token always may. One that the subs claim opened ends when it leaves that claim.
func stillAllows(old, who *identity, s *subscription) bool {
	if s.serverSide && old.names(s.name) {
		return who.names(s.name)
	}
	return s.lease != nil || who.granted(s.name)
}
