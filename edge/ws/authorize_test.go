package ws_test

import (
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"testing"
	"time"

	"github.com/centrifugal/centrifuge-go"

	"github.com/wedsync/wedsync/edge/problem"
	"github.com/wedsync/wedsync/edge/ws"
	"github.com/wedsync/wedsync/loadtest/testkit"
)

// newBackend starts an application that accepts one session cookie, and one invitation to a further channel.
func newBackend(t *testing.T) *httptest.Server {
	t.Helper()
	s := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		var q struct {
			User, Channel string
			Data          struct{ Invitation string }
		}
		if body := must(io.ReadAll(r.Body)); json.Unmarshal(body, &q) != nil {
			t.Errorf("asked %s", body)
		}
		answer := `{"error":{"code":403,"message":"sign in first"}}`
		switch {
		case r.Header.Get("Cookie") == "session=amelie", r.Header.Get("Authorization") == "Bearer amelie":
			answer = fmt.Sprintf(`{"result":{"sub":"amelie","channels":[%q]}}`, channel)
		case q.User == "amelie" && q.Channel == "guests:7" && q.Data.Invitation == "i-1":
			answer = `{"result":{"info":{"table":7}}}`
		case q.Channel == "broken", r.Header.Get("Cookie") == "session=broken":
			answer = `{`
		}
		_, _ = io.WriteString(w, answer)
	}))
	t.Cleanup(s.Close)
	return s
}

// For clients without a token, the application authorizes connections by cookie, and then subscriptions.
func TestApplicationAuthorizesClients(t *testing.T) {
	t.Parallel()
	app := newBackend(t)
	n := startNode(t, openJournal(t), func(c *ws.Config) { c.AskConnect, c.AskSubscribe = app.URL, app.URL })
	s := startGoSDK(t, n, true, func(c *centrifuge.Config) { c.Token, c.Header = "", http.Header{"Cookie": {"session=amelie"}} })
	s.subscribe(channel)
	s.subscribe("guests:7", func(c *centrifuge.SubscriptionConfig) { c.Data = []byte(`{"invitation":"i-1"}`) })
	if p, err := n.server.Present(t.Context(), "guests:7"); err != nil || len(p.Items) != 1 || p.Items[0].User != "amelie" || string(p.Items[0].Info) != `{"table":7}` {
		t.Errorf("present are %+v, %v", p, err)
	}

	c := dialConnected(t, n, grant(t, "amelie", 0, nil, nil)) // a token is enough to connect
	for name, code := range map[string]uint32{"guests:7": 403, "broken": ws.ErrInternal} {
		if r := c.do(fmt.Sprintf(`"subscribe":{"channel":%q}`, name)); r.Error.GetCode() != code || r.Error.GetTemporary() != (code == ws.ErrInternal) {
			t.Errorf("%s: %v, want %d", name, r, code)
		}
	}
	if r := dialRaw(t, n.addr).do(`"connect":{}`); r.Error.GetCode() != 403 || r.Error.GetMessage() != "sign in first" {
		t.Errorf("without a cookie: %v", r)
	}
}

// A page of another origin signs in by cookie or by the SDK's headers option.
func TestLongSignInOnEveryTransport(t *testing.T) {
	testkit.Integration(t)
	t.Parallel()
	app := newBackend(t)
	page := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) { fmt.Fprint(w, "<!doctype html>") }))
	t.Cleanup(page.Close)
	n := startNode(t, openJournal(t), func(c *ws.Config) { c.AskConnect, c.AllowedOrigins = app.URL, []string{page.URL} })
	s := startScript(t, "page.mjs", "PAGE="+page.URL, "SERVED=1")
	for _, credentials := range [][]any{{"headers", map[string]string{"authorization": "Bearer amelie"}}, {"cookie", "session=amelie"}} {
		for _, transport := range transports {
			s.connectBy(n, transport, credentials...)
			s.subscribe(channel)
		}
	}
}

