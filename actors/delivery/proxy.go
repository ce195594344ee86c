package delivery

import (
	"bytes"
	"context"
	"encoding/base64"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/wedsync/wedsync/actors/delivery/callhook"
	"github.com/wedsync/wedsync/actors/event"
)

const (
	// lookupTimeout is short because a closed network's name server may never respond about outside names.
	lookupTimeout = time.Second
	pingTimeout   = 2 * time.Second
	// ping is invalid, so every proxy responds itself. Some would forward a valid request.
	ping = "OPTIONS * HTTP/0"
)

// A name that only the proxy resolves must have the form of a public one. Its resolver may read others as addresses, as in 127.1.
var (
	qualifiedName = regexp.MustCompile(`(?i)^([\w-]+\.)+[a-z][a-z0-9-]*\.?$`)
	privateName   = regexp.MustCompile(`(?i)\.(localhost|local|internal|arpa)\.?$`)
)

var errProxyDown = errors.New("the outgoing proxy does not work")

// tunnelError is the status with which the proxy has responded instead of connecting.
type tunnelError int

func (e tunnelError) Error() string {
	return fmt.Sprintf("the outgoing proxy responded with %d %s", int(e), http.StatusText(int(e)))
}

// Dial connects to a host and port through the guard, and through the proxy if there is one.
func (s *Sender) Dial(ctx context.Context, network, address string) (net.Conn, error) {
	if !s.usesProxy(address) {
		return s.dialer.DialContext(ctx, network, address)
	}
	if err := s.checkDestination(ctx, address); err != nil {
		return nil, err
	}
	conn, status, err := s.askProxy(ctx, "CONNECT "+address+" HTTP/1.1\r\nHost: "+address, dialTimeout)
	if err != nil || status/100 == 2 {
		return conn, err
	}
	_ = conn.Close() // the status is the error
	return nil, fmt.Errorf("%w for %s; check that host and port, or ask an operator whether the proxy allows them", tunnelError(status), address)
}

func (s *Sender) usesProxy(address string) bool {
	host, _, _ := net.SplitHostPort(strings.ToLower(address))
	covers := func(name string) bool { return strings.HasSuffix("."+host, "."+strings.ToLower(name)) }
	return s.cfg.Proxy != nil && !slices.ContainsFunc(s.cfg.ProxyBypass, covers)
}

// checkDestination passes all addresses of a host to the guard, because the proxy may choose any.
func (s *Sender) checkDestination(ctx context.Context, address string) error {
	host, _, err := net.SplitHostPort(address)
	if err != nil || strings.Contains(host, "%") { // a zone can contain any text
		return &BlockedError{Address: address, Range: "not a host and port"}
	}
	ctx, cancel := context.WithTimeout(ctx, lookupTimeout)
	defer cancel()
	ips, err := s.dialer.Resolver.LookupNetIP(ctx, "ip", host)
	if err != nil && (!qualifiedName.MatchString(host) || privateName.MatchString(host)) {
		return err
	}
	for _, ip := range ips {
		if err := s.cfg.Guard.check(address, ip); err != nil {
			return err
		}
	}
	return nil
}

// askProxy sends a request on a new connection, and reads the head of the response.
func (s *Sender) askProxy(ctx context.Context, request string, timeout time.Duration) (_ net.Conn, status int, _ error) {
	ctx, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()
	conn, err := new(net.Dialer).DialContext(ctx, "tcp", s.cfg.Proxy.Host) // the operator has chosen it, so it may be private
	if err != nil {
		return nil, 0, proxyDown(Reason(err))
	}
	if user := s.cfg.Proxy.User; user != nil {
		password, _ := user.Password()
		request += "\r\nProxy-Authorization: Basic " + base64.StdEncoding.EncodeToString([]byte(user.Username()+":"+password))
	}
	stop := context.AfterFunc(ctx, func() { _ = conn.Close() })
	if _, err = io.WriteString(conn, request+"\r\n\r\n"); err == nil {
		status, err = readStatus(io.LimitReader(conn, maxResponseBytes))
	}
	if !stop() {
		err = ctx.Err()
	}
	if err != nil {
		_ = conn.Close() // err says why
		return nil, 0, fmt.Errorf("waiting for the outgoing proxy: %w", err)
	}
	return conn, status, nil
}

// readStatus reads the head of a response without a buffer, because a mail server's greeting may follow immediately.
func readStatus(r io.Reader) (status int, err error) {
	var head []byte
	for next := make([]byte, 1); !bytes.HasSuffix(head, []byte("\r\n\r\n")); head = append(head, next[0]) {
		if _, err := io.ReadFull(r, next); err != nil {
			return 0, err
		}
	}
	_, err = fmt.Sscanf(string(head), "HTTP/1.%d %d", new(int), &status)
	return status, err
}

// blameProxy returns the error of a call through the proxy. That is errProxyDown if the proxy does not respond to a ping either, or
// refuses the ping in the same way. Otherwise the failure concerns only the call's host.
func (s *Sender) blameProxy(ctx context.Context, failure error) error {
	suspect := []string{event.ReasonConnection, event.ReasonTimeout, ReasonProxyRefused}
	if !slices.Contains(suspect, Reason(failure)) || errors.Is(failure, callhook.ErrWithheld) {
		return failure
	}
	refusal, _ := errors.AsType[tunnelError](failure)
	conn, status, err := s.askProxy(context.WithoutCancel(ctx), ping, s.pingTimeout) // the call may have timed out
	if errors.Is(err, errProxyDown) {
		return err
	}
	if err != nil {
		return proxyDown(Reason(err))
	}
	_ = conn.Close() // the status is enough
	if refusal == http.StatusUnauthorized || refusal == http.StatusProxyAuthRequired {
		return fmt.Errorf("%w: it refuses the login; an operator must check the user and password in delivery.proxy", errProxyDown)
	}
	if int(refusal) == status && status != http.StatusBadRequest {
		return proxyDown(fmt.Sprint("http_", int(refusal)))
	}
	return failure
}

// proxyDown leaves out the proxy's address, because suppliers see the error.
func proxyDown(reason string) error {
	return fmt.Errorf("%w: %s", errProxyDown, describeReason(reason))
}
