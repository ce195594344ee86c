package ws

import (
	"context"
	"maps"
	"slices"

	"github.com/centrifugal/protocol"
)

// A server-side subscription is opened without a subscribe command, because the token's subs claim or the connect
// command names its channel.

// serverSide opens the subscriptions that start with the connection. They go live after the connect reply.
func (c *client) serverSide(ctx context.Context, asked map[string]*protocol.SubscribeRequest) ([]pendingSubscription, *protocol.Error) {
	names := slices.Collect(maps.Keys(c.identity.subs))
	for name, req := range asked {
		// An SDK tries to recover the channels that its previous token named, which this token may have dropped.
		dropped := c.wire.twoWay() && req.GetRecover()
		// Leaving a channel out is not an error: the client sees that it is missing from the reply.
		if !c.identity.names(name) && !dropped && c.identity.granted(name) {
			names = append(names, name)
		}
	}
	var opened []pendingSubscription
	for _, name := range names {
		o, refused := c.openServerSide(ctx, name, asked[name])
		if refused != nil {
			return nil, refused
		}
		opened = append(opened, o)
	}
	return opened, nil
}

// openServerSide opens one subscription. req is nil unless the connect command names the channel.
func (c *client) openServerSide(ctx context.Context, name string, req *protocol.SubscribeRequest) (pendingSubscription, *protocol.Error) {
	if req == nil {
		req = &protocol.SubscribeRequest{}
	}
	claim := c.identity.subs[name]
	fromClaim := len(req.Data) == 0
	if fromClaim {
		req.Data = protocol.Raw(claim.Data)
	}
	o, refused := c.admit(ctx, &subscription{client: c, name: name, info: c.infoWith(claim.Info), serverSide: true}, req)
	admittedByClaim := refused == nil && fromClaim
	if admittedByClaim && c.wire.twoWay() && !o.result.Recovered {
		o.latest, o.result.Publications = o.result.Publications, nil // SDKs ignore them unless they are recovered
	}
	return o, refused
}

// beginServerSide makes a subscription live after the client was notified of it. If it cannot, it closes the connection
// and returns false.
func (c *client) beginServerSide(o pendingSubscription) bool {
	for _, p := range o.latest {
		c.reply(&protocol.Reply{Push: &protocol.Push{Channel: o.sub.name, Pub: p}})
	}
	if !c.server.hub.begin(o, nil) {
		c.out.close(CloseInsufficient)
		return false
	}
	return true
}

// addServerSide subscribes the client to the channels that its new token names and the old one did not. If that fails,
// it closes the connection, so that the SDK reconnects with the new token.
func (c *client) addServerSide(ctx context.Context, old *identity) {
	for name := range c.identity.subs {
		if old.names(name) {
			continue
		}
		o, refused := c.openServerSide(ctx, name, nil)
		if refused.GetCode() == ErrAlreadySubscribed {
			continue
		}
		if refused != nil {
			c.out.close(CloseInsufficient)
			return
		}
		c.reply(subscribePush(name, o.result))
		if !c.beginServerSide(o) {
			return
		}
	}
}

// subscribePush returns the push that reports a server-side subscription and its position.
func subscribePush(name string, r *protocol.SubscribeResult) *protocol.Reply {
	return &protocol.Reply{Push: &protocol.Push{Channel: name, Subscribe: &protocol.Subscribe{
		Recoverable: r.Recoverable, Positioned: r.Positioned, Epoch: r.Epoch, Offset: r.Offset,
	}}}
}
