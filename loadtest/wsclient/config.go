package wsclient

import (
	"cmp"
	"context"
	"fmt"
	"net"
	"net/http"
	"net/url"
	"time"

	"github.com/rs/zerolog"
)

// Config says where to connect and how. URL is required.
type Config struct {
	URL   string // ws:// or wss:// with the path, such as ws://127.0.0.1:8080/connection/websocket
	Token string // may be empty if the server runs in insecure mode
	// NewToken returns a replacement for an expiring or expired token. If it is nil, the client closes when its
	// token expires.
	NewToken func(ctx context.Context) (string, error)
	// Network opens the TCP connection to the URL's host; default: a net.Dialer.
	Network func(ctx context.Context, network, addr string) (net.Conn, error)

	DialTimeout    time.Duration // for the handshake and the connect command; default 5 s
	CommandTimeout time.Duration // for a command whose context has no deadline; default 10 s
	MinDelay       time.Duration // the first reconnect delay; default 100 ms
	MaxDelay       time.Duration // the limit for the delay, which doubles on each attempt; default 10 s

	Header       http.Header    // extra headers for the handshake
	PingSlack    time.Duration  // how late a ping may be before the client reconnects; default: half the ping interval
	MaxReadBytes int            // the size limit for one incoming message; default 64 MiB
	Logger       zerolog.Logger // reports reconnects and failed token refreshes; the zero value discards them
}

// WithDefaults returns the configuration with zero fields filled in.
func (c Config) WithDefaults() Config {
	c.DialTimeout = cmp.Or(c.DialTimeout, 5*time.Second)
	c.CommandTimeout = cmp.Or(c.CommandTimeout, 10*time.Second)
	c.MinDelay = cmp.Or(c.MinDelay, 100*time.Millisecond)
	c.MaxDelay = cmp.Or(c.MaxDelay, max(c.MinDelay, 10*time.Second))
	c.MaxReadBytes = cmp.Or(c.MaxReadBytes, 64<<20)
	if c.Network == nil {
		c.Network = (&net.Dialer{}).DialContext
	}
	return c
}

// Validate returns an error that names the first invalid field.
func (c Config) Validate() error {
	u, err := url.Parse(c.URL)
	malformed := err != nil || u.Host == ""
	switch {
	case malformed || (u.Scheme != "ws" && u.Scheme != "wss"):
		return fmt.Errorf("wsclient: URL is %q; use a ws or wss URL, such as ws://127.0.0.1:8080/connection/websocket", c.URL)
	case c.PingSlack < 0 || c.MaxReadBytes < 0:
		return fmt.Errorf("wsclient: PingSlack is %v and MaxReadBytes is %d; neither may be negative", c.PingSlack, c.MaxReadBytes)
	case c.MaxDelay < c.MinDelay:
		return fmt.Errorf("wsclient: MaxDelay is %v; it cannot be less than MinDelay, %v", c.MaxDelay, c.MinDelay)
	}
	return nil
}
