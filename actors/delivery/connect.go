package delivery

import (
	"cmp"
	"context"
	"net"
	"net/url"
	"slices"
	"sync"
	"time"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/cluster/backoff"
)

// Address returns the host and port to which a Sender connects for a call, or "" if there is none.
func Address(call *event.Call) string {
	if call.Mail != nil {
		return mailAddr(call.Mail)
	}
	if call.HTTP == nil {
		return ""
	}
	u, err := url.Parse(call.HTTP.URL)
	switch {
	case err != nil, u.Hostname() == "":
		return ""
	case u.Port() != "":
		return u.Host
	case u.Scheme == "http":
		return net.JoinHostPort(u.Hostname(), "80")
	}
	return net.JoinHostPort(u.Hostname(), "443")
}

// nextAddressAfter is how long Connect waits for one IP address before it also tries the next.
const nextAddressAfter = 100 * time.Millisecond

// Connect opens a new connection to a host and port through the guard, but not the proxy, and closes it without sending anything. It tries
// the host's IP addresses concurrently, so that the result does not depend on their order.
func (s *Sender) Connect(ctx context.Context, address string) error {
	host, port, err := net.SplitHostPort(address)
	if err != nil {
		return err
	}
	ctx, cancel := context.WithTimeout(ctx, dialTimeout)
	defer cancel()
	ips, err := s.dialer.Resolver.LookupIPAddr(ctx, host) // LookupHost would ignore a cancellation
	if err != nil {
		return err
	}
	errs := make([]error, len(ips))
	var dialing sync.WaitGroup
	for i, ip := range ips {
		dialing.Go(func() {
			errs[i] = s.connectAfter(ctx, time.Duration(i)*nextAddressAfter, net.JoinHostPort(ip.String(), port))
			if errs[i] == nil {
				cancel()
			}
		})
	}
	dialing.Wait()
	if slices.Contains(errs, nil) {
		return nil
	}
	return cmp.Or(errs...)
}

func (s *Sender) connectAfter(ctx context.Context, wait time.Duration, address string) error {
	if !backoff.Sleep(ctx, wait) {
		return ctx.Err()
	}
	conn, err := s.dialer.DialContext(ctx, "tcp", address)
	if err != nil {
		return err
	}
	_ = conn.Close() // the host was reached
	return nil
}
