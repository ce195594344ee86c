package delivery_test

import (
	"crypto/x509"
	"fmt"
	"net"
	"net/http"
	"net/http/httptest"
	"net/url"
	"strconv"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/wedsync/wedsync/actors/delivery"
	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/loadtest/testkit"
)

// statusVendor responds over TLS with the status in the path, and describes the connection in headers.
// A request for /hold is reported on held, and waits until resume is closed.
type statusVendor struct {
	*vendor
	held, resume chan struct{}
}

func newStatusVendor(t *testing.T, http2 bool) (*statusVendor, *delivery.Sender) {
	t.Helper()
	v := &statusVendor{held: make(chan struct{}, 2), resume: make(chan struct{})}
	v.vendor = newVendor(t, func(w http.ResponseWriter, r *http.Request) {
		w.Header().Set("Client", r.RemoteAddr)
		w.Header().Set("Resumed", strconv.FormatBool(r.TLS.DidResume))
		if status, err := strconv.Atoi(r.URL.Path[1:]); err == nil {
			w.WriteHeader(status)
			return
		}
		v.held <- struct{}{}
		<-v.resume
	})
	v.EnableHTTP2 = http2
	v.StartTLS()
	roots := x509.NewCertPool()
	roots.AddCert(v.Certificate())
	return v, newSender(t, delivery.SenderConfig{RootCAs: roots})
}

func TestRetryUsesNewConnection(t *testing.T) {
	t.Parallel()
	for _, http2 := range []bool{false, true} {
		for path, wantNew := range map[string]bool{"/503": true, "/500": true, "/408": true, "/hold": true, "/400": false, "/429": false} {
			t.Run(fmt.Sprint(http2, path), func(t *testing.T) {
				t.Parallel()
				v, s := newStatusVendor(t, http2)
				slow := make(chan *event.Answer)
				go func() { slow <- s.Do(t.Context(), post(v.URL+"/hold", "")) }()
				<-v.held
				before := s.Do(t.Context(), post(v.URL+"/200", ""))

				timeout := time.Minute
				if path == "/hold" {
					timeout = 20 * time.Millisecond
				}
				s.Do(within(t, timeout), post(v.URL+path, ""))
				retry := s.Do(t.Context(), post(v.URL+"/200", ""))
				if isNew := retry.Header.Get("Client") != before.Header.Get("Client"); retry.Status != 200 || isNew != wantNew {
					t.Errorf("the retry got %d, %v; new connection: %v, want %v", retry.Status, retry.Err, isNew, wantNew)
				}
				if wantNew && retry.Header.Get("Resumed") != "true" {
					t.Error("the new connection did not resume the TLS session")
				}
				close(v.resume)
				if a := <-slow; a.Status != 200 {
					t.Errorf("the call in progress got %d, %v", a.Status, a.Err)
				}
			})
		}
	}
}

func TestWhenConnectionsAreReplaced(t *testing.T) {
	t.Parallel()
	s, now := newSender(t, delivery.SenderConfig{}), time.Now()
	last := map[string]*http.Transport{}
	for _, step := range []struct {
		what, host string
		after      time.Duration
		status     int
		wantNew    bool
	}{
		{"a first call", "other", 0, 200, true},
		{"a first call", "crm", 0, 200, true},
		{"after a success", "crm", 0, 503, false},
		{"after a failure", "crm", 0, 503, true},
		{"after failures only", "crm", 0, 200, true},
		{"after another host's failure", "other", 0, 200, false},
		{"after a success", "crm", 0, 503, false},
		{"just replaced, and working for others", "crm", 0, 200, false},
		{"a second after that failure", "crm", time.Second, 404, true},
		{"after a refusal", "crm", time.Minute, 404, false},
		{"after five minutes", "crm", 4 * time.Minute, 200, true},
	} {
		now = now.Add(step.after)
		got := s.TransportAt(step.host, now, step.status)
		if isNew := got != last[step.host]; isNew != step.wantNew {
			t.Errorf("%s, %s: new connections: %v, want %v", step.host, step.what, isNew, step.wantNew)
		}
		last[step.host] = got
	}
	if s.Hosts() != 1 {
		t.Errorf("the sender remembers %d hosts, want only the one in use", s.Hosts())
	}
}

func TestIdleConnectionsHaveOneBound(t *testing.T) {
	t.Parallel()
	const maxIdle = 8
	s := newSender(t, delivery.SenderConfig{MaxIdle: maxIdle})
	var open atomic.Int64
	newHost := func() string {
		v := httptest.NewUnstartedServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) { w.Header().Set("Client", r.RemoteAddr) }))
		v.Config.ConnState = func(_ net.Conn, state http.ConnState) {
			open.Add(map[http.ConnState]int64{http.StateNew: 1, http.StateClosed: -1}[state])
		}
		v.Start()
		t.Cleanup(v.Close)
		return v.URL
	}
	client := func(url string) string {
		a := s.Do(t.Context(), post(url, ""))
		if a.Status != http.StatusOK {
			t.Fatalf("got %d, %v", a.Status, a.Err)
		}
		return a.Header.Get("Client")
	}
	busy := newHost()
	first := client(busy)
	for i := range 3 * maxIdle {
		client(newHost())
		if client(busy) != first {
			t.Fatalf("a host in constant use lost its connection after calls to %d others", i+1)
		}
	}
	testkit.EventuallyEqual(t, "the connections that are not kept for mail", maxIdle*3/4, open.Load)
}

// Each supplier's first call passes its host's limit, so a host that they share has more calls than that.
func TestSharedHostKeepsItsConnections(t *testing.T) {
	t.Parallel()
	const suppliers = delivery.HostCalls + 20
	var arrived sync.WaitGroup
	v := newVendor(t, func(http.ResponseWriter, *http.Request) {
		arrived.Done()
		arrived.Wait()
	}).start()
	s := newSender(t, delivery.SenderConfig{})
	for range 2 {
		arrived.Add(suppliers)
		var calls sync.WaitGroup
		for range suppliers {
			calls.Go(func() {
				if a := s.Do(t.Context(), post(v.URL, "")); a.Status != http.StatusOK {
					t.Errorf("got %d, %v", a.Status, a.Err)
				}
			})
		}
		calls.Wait()
	}
	if got := v.conns.Load(); got != suppliers {
		t.Errorf("two rounds of %d calls opened %d connections", suppliers, got)
	}
}

func TestIdleTunnelsLeaveRoomAtTheProxy(t *testing.T) {
	t.Parallel()
	direct, proxied := delivery.SenderConfig{MaxIdle: 4000}, delivery.SenderConfig{MaxIdle: 4000, Proxy: &url.URL{Host: "proxy.example.com:3128"}}
	if connections, tunnels := direct.WithDefaults().MaxIdle, proxied.WithDefaults().MaxIdle; connections != 4000 || tunnels != 64 {
		t.Errorf("a sender keeps %d idle connections, or %d through a proxy; want 4000 and 64", connections, tunnels)
	}
}
