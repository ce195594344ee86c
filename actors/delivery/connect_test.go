package delivery_test

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"net/netip"
	"testing"

	"github.com/wedsync/wedsync/actors/delivery"
	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/loadtest/testkit"
)

func TestAddressOfACall(t *testing.T) {
	t.Parallel()
	for want, call := range map[string]*event.Call{
		"crm.test:443":  {HTTP: &event.HTTPCall{URL: "https://user:secret@crm.test/hook?key=1"}},
		"[::1]:80":      {HTTP: &event.HTTPCall{URL: "http://[::1]/"}},
		"crm.test:8443": {HTTP: &event.HTTPCall{URL: "https://crm.test:8443"}},
		"mail.test:587": {Mail: &event.Mail{Host: "mail.test"}},
		"":              {HTTP: &event.HTTPCall{URL: "://"}},
	} {
		if got := delivery.Address(call); got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}

func TestConnectSendsNothing(t *testing.T) {
	t.Parallel()
	server := anywhere(t, "127.0.0.1")
	defer server.Close()
	s := delivery.NewSender(delivery.SenderConfig{Guard: delivery.NewGuard([]netip.Prefix{netip.MustParsePrefix("127.0.0.1/32")})})
	if err := s.Connect(t.Context(), server.Addr().String()); err != nil {
		t.Fatal(err)
	}
	conn, err := server.Accept()
	if err != nil {
		t.Fatal(err)
	}
	defer conn.Close()
	if sent, err := io.ReadAll(conn); err != nil || len(sent) > 0 {
		t.Errorf("the server read %q, %v", sent, err)
	}
}

func TestConnectTriesEachAddressThroughTheGuard(t *testing.T) {
	t.Parallel()
	servers := newStage(t)
	s := delivery.NewSender(delivery.SenderConfig{Guard: delivery.NewGuard([]netip.Prefix{netip.MustParsePrefix(publicAddress + "/32")})})
	s.ResolveBy(serveDNS(t, map[string][]string{"internal.test": {"127.0.0.1"}, "both.test": {"127.0.0.1 " + publicAddress}}))
	for host, want := range map[string]string{"internal.test": event.ReasonBlocked, "unknown.test": delivery.ReasonDNS, "both.test": ""} {
		if err := s.Connect(t.Context(), fmt.Sprint(host, ":", servers.port)); delivery.Reason(err) != want {
			t.Errorf("%s: got %v, want the reason %q", host, err, want)
		}
	}
	testkit.EventuallyEqual(t, "the vendor's connections", 1, servers.vendor.Load)
	if n := servers.internal.Load(); n > 0 {
		t.Errorf("the blocked address got %d connections", n)
	}
}

func TestConnectCanBeCancelledDuringTheLookup(t *testing.T) {
	t.Parallel()
	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()
	s := delivery.NewSender(delivery.SenderConfig{})
	s.ResolveBy(&net.Resolver{PreferGo: true, Dial: func(context.Context, string, string) (net.Conn, error) {
		cancel()
		<-t.Context().Done() // the name server is silent until Connect has returned
		return nil, net.ErrClosed
	}})
	if err := s.Connect(ctx, "crm.test:443"); !errors.Is(err, context.Canceled) {
		t.Errorf("got %v, want a cancellation", err)
	}
}
