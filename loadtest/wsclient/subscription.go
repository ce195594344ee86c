package wsclient

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"sync/atomic"
	"time"

	"github.com/centrifugal/protocol"

	"github.com/wedsync/wedsync/actors/event"
)

// Position is a position in a log. An offset is meaningful only within its epoch.
type Position struct {
	Offset uint64 `json:"offset"`
	Epoch  string `json:"epoch"` // empty matches any log
}

// Publication is one event of a channel.
type Publication struct {
	Channel   string // the event's own channel, even for a pattern subscription
	Offset    uint64
	Data      json.RawMessage // the event's JSON; the receiver may keep it
	Recovered bool            // the event was missed, and arrived in the subscribe reply
}

// Event decodes the publication.
func (p Publication) Event() (*event.Event, error) {
	e := new(event.Event)
	if err := json.Unmarshal(p.Data, e); err != nil {
		return nil, fmt.Errorf("publication %d of %s is not an event: %w", p.Offset, p.Channel, err)
	}
	e.Seq = p.Offset
	return e, nil
}

// Subscribed is the result of subscribing. It is reported initially and after each reconnect.
type Subscribed struct {
	Position      Position // the current position; after a recovery, the one before the recovered events
	Recoverable   bool     // false for patterns
	WasRecovering bool     // the client asked for missed events
	Recovered     bool     // all missed events follow; if false, reload the channel's state
}

// Subscribe describes a subscription and its handlers. The handlers are called in order from the client's
// reading goroutine. Only Publication is required.
type Subscribe struct {
	Channel string    // a channel, or a pattern where the token allows it
	Since   *Position // recover the events after this position; nil: start now

	Publication func(Publication)
	Subscribed  func(Subscribed)
	Lost        func(error) // called once when the subscription ends, with *Error, *CloseError or ErrClosed
}

// subscription is a channel or pattern subscription that survives reconnects.
type subscription struct {
	client *Client
	req    Subscribe

	first    chan error  // the result of the first attempt to subscribe
	resolved atomic.Bool // a result has been sent on first
	over     atomic.Bool
	since    atomic.Pointer[Position] // what to recover from; nil: nothing to recover
}

// Subscribe subscribes and waits for the server's reply. If the server rejects the subscription, the error wraps
// an *Error.
func (c *Client) Subscribe(ctx context.Context, req Subscribe) error {
	if req.Publication == nil {
		return errors.New("wsclient: Subscribe.Publication is missing")
	}
	ctx, cancel := c.bounded(ctx)
	defer cancel()
	s := &subscription{client: c, req: req, first: make(chan error, 1)}
	s.since.Store(req.Since)
	if err := c.add(s); err != nil {
		return err
	}
	select {
	case err := <-s.first:
		if err != nil {
			return fmt.Errorf("subscribing to %s: %w", req.Channel, err)
		}
		return nil
	case <-ctx.Done():
		if l := s.leave(); l != nil {
			l.send(&protocol.Command{Unsubscribe: &protocol.UnsubscribeRequest{Channel: req.Channel}}, func(*protocol.Reply, error) {})
		}
		return fmt.Errorf("subscribing to %s: %w", req.Channel, ctx.Err())
	}
}

func (c *Client) add(s *subscription) error {
	c.mu.Lock()
	defer c.mu.Unlock()
	switch {
	case c.err != nil:
		return c.err
	case c.subs[s.req.Channel] != nil:
		return fmt.Errorf("wsclient: already subscribed to %s", s.req.Channel)
	}
	c.subs[s.req.Channel] = s
	if c.link != nil {
		s.send(c.link)
	}
	return nil
}

// leave removes the subscription from the client. It returns the link on which the subscription is still active,
// if any.
func (s *subscription) leave() *link {
	c := s.client
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.subs[s.req.Channel] != s {
		return nil
	}
	delete(c.subs, s.req.Channel)
	return c.link
}

// send subscribes on a link. The caller must hold client.mu. The reply is handled in another goroutine, or
// immediately if the link is closed.
func (s *subscription) send(l *link) {
	req := &protocol.SubscribeRequest{Channel: s.req.Channel}
	if since := s.since.Load(); since != nil {
		req.Recover, req.Offset, req.Epoch = true, since.Offset, since.Epoch
	}
	l.send(&protocol.Command{Subscribe: req}, func(r *protocol.Reply, err error) { s.answered(l, r, err) })
}

func (s *subscription) answered(l *link, r *protocol.Reply, err error) {
	var refused *Error
	switch {
	case err == nil:
		s.joined(r.Subscribe)
	case !errors.As(err, &refused):
		// The link is gone; the next one subscribes again.
	case refused.Temporary:
		s.retry(l)
	default:
		s.leave()
		s.end(err)
	}
}

// retry subscribes again after a pause, if the link is still current.
func (s *subscription) retry(l *link) {
	time.AfterFunc(s.client.cfg.MinDelay, func() {
		c := s.client
		c.mu.Lock()
		defer c.mu.Unlock()
		if c.link == l && c.subs[s.req.Channel] == s {
			s.send(l)
		}
	})
}

func (s *subscription) joined(res *protocol.SubscribeResult) {
	now := Subscribed{
		Position:      Position{Offset: res.GetOffset(), Epoch: res.GetEpoch()},
		Recoverable:   res.GetRecoverable(),
		WasRecovering: res.GetWasRecovering(),
		Recovered:     res.GetRecovered(),
	}
	var since *Position
	if now.Recoverable {
		since = &now.Position
	}
	s.since.Store(since)
	if s.req.Subscribed != nil {
		s.req.Subscribed(now)
	}
	for _, p := range res.GetPublications() {
		s.published(p, true)
	}
	s.resolve(nil)
}

func (s *subscription) published(p *protocol.Publication, recovered bool) {
	channel := cmp.Or(p.Channel, s.req.Channel)
	s.req.Publication(Publication{Channel: channel, Offset: p.Offset, Data: json.RawMessage(p.Data), Recovered: recovered})
	if since := s.since.Load(); since != nil {
		s.since.Store(&Position{Offset: p.Offset, Epoch: since.Epoch})
	}
}

// resolve passes the first result to Subscribe. It reports false if a result was already sent.
func (s *subscription) resolve(err error) bool {
	if s.resolved.Swap(true) {
		return false
	}
	s.first <- err
	return true
}

// end reports that the subscription is over: to Subscribe if it is still waiting, and otherwise to Lost.
func (s *subscription) end(err error) {
	if !s.over.Swap(true) && !s.resolve(err) && s.req.Lost != nil {
		s.req.Lost(err)
	}
}

// pushed handles a push from the server.
func (c *Client) pushed(p *protocol.Push) {
	c.mu.Lock()
	s := c.subs[p.Channel]
	c.mu.Unlock()
	switch {
	case s == nil:
	case p.Pub != nil:
		s.published(p.Pub, false)
	case p.Unsubscribe != nil && p.Unsubscribe.Code >= unsubscribeAgain:
		c.mu.Lock()
		defer c.mu.Unlock()
		if c.link != nil {
			s.send(c.link)
		}
	case p.Unsubscribe != nil:
		s.leave()
		s.end(&Error{Code: p.Unsubscribe.Code, Message: p.Unsubscribe.Reason})
	}
}
