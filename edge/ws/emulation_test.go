package ws_test

import (
	"bytes"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"strings"
	"testing"

	"github.com/wedsync/wedsync/edge/problem"
	"github.com/wedsync/wedsync/edge/ws"
	"github.com/wedsync/wedsync/loadtest/testkit"
)

// startProxy starts a proxy that blocks WebSockets. It sends streams to one node and client messages to another.
func startProxy(t *testing.T, streams, messages *node) *httptest.Server {
	t.Helper()
	to := func(n *node) http.Handler {
		proxy := &httputil.ReverseProxy{
			Rewrite:       func(r *httputil.ProxyRequest) { r.SetURL(&url.URL{Scheme: "http", Host: n.addr}) },
			FlushInterval: -1,
		}
		return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			// Buffer the request, as most proxies do. Go's proxy would keep reading the body after the response
			// starts, and treat its end as a broken request.
			body, err := io.ReadAll(r.Body)
			if err != nil {
				return
			}
			r.Body = io.NopCloser(bytes.NewReader(body))
			proxy.ServeHTTP(w, r)
		})
	}
	mux := http.NewServeMux()
	mux.Handle("/", to(streams))
	mux.Handle(ws.PathEmulation, to(messages))
	mux.HandleFunc(ws.Path, func(w http.ResponseWriter, _ *http.Request) {
		http.Error(w, "no WebSockets here", http.StatusForbidden)
	})
	p := httptest.NewServer(mux)
	t.Cleanup(p.Close)
	return p
}

// If a proxy blocks WebSockets, the SDK falls back to its next transport. That works even if its messages reach
// a different node than its stream.
func TestSDKWithoutWebSocket(t *testing.T) {
	t.Parallel()
	testkit.Variant(t)
	testFallback(t, "http_stream", ws.PathTwoWayStream, false)
}

func TestLongBrowserWithoutWebSocket(t *testing.T) {
	testkit.Integration(t)
	t.Parallel()
	for transport, path := range map[string]string{"http_stream": ws.PathTwoWayStream, "sse": ws.PathTwoWaySSE} {
		t.Run(transport, func(t *testing.T) {
			t.Parallel()
			testFallback(t, transport, path, true)
		})
	}
}

func testFallback(t *testing.T, transport, path string, browser bool) {
	t.Helper()
	_, nodes := startCluster(t, []string{"n1", "n2"})
	proxy := startProxy(t, nodes[0], nodes[1])
	var s *sdk
	if browser {
		s = startBrowser(t, proxy.URL+"/")
	} else {
		s = startSDK(t)
	}
	s.do("connect", "token", all(t), "emulation", proxy.URL+ws.PathEmulation, "url", []map[string]string{
		{"transport": "websocket", "endpoint": strings.Replace(proxy.URL, "http", "ws", 1) + ws.Path},
		{"transport": transport, "endpoint": proxy.URL + path},
	})
	if e := s.want("connected", "connecting", "error"); e.Transport != transport {
		t.Errorf("connected by %s", e.Transport)
	}
	s.subscribe(channel)
	s.ref++
	s.do("publish", "ref", s.ref, "channel", channel, "data", map[string]any{"type": "a.b", "payload": map[string]int{"n": 1}})
	if e := s.want("publication", "done"); number(t, e.Data) != 1 || e.Info.User != "couple-7" {
		t.Errorf("got %+v", e)
	}
	if e := s.call("presence", "channel", channel); !strings.Contains(string(e.Result), "couple-7") {
		t.Errorf("presence: %+v", e)
	}
	if e := s.call("history", "channel", channel, "limit", 1); !strings.Contains(string(e.Result), `"n":1`) {
		t.Errorf("history: %s", e.Result)
	}

	proxy.CloseClientConnections()
	publishN(nodes[1], channel, 2, 20)
	for want := 2; want <= 20; want++ {
		if e := s.want("publication", "connecting", "connected", "subscribing", "subscribed", "error"); number(t, e.Data) != want {
			t.Fatalf("got %s, want %d", e.Data, want)
		}
	}
}

// The SDK uses the status of a rejected message to decide whether to reconnect.
func TestEmulationRefusals(t *testing.T) {
	t.Parallel()
	s, nodes := startCluster(t, []string{"n1", "n2", "n3"}, func(c *ws.Config) { c.MaxMessageBytes = 1 << 10 })
	s.mu.Lock()
	s.away = "n3"
	s.mu.Unlock()
	for name, tt := range map[string]struct {
		method, origin, body string
		status               int
		code                 string
	}{
		"a client that is gone":          {"POST", "", `{"node":"n1","session":"s","data":"{}"}`, 404, problem.NotFound},
		"of another node":                {"POST", "", `{"node":"n2","session":"s","data":"{}"}`, 404, problem.NotFound},
		"a node that is gone":            {"POST", "", `{"node":"n3","session":"s","data":"{}"}`, 404, problem.NotFound},
		"no message":                     {"POST", "", `[]`, 422, problem.FieldInvalid},
		"too large":                      {"POST", "", fmt.Sprintf(`{"node":"n1","session":"s","data":%q}`, strings.Repeat("x", 1100)), 413, problem.BodyTooLarge},
		"another method":                 {"GET", "", ``, 405, problem.MethodNotAllowed},
		"a page that may not connect":    {"POST", "https://elsewhere.example", `{}`, 403, problem.OriginNotAllowed},
		"a browser that asks beforehand": {"OPTIONS", "http://127.0.0.1", ``, 204, ""},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			r := must(http.NewRequestWithContext(t.Context(), tt.method, "http://"+nodes[0].addr+ws.PathEmulation, strings.NewReader(tt.body)))
			r.Header.Set("Origin", tt.origin)
			resp := must(http.DefaultClient.Do(r))
			body := string(must(io.ReadAll(resp.Body)))
			_ = resp.Body.Close()
			if resp.StatusCode != tt.status || !strings.Contains(body, tt.code) {
				t.Errorf("%s %s, want %d %s", resp.Status, body, tt.status, tt.code)
			}
		})
	}
}
