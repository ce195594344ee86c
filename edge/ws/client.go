package ws

import (
	"errors"
	"net/http"
	"net/netip"
	"strconv"
	"sync"
	"sync/atomic"
	"time"
	"uuid"

	"github.com/centrifugal/protocol"
	"github.com/lxzan/gws"
	"github.com/rs/zerolog"

	"github.com/wedsync/wedsync/cluster/clock"
)

// client is one connection. Its commands run one at a time, while the reading goroutine waits. Only RPC calls
// run concurrently.
type client struct {
	server *Server
	id     string
	from   netip.Addr
	out    *sendBuffer
	heart  *heartbeat
	user   atomic.Pointer[string] // nil until connected
	calls  atomic.Int32           // RPC calls in flight
	wire   wire

	// Used only by the reading goroutine.
	refused   bool                 // the connect command was rejected, so further commands are ignored
	local     bool                 // the client runs on this machine, so it gets detailed token errors
	handshake http.Header          // headers for Config.AskConnect; nil if that is unset or after connecting
	identity  *identity            // nil until connected
	info      *protocol.ClientInfo // shown to other subscribers; nil until connected

	mu     sync.Mutex
	subs   map[string]*subscription
	expiry clock.Timer // nil: the token never expires
	gone   bool
}

func newClient(s *Server, to transport, w wire, from netip.Addr) *client {
	c := &client{
		server: s,
		id:     uuid.New().String(),
		wire:   w,
		from:   from,
		out:    newSendBuffer(to, s.cfg, s.metrics, s.writers),
		subs:   make(map[string]*subscription),
	}
	c.heart = newHeartbeat(s.cfg, w.twoWay(), func() { c.out.push(w.ping()) }, c.out.close)
	return c
}

// log returns a logger with the client's fields. It is built on demand, because storing one would cost each
// client half a kilobyte.
func (c *client) log() *zerolog.Logger {
	with := c.server.log.With().Str("client", c.id)
	if c.info != nil {
		with = with.Str("user", c.info.User)
	}
	l := with.Logger()
	return &l
}

// reply queues a reply or push.
func (c *client) reply(r *protocol.Reply) { c.out.push(c.wire.encode(r)) }

// scheduleExpiry arranges to close the connection when its identity has expired.
func (c *client) scheduleExpiry(who *identity) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.expiry != nil {
		c.expiry.Stop()
		c.expiry = nil
	}
	if who.expires.IsZero() || c.gone {
		return
	}
	c.expiry = c.server.onExpiry(who.expires, c.wire.twoWay() && !who.asked, func() { c.out.close(CloseExpired) })
}

// onExpiry calls f at expires, plus the grace period if the client can refresh its token. The wait
// is capped, because some tokens expire in the year 9999 or later, which would overflow a Duration.
func (s *Server) onExpiry(expires time.Time, refreshes bool, f func()) clock.Timer {
	const longest = 365 * 24 * time.Hour
	now := s.cfg.Now()
	left := min(expires.Sub(now), longest)
	if refreshes {
		left += s.cfg.ExpiryGrace
	}
	return s.cfg.Clock.At(now.Add(left), now, f)
}

// lose cancels a subscription and sends the client the reason. Any goroutine may call it.
func (c *client) lose(s *subscription, code uint32, reason string) {
	if !c.delist(s) {
		return
	}
	c.server.hub.leave(s)
	if s.serverSide && code >= UnsubscribeInsufficient { // SDKs do not resubscribe to server-side subscriptions
		c.out.close(CloseInsufficient)
		return
	}
	c.reply(&protocol.Reply{Push: &protocol.Push{
		Channel: s.name, Unsubscribe: &protocol.Unsubscribe{Code: code, Reason: reason},
	}})
}

// closed releases the client's resources. The reading goroutine calls it once, before it exits.
func (c *client) closed(err error) {
	c.releaseBudget()
	c.heart.stop()
	code := c.out.closedBy()
	c.out.kill()
	c.mu.Lock()
	c.gone = true
	if c.expiry != nil {
		c.expiry.Stop()
	}
	subs := c.subs
	c.subs = nil
	for _, s := range subs {
		s.lease.stop()
	}
	c.mu.Unlock()
	for _, s := range subs {
		c.server.hub.leave(s)
	}
	label := closeLabel(code, err)
	c.server.metrics.closed.WithLabelValues(label).Inc()
	c.log().Debug().Str("code", label).AnErr("cause", err).Msg("websocket closed")
	c.server.forget(c)
}

// closeLabel returns the metric label for a closed connection: the close code that this package or gws sent,
// "peer" if the client closed it, or "lost".
func closeLabel(code CloseCode, err error) string {
	if code != 0 {
		return strconv.Itoa(int(code))
	}
	if _, ok := errors.AsType[*gws.CloseError](err); ok {
		return "peer"
	}
	var sent interface{ Uint16() uint16 }
	if errors.As(err, &sent) && sent.Uint16() > 1001 {
		return strconv.Itoa(int(sent.Uint16()))
	}
	return "lost"
}
