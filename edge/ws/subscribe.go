package ws

import (
	"context"
	"errors"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/centrifugal/protocol"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/cluster/clock"
)

// pendingSubscription is a subscription that has been opened but is not live yet.
type pendingSubscription struct {
	sub    *subscription
	at     uint64 // the starting position
	behind bool   // the entries after at must first be read in pages
	result *protocol.SubscribeResult
	latest []*protocol.Publication // pushed after the result of a server-side subscription
}

// subscribe starts a subscription and replies to command id.
func (c *client) subscribe(ctx context.Context, id uint32, req *protocol.SubscribeRequest) *protocol.Error {
	pattern, err := event.ParsePattern(req.Channel)
	if err != nil {
		return replyError(ErrUnknownChannel, err.Error())
	}
	refused := c.checkReadable(pattern)
	s := &subscription{client: c, name: strings.Clone(req.Channel), info: c.info}
	if req.Token != "" && !c.identity.all { // insecure mode ignores tokens
		refused = c.lease(ctx, s, req.Token)
	} else if refused != nil && c.server.cfg.AskSubscribe != "" && !event.IsPlannerChannel(req.Channel) { // only a token can grant these
		refused = c.authorizeSubscribe(ctx, s, req)
	}
	switch {
	case refused != nil:
		return refused
	case req.Type != 0:
		return replyError(ErrNotAvailable, "only stream subscriptions are supported")
	case req.Tf != nil:
		return replyError(ErrNotAvailable, "tag filters are not supported: events have no tags")
	}
	s.watches = req.JoinLeave && pattern.IsChannel() && c.identity.mayWatch(pattern)
	s.deltas = req.Delta == deltaFossil && pattern.IsChannel()
	o, refused := c.admit(ctx, s, req)
	if refused != nil {
		return refused
	}
	if o.result.Delta = s.deltas; s.deltas {
		o.result.Publications = c.wire.parts(o.result.Publications)
	}
	if s.lease != nil && !s.lease.asked {
		o.result.Expires, o.result.Ttl = c.ttl(s.lease.expires)
	}
	if !c.server.hub.begin(o, c.wire.encode(&protocol.Reply{Id: id, Subscribe: o.result})) {
		c.delist(s)
		return replyError(ErrInternal, "too many events arrived while the history was read; subscribe again")
	}
	c.extend(s)
	return nil
}

// admit opens a subscription that is already authorized.
func (c *client) admit(ctx context.Context, s *subscription, req *protocol.SubscribeRequest) (pendingSubscription, *protocol.Error) {
	if refused := c.enlist(s); refused != nil {
		return pendingSubscription{}, refused
	}
	o, refused := c.server.hub.open(ctx, s, req)
	if refused != nil {
		c.delist(s)
	}
	return o, refused
}

// lease verifies a subscription token and applies its expiry and info to s.
func (c *client) lease(ctx context.Context, s *subscription, token string) *protocol.Error {
	granted, err := c.server.authority.admit(ctx, token, c.identity.user, s.name)
	switch {
	case errors.Is(err, errTokenExpired):
		return replyError(ErrTokenExpired, "token expired")
	case errors.Is(err, errKeysUnavailable):
		return c.keysUnavailable(err)
	case err != nil:
		return replyError(ErrPermissionDenied, "invalid subscription token: "+err.Error())
	}
	s.lease = &lease{expires: c.server.authority.expiry(granted.RegisteredClaims)}
	s.info = c.infoWith(granted.Info)
	return nil
}

// lease is the expiry of a subscription that was authorized separately from the connection.
type lease struct {
	expires time.Time   // zero: lasts as long as the connection
	asked   bool        // granted by the application, which is asked again on resubscribe
	timer   clock.Timer // guarded by client.mu; nil: none
}

// extend arranges to cancel the subscription when its lease has expired.
func (c *client) extend(s *subscription) {
	if s.lease == nil {
		return
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	s.lease.stop()
	if s.lease.expires.IsZero() || c.subs[s.name] != s {
		return
	}
	s.lease.timer = c.server.onExpiry(s.lease.expires, !s.lease.asked, func() { c.lose(s, UnsubscribeExpired, "subscription expired") })
}

// stop stops the expiry timer. The caller must hold client.mu.
func (l *lease) stop() {
	if l != nil && l.timer != nil {
		l.timer.Stop()
		l.timer = nil
	}
}

// subRefresh accepts a new token for a subscription.
func (c *client) subRefresh(ctx context.Context, req *protocol.SubRefreshRequest) (*protocol.SubRefreshResult, *protocol.Error) {
	s := c.subscriptionTo(req.Channel)
	noToken := s == nil || s.lease == nil || s.lease.asked
	if noToken || req.Type != 0 {
		return nil, replyError(ErrBadRequest, "there is no subscription with a token to refresh")
	}
	renewed := subscription{name: s.name}
	switch refused := c.lease(ctx, &renewed, req.Token); {
	case refused.GetCode() == ErrTokenExpired: // the SDK resubscribes with a new token only if the unsubscribe precedes the error
		c.lose(s, UnsubscribeExpired, "subscription expired")
		return nil, replyError(ErrExpired, "the new token has also expired")
	case refused != nil:
		return nil, refused
	}
	s.lease.expires = renewed.lease.expires
	c.extend(s)
	res := &protocol.SubRefreshResult{}
	res.Expires, res.Ttl = c.ttl(s.lease.expires)
	return res, nil
}

func (c *client) subscriptions() []*subscription {
	c.mu.Lock()
	defer c.mu.Unlock()
	return slices.Collect(maps.Values(c.subs))
}

// subscriptionTo returns nil if the client is not subscribed.
func (c *client) subscriptionTo(name string) *subscription {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.subs[name]
}

// checkReadable returns an error unless the client's token covers p.
func (c *client) checkReadable(p event.Pattern) *protocol.Error {
	if who := c.identity; !who.maySubscribe(p) {
		return replyError(ErrPermissionDenied, who.denial("channels", who.subscribe, p))
	}
	return nil
}

func (c *client) enlist(s *subscription) *protocol.Error {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.subs[s.name] != nil {
		return replyError(ErrAlreadySubscribed, "already subscribed")
	}
	if len(c.subs) >= c.server.cfg.MaxSubscriptions {
		return replyError(ErrLimitExceeded, "this connection has reached its subscription limit")
	}
	c.subs[s.name] = s
	return nil
}

// delist removes a subscription from the client, and reports whether it was there.
func (c *client) delist(s *subscription) bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	mine := c.subs[s.name] == s
	if mine {
		delete(c.subs, s.name)
		s.lease.stop()
	}
	return mine
}

// unsubscribe succeeds whether or not there is such a subscription.
func (c *client) unsubscribe(req *protocol.UnsubscribeRequest) *protocol.UnsubscribeResult {
	s := c.subscriptionTo(req.Channel)
	if s != nil && c.delist(s) {
		c.server.hub.leave(s)
	}
	return &protocol.UnsubscribeResult{}
}
