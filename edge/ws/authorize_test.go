package ws_test

import (
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"testing"

	"github.com/centrifugal/centrifuge-go"

	"github.com/wedsync/wedsync/edge/ws"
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
		case r.Header.Get("Cookie") == "session=amelie":
			answer = fmt.Sprintf(`{"result":{"sub":"amelie","channels":[%q]}}`, channel)
		case q.User == "amelie" && q.Channel == "guests:7" && q.Data.Invitation == "i-1":
			answer = `{"result":{"info":{"table":7}}}`
		case q.Channel == "broken":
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
