package delivery

import (
	"bytes"
	"cmp"
	"context"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"
	"io"
	"maps"
	"net"
	"net/http"
	"net/url"
	"strings"
	"time"

	"github.com/wedsync/wedsync/actors/event"
)

const (
	maxResponseBytes = 64 << 10 // size of a vendor's response; if exceeded: only its start is read
	maxDrain         = 64 << 10 // further bytes that are discarded so that the connection can be reused
	maxTLSSessions   = 4096     // hosts whose TLS session can be resumed
)

// dialTimeout applies separately to connecting and to the TLS handshake.
const dialTimeout = 10 * time.Second

// maxIdleTunnels limits the idle tunnels through an outgoing proxy; if exceeded: the oldest are closed. Tinyproxy serves 100 clients by default.
const maxIdleTunnels = 64

// SenderConfig configures a Sender.
type SenderConfig struct {
	Guard       *Guard           // default: public addresses only
	UserAgent   string           // used if a call sets none; default "wedsync"
	Hostname    string           // name sent to mail servers in EHLO; default: the connection's local address
	MaxIdle     int              // idle connections kept in all, a quarter of them for mail; default NodeCalls, and at most maxIdleTunnels with a proxy
	IdleTimeout time.Duration    // how long an idle connection is kept; default 90 s, and at most 10 s for SMTP
	CallTimeout time.Duration    // for a call whose context has no deadline, and for SMTP commands before the message body; default 30 s
	RootCAs     *x509.CertPool   // default: the system's roots
	Now         func() time.Time // supplies the date of an email that has none; default time.Now

	MailConnections int // connections per mail account; default 3

	// Proxy is an http URL with a port and an optional login. If it is set, every connection is a tunnel through that proxy
	// (RFC 9110 section 9.3.6), except those to the hosts in ProxyBypass and to their subdomains.
	Proxy       *url.URL
	ProxyBypass []string
}

// WithDefaults returns the config with each zero field set to its default; RootCAs may stay nil.
func (c SenderConfig) WithDefaults() SenderConfig {
	if c.Guard == nil {
		c.Guard = NewGuard(nil)
	}
	c.UserAgent = cmp.Or(c.UserAgent, "wedsync")
	c.MaxIdle = cmp.Or(c.MaxIdle, NodeCalls)
	if c.Proxy != nil {
		c.MaxIdle = min(c.MaxIdle, maxIdleTunnels)
	}
	c.IdleTimeout = cmp.Or(c.IdleTimeout, 90*time.Second)
	c.CallTimeout = cmp.Or(c.CallTimeout, 30*time.Second)
	c.MailConnections = cmp.Or(c.MailConnections, defaultMailConnections)
	if c.Now == nil {
		c.Now = time.Now
	}
	return c
}

// Sender makes calls, HTTP and SMTP. Every connection passes the guard, and
// redirects are not followed. It is safe for concurrent use.
type Sender struct {
	cfg    SenderConfig
	dialer net.Dialer
	tls    *tls.Config
	hosts  *hostPools
	mail   *mailPool

	pingTimeout time.Duration // tests change it
}

// NewSender returns a sender. Zero fields of cfg take their defaults.
func NewSender(cfg SenderConfig) *Sender {
	cfg = cfg.WithDefaults()
	idleMail := max(cfg.MaxIdle/4, 1)
	s := &Sender{
		cfg:    cfg,
		dialer: net.Dialer{Timeout: dialTimeout, ControlContext: cfg.Guard.Control},
		tls:    &tls.Config{RootCAs: cfg.RootCAs, MinVersion: tls.VersionTLS12, ClientSessionCache: tls.NewLRUClientSessionCache(maxTLSSessions)},
		mail:   &mailPool{limit: cfg.MailConnections, maxIdle: idleMail, idleFor: min(cfg.IdleTimeout, maxMailIdle), accounts: map[mailLogin]*mailAccount{}},

		pingTimeout: pingTimeout,
	}
	s.hosts = &hostPools{newTransport: s.newTransport, maxIdle: cfg.MaxIdle - idleMail, current: map[string]*hostPool{}}
	return s
}

func (s *Sender) newTransport() *http.Transport {
	return &http.Transport{
		Proxy:                  nil, // the environment's proxy would bypass the guard; see Dial
		DialContext:            s.dialHTTP,
		TLSClientConfig:        s.tls.Clone(),
		TLSHandshakeTimeout:    dialTimeout,
		ForceAttemptHTTP2:      true, // a custom DialContext disables HTTP/2 by default
		HTTP2:                  &http.HTTP2Config{SendPingTimeout: 15 * time.Second, PingTimeout: 10 * time.Second},
		MaxIdleConnsPerHost:    s.cfg.MaxIdle, // hostPools enforces the bound, for all hosts together
		IdleConnTimeout:        s.cfg.IdleTimeout,
		MaxResponseHeaderBytes: maxResponseBytes,
		DisableCompression:     true, // responses are short, and a compressed one could expand to a large size
	}
}