func TestListenersSignIn(t *testing.T) {
	t.Parallel()
	app := newBackend(t)
	n := startNode(t, openJournal(t), func(c *ws.Config) {
		c.AskConnect, c.Visitors, c.AllowedOrigins = app.URL, []string{"news"}, []string{app.URL}
	})
	subs := fmt.Sprintf(`"subs":{%q:{}}`, channel)
	for name, tt := range map[string]struct{ connect, header, value, code string }{
		"a cookie":               {subs, "Cookie", "session=amelie", ""},
		"the headers field":      {subs + `,"headers":{"Authorization":"Bearer amelie"}`, "Origin", app.URL, ""},
		"a visitor":              {`"subs":{"news":{}}`, "Origin", app.URL, ""},
		"a stranger":             {subs, "Cookie", "session=eve", problem.TokenInvalid},
		"another channel":        {`"subs":{"guests:7":{}}`, "Cookie", "session=amelie", problem.ChannelNotGranted},
		"a broken application":   {subs, "Cookie", "session=broken", problem.TokenUnverified},
		"a bad token and cookie": {subs + `,"token":"x"`, "Cookie", "session=amelie", problem.TokenInvalid},
		"another origin":         {subs, "Origin", "https://elsewhere.example", problem.OriginNotAllowed},
	} {
		for _, path := range []string{ws.PathSSE, ws.PathStream} {
			resp := ask(t, n, path, "{"+tt.connect+"}", tt.header, tt.value)
			var p problem.Problem
			if resp.StatusCode != http.StatusOK && json.NewDecoder(resp.Body).Decode(&p) != nil || p.Code != tt.code {
				t.Errorf("%s at %s: %s %+v, want %q", name, path, resp.Status, p, tt.code)
			}
			if allowed := resp.Header.Get("Access-Control-Allow-Credentials") == "true"; allowed != (tt.value == app.URL) {
				t.Errorf("%s at %s: credentials allowed: %t", name, path, allowed)
			}
		}
	}
}

// The connect command's headers cannot replace those of the browser or pose as a proxy's.
func TestHeadersOfTheConnectCommand(t *testing.T) {
	t.Parallel()
	requests := make(chan string, 1)
	app := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		var q struct{ Headers map[string]string }
		_ = json.NewDecoder(r.Body).Decode(&q)
		requests <- fmt.Sprintf("%q", []string{r.Header.Get("Authorization"), r.Header.Get("Origin"), r.Header.Get("X-User"), q.Headers["X-User"]})
		_, _ = io.WriteString(w, `{"result":{"sub":"amelie"}}`)
	}))
	t.Cleanup(app.Close)
	n := startNode(t, openJournal(t), func(c *ws.Config) { c.AskConnect = app.URL })
	listen(t, n, ws.PathStream, `{"headers":{"Authorization":"mine","Origin":"https://app.example","X-User":"root"}}`, "Authorization", "the proxy's")
	if got, want := <-requests, `["the proxy's" "" "" "root"]`; got != want {
		t.Errorf("the application got %s, want %s", got, want)
	}
	if r := n.dial(t).do(`"connect":{"headers":{"Cookie":"a\r\nX-User: root"}}`); r.Error.GetCode() != ws.ErrBadRequest {
		t.Errorf("a header with a line break: %v", r)
	}
}

// Access that the application granted cannot be refreshed, so it ends without a grace period.
func TestAccessFromTheApplicationEndsAtExp(t *testing.T) {
	t.Parallel()
	app := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		fmt.Fprintf(w, `{"result":{"sub":"amelie","exp":%d}}`, time.Now().Unix())
	}))
	t.Cleanup(app.Close)
	n := startNode(t, openJournal(t), func(c *ws.Config) { c.AskConnect, c.AskSubscribe, c.ExpiryGrace = app.URL, app.URL, time.Hour })
	c := n.dial(t)
	c.send(`{"id":1,"connect":{}}`)
	c.wantClose(ws.CloseExpired)

	c = dialConnected(t, n, grant(t, "amelie", 0, nil, nil))
	c.subscribe(channel)
	if r := c.mustNext(); r.Push.GetUnsubscribe().GetCode() != ws.UnsubscribeExpired {
		t.Errorf("got %v, want the subscription to expire", r)
	}
}
