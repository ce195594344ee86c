package wsclient

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"sync"
	"sync/atomic"
	"time"

	"github.com/centrifugal/protocol"
)

// Codes that the client acts on; edge/ws lists them all.
const (
	errTokenExpired  = 109
	unsubscribeAgain = 2500 // this unsubscribe code and higher ones mean: resubscribe
)

// Client is a connection that reconnects automatically. It is safe for concurrent use. Handlers run in the
// reading goroutine, so they must not block or wait for a Client method.
type Client struct {
	cfg    Config
	ctx    context.Context
	cancel context.CancelFunc
	done   chan struct{}
	token  atomic.Pointer[string]

	mu    sync.Mutex
	link  *link // nil while not connected
	ready chan struct{}
	subs  map[string]*subscription
	err   error // why the client closed permanently
}

// Dial connects with the given token and the default Config.
func Dial(ctx context.Context, url, token string) (*Client, error) {
	return Config{URL: url, Token: token}.Dial(ctx)
}

// Dial connects and returns once the server has accepted the client. It does not retry: it returns an *Error, a
// *CloseError or a network error. Call Close to stop the client.
func (c Config) Dial(ctx context.Context) (*Client, error) {
	c = c.WithDefaults()
	if err := c.Validate(); err != nil {
		return nil, err
	}
	cl := &Client{cfg: c, done: make(chan struct{}), ready: make(chan struct{}), subs: make(map[string]*subscription)}
	cl.token.Store(&c.Token)
	cl.ctx, cl.cancel = context.WithCancel(context.Background())
	l, err := cl.connect(ctx)
	if err != nil {
		cl.cancel()
		return nil, err
	}
	go cl.run(l)
	return cl, nil
}

// Close closes the connection and waits for running handlers to return. It must not be called from a handler.
func (c *Client) Close() error {
	c.cancel()
	<-c.done
	return nil
}

// Done returns a channel that is closed when the client has stopped permanently. Err returns the reason.
func (c *Client) Done() <-chan struct{} { return c.done }

// Connected reports whether the client is connected now. While it is not, commands block.
func (c *Client) Connected() bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.link != nil
}

// Err returns nil while the client is running. Afterward it returns ErrClosed if Close was called, a terminal
// *CloseError, or the *Error that rejected the connection.
func (c *Client) Err() error {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.err
}

// run keeps the client connected until it is closed or gets a terminal error.
func (c *Client) run(l *link) {
	defer close(c.done)
	err := c.serve(l)
	for delay := c.cfg.MinDelay; !c.terminal(err); {
		c.cfg.Logger.Debug().Err(err).Str("url", c.cfg.URL).Msg("not connected; reconnecting")
		select {
		case <-time.After(delay/2 + rand.N(delay/2+1)):
		case <-c.ctx.Done():
			continue
		}
		delay = min(2*delay, c.cfg.MaxDelay)
		if l, err = c.connect(c.ctx); err == nil {
			delay, err = c.cfg.MinDelay, c.serve(l)
		}
	}
	c.finish(err)
}

// serve uses the connection until it ends.
func (c *Client) serve(l *link) error {
	defer context.AfterFunc(c.ctx, l.close)()
	c.attach(l)
	defer c.detach()
	return l.wait()
}

// terminal reports whether err stops the client instead of causing a reconnect.
func (c *Client) terminal(err error) bool {
	var closed *CloseError
	var refused *Error
	switch {
	case c.ctx.Err() != nil:
		return true
	case errors.As(err, &closed):
		return closed.Terminal()
	case errors.As(err, &refused):
		return !refused.Temporary && (refused.Code != errTokenExpired || c.cfg.NewToken == nil)
	}
	return false
}

// connect opens a connection and authenticates. If the token has expired, it retries once with a new token.
func (c *Client) connect(ctx context.Context) (*link, error) {
	ctx, cancel := context.WithTimeout(ctx, c.cfg.DialTimeout)
	defer cancel()
	l, err := dial(ctx, c)
	if refused, ok := errors.AsType[*Error](err); !ok || refused.Code != errTokenExpired || c.cfg.NewToken == nil {
		return l, err
	}
	if err := c.replaceToken(ctx); err != nil {
		return nil, err
	}
	return dial(ctx, c)
}

func (c *Client) replaceToken(ctx context.Context) error {
	token, err := c.cfg.NewToken(ctx)
	if err != nil {
		return fmt.Errorf("getting a new token: %w", err)
	}
	c.token.Store(&token)
	return nil
}

// attach makes l the current connection and restores the subscriptions.
func (c *Client) attach(l *link) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.link = l
	close(c.ready)
	for _, s := range c.subs {
		s.send(l)
	}
}

func (c *Client) detach() {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.link = nil
	c.ready = make(chan struct{})
}

func (c *Client) finish(err error) {
	if c.ctx.Err() != nil {
		err = ErrClosed
	}
	c.mu.Lock()
	c.err = err
	subs := c.subs
	c.subs = nil
	c.mu.Unlock()
	c.cancel()
	for _, s := range subs {
		s.end(err)
	}
}

// do runs a command: it waits until the client is connected, then for the reply.
func (c *Client) do(ctx context.Context, cmd *protocol.Command) (*protocol.Reply, error) {
	ctx, cancel := c.bounded(ctx)
	defer cancel()
	for {
		c.mu.Lock()
		l, ready, err := c.link, c.ready, c.err
		c.mu.Unlock()
		if err != nil {
			return nil, err
		}
		if l != nil {
			return l.do(ctx, cmd)
		}
		select {
		case <-ready:
		case <-c.done:
		case <-ctx.Done():
			return nil, ctx.Err()
		}
	}
}

func (c *Client) bounded(ctx context.Context) (context.Context, context.CancelFunc) {
	if _, ok := ctx.Deadline(); ok {
		return context.WithCancel(ctx)
	}
	return context.WithTimeout(ctx, c.cfg.CommandTimeout)
}