// Close closes idle connections. Call it after the last Do has returned.
func (s *Sender) Close() {
	s.hosts.close()
	s.mail.close()
}

// Do makes a call and returns the response, which is never nil. It returns when the call finishes or ctx is done,
// or up to two seconds later if the proxy hangs.
// Use Reason to classify Answer.Err. A *CallError means that the call is invalid and was not made. If reading an
// HTTP response body fails, the Answer has Status, Header and the partial body as well as Err.
func (s *Sender) Do(ctx context.Context, call *event.Call) *event.Answer {
	if _, ok := ctx.Deadline(); !ok {
		var cancel context.CancelFunc
		ctx, cancel = context.WithTimeout(ctx, s.cfg.CallTimeout)
		defer cancel()
	}
	answer := s.do(ctx, call)
	if answer.Status == 0 && s.cfg.Proxy != nil && s.usesProxy(Address(call)) {
		answer.Err = s.blameProxy(ctx, answer.Err)
	}
	return answer
}

func (s *Sender) do(ctx context.Context, call *event.Call) *event.Answer {
	switch {
	case call.HTTP != nil && call.Mail == nil:
		return s.doHTTP(ctx, call.HTTP)
	case call.Mail != nil && call.HTTP == nil:
		return s.doMail(ctx, call.Mail)
	}
	return &event.Answer{Err: &CallError{Field: "kind", Reason: "exactly one of HTTP and Mail must be set; the sender does not publish events"}}
}

func (s *Sender) doHTTP(ctx context.Context, call *event.HTTPCall) *event.Answer {
	req, err := s.request(ctx, call)
	if err != nil {
		return &event.Answer{Err: err}
	}
	pool := s.hosts.acquire(req.URL.Host, time.Now())
	answer := roundTrip(ctx, pool.transport, req)
	s.hosts.release(pool, answer)
	return answer
}

// roundTrip uses the transport directly, because an http.Client would follow redirects.
func roundTrip(ctx context.Context, transport *http.Transport, req *http.Request) *event.Answer {
	resp, err := transport.RoundTrip(req)
	switch {
	case err != nil && strings.HasPrefix(err.Error(), "net/http: invalid header"):
		return &event.Answer{Err: &CallError{Field: "header", Reason: err.Error()}}
	case err != nil:
		return &event.Answer{Err: withContextError(ctx, err)}
	}
	defer func() { _ = resp.Body.Close() }()
	a := &event.Answer{Status: resp.StatusCode, Header: resp.Header}
	if a.Body, err = readBody(resp); err != nil {
		a.Err = withContextError(ctx, fmt.Errorf("read the response body: %w", err))
	}
	return a
}

// request builds the HTTP request. Errors are of type *CallError.
func (s *Sender) request(ctx context.Context, call *event.HTTPCall) (*http.Request, error) {
	u, err := url.Parse(call.URL)
	if err != nil {
		return nil, &CallError{Field: "url", Reason: errors.Unwrap(err).Error()} // omit the URL, which may be a secret
	}
	if u.Scheme != "https" && u.Scheme != "http" || u.Hostname() == "" {
		return nil, &CallError{Field: "url", Reason: "must start with http:// or https:// and include a host"}
	}
	req, err := http.NewRequestWithContext(ctx, call.Method, "", bytes.NewReader(call.Body))
	if err != nil {
		return nil, &CallError{Field: "method", Reason: err.Error()}
	}
	req.URL, req.Host = u, u.Host
	maps.Copy(req.Header, call.Header) // copy, because the adapter may share the call's header
	if _, ok := req.Header["User-Agent"]; !ok {
		req.Header["User-Agent"] = []string{s.cfg.UserAgent}
	}
	if _, ok := req.Header["Authorization"]; !ok && u.User != nil {
		password, _ := u.User.Password()
		req.SetBasicAuth(u.User.Username(), password)
	}
	return req, nil
}

// readBody returns up to maxResponseBytes bytes of the body. It discards up to maxDrain more, so that the connection can
// be reused.
func readBody(resp *http.Response) ([]byte, error) {
	// After a protocol switch, Body is the raw connection, and ctx would no longer interrupt a read from it.
	if resp.Body == http.NoBody || resp.StatusCode == http.StatusSwitchingProtocols {
		return nil, nil
	}
	if n := resp.ContentLength; n > 0 && n <= maxResponseBytes {
		body := make([]byte, n)
		got, err := io.ReadFull(resp.Body, body)
		return body[:got], err
	}
	body, err := io.ReadAll(io.LimitReader(resp.Body, maxResponseBytes))
	if err == nil && len(body) == maxResponseBytes {
		// An error here does not affect the response. The connection is just not reused.
		_, _ = io.CopyN(io.Discard, resp.Body, maxDrain)
	}
	return body, err
}

// withContextError wraps err with the context's error if ctx is done. Otherwise a timeout or cancellation would look like a
// dropped connection.
func withContextError(ctx context.Context, err error) error {
	if ended := ctx.Err(); ended != nil && !errors.Is(err, ended) {
		return fmt.Errorf("%w: %w", ended, err)
	}
	return err
}
