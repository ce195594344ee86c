package main

import (
	"fmt"
	"io"
	"net/http"
	"net/url"
	"slices"
	"strconv"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/golang-jwt/jwt/v5"
	"github.com/rs/zerolog"
	standardwebhooks "github.com/standard-webhooks/standard-webhooks/libraries/go"

	"github.com/wedsync/wedsync/cmd/wedsync/internal/cli"
	"github.com/wedsync/wedsync/cmd/wedsync/internal/testnode"
	"github.com/wedsync/wedsync/cmd/wedsync/node"
	api "github.com/wedsync/wedsync/edge/client"
	"github.com/wedsync/wedsync/edge/ws"
	"github.com/wedsync/wedsync/loadtest/testkit"
	"github.com/wedsync/wedsync/loadtest/wsclient"
)

// asks sends a request as if a proxy had forwarded it from the given address.
func (d *desk) asks(method, path, from, contentType, body string, header http.Header) (status int, answer string) {
	d.t.Helper()
	req, err := http.NewRequestWithContext(d.t.Context(), method, d.node.URL()+path, strings.NewReader(body))
	if err != nil {
		d.t.Fatal(err)
	}
	if header != nil {
		req.Header = header
	}
	req.Header.Set("Content-Type", contentType)
	req.Header.Set("X-Forwarded-For", from)
	resp, err := http.DefaultTransport.RoundTrip(req) // follows nothing
	if err != nil {
		d.t.Fatal(err)
	}
	defer func() { _ = resp.Body.Close() }()
	text, err := io.ReadAll(resp.Body)
	if err != nil {
		d.t.Fatal(err)
	}
	return resp.StatusCode, string(text)
}

// webhook sends a capacity webhook from the venue's system, signed with secret.
func (d *desk) webhook(id, secret, from string) (status int, answer string) {
	d.t.Helper()
	const body = `{"type":"capacity.changed","data":{"venue_id":"v1","client_id":"c1","capacity":90}}`
	signer, err := standardwebhooks.NewWebhook(secret)
	if err != nil {
		d.t.Fatal(err)
	}
	now := d.node.Now()
	signature, err := signer.Sign(id, now, []byte(body))
	if err != nil {
		d.t.Fatal(err)
	}
	return d.asks(http.MethodPost, "/api/webhooks/venuemaster/barn", from, "application/json", body,
		http.Header{"Webhook-Id": {id}, "Webhook-Timestamp": {strconv.FormatInt(now.Unix(), 10)}, "Webhook-Signature": {signature}})
}

const barn = `
integrations:
  - {id: barn, vendor: venuemaster, owner: {venueId: barn}, channel: "venue:updates:{venueId}", settings: {url: "https://barn.example.com/x"}, secrets: {signing: whsec_MfKQ9r8GKYqrTwjUPD8ILPZIo2LaLaSw}}
`

// Rotation revokes the old secret unless an overlap is set, and disconnect closes a user's connections.
func TestLeakedSecretsAndTokensCanBeRevoked(t *testing.T) {
	t.Parallel()
	d := newBench(t, testnode.RealTime("Claims.Token dates a token by the real time"))
	d.do("apply", "--yes", "-f", d.manifest(barn))
	var secrets []string
	for i, overlap := range []string{"now", "7d", "", "now"} {
		args := []string{"integrations", "secrets", "rotate", "barn", "webhook"}
		if overlap != "" {
			args = append(args, "--overlap", overlap)
		}
		secrets = append(secrets, strings.TrimSpace(d.do(args...)))
		for j, secret := range secrets {
			want := http.StatusUnauthorized
			if j == i || j == i-1 && overlap != "now" {
				want = http.StatusAccepted
			}
			if got, _ := d.webhook(fmt.Sprint("msg_", i, j), secret, "192.0.2.1"); got != want {
				t.Errorf("after rotation %d, with overlap %q, secret %d is answered %d, want %d", i, overlap, j, got, want)
			}
		}
	}
	token, err := api.Claims{User: "mallory", Channels: []string{"**"}}.Token(cli.ReadKey(d.node.Config().Data + "/" + node.TokenKeyFile))
	if err != nil {
		t.Fatal(err)
	}
	conn, err := wsclient.Dial(t.Context(), "ws"+strings.TrimPrefix(d.node.URL(), "http")+ws.Path, token)
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = conn.Close() }()
	if out := d.do("disconnect", "mallory"); !strings.Contains(out, "connections closed for mallory: 1") {
		t.Errorf("told %s", out)
	}
	<-conn.Done()

	d.do("disconnect", "--revoke", "mallory")
	if again, err := wsclient.Dial(t.Context(), "ws"+strings.TrimPrefix(d.node.URL(), "http")+ws.Path, token); err == nil {
		_ = again.Close()
		t.Error("a revoked token is good")
	}
}

// A webhook's data fills in the channel template, but cannot select another owner's channel.
func TestWebhooksStayWithTheirOwner(t *testing.T) {
	t.Parallel()
	d := newBench(t)
	d.do("apply", "--yes", "-f", d.manifest(strings.Replace(strings.Replace(barn, "venueId: barn", "supplierId: v7", 1), "venue:updates:", "supplier:dashboard:", 1)))
	secret := strings.TrimSpace(d.do("integrations", "secrets", "rotate", "barn", "webhook"))
	if status, answer := d.webhook("msg_1", secret, ""); status != http.StatusForbidden || !strings.Contains(answer, "supplierId v1") {
		t.Errorf("to another supplier's channel: %d %s", status, answer)
	}
	if left, err := d.node.Journal.History(t.Context(), "supplier:dashboard:v1", 0, 10); err != nil || len(left) != 0 {
		t.Errorf("there are %d events, %v", len(left), err)
	}
}

// Behind a proxy, audit records have the caller's address for the API, the admin page and webhooks.
func TestAuditRecordsHaveTheCallersAddress(t *testing.T) {
	t.Parallel()
	c := testConfig(t)
	c.WS.TrustedProxies = []string{"127.0.0.0/8"}
	d := &desk{t: t, node: startNode(t, c)}
	d.do("apply", "--yes", "-f", d.manifest(barn))
	d.asks(http.MethodGet, "/api/mappings", "198.51.100.7, 192.0.2.1", "", "", http.Header{"Authorization": {"Bearer wsk_0123456789_guess"}})
	d.asks(http.MethodPost, "/admin/sign-in", "192.0.2.2", "application/x-www-form-urlencoded", url.Values{"key": {"wsk_abcdefghij_guess"}}.Encode(), nil)
	d.webhook("msg_1", "whsec_MfKQ9r8GKYqrTwjUPD8ILPZIo2LaLaSx", "192.0.2.3")
	d.asks(http.MethodPost, "/api/integrations/barn/pause", "192.0.2.4", "application/json", `{"reason":"x"}`, http.Header{"Authorization": {"Bearer " + cli.ReadKey(d.node.Config().Data+"/"+node.APIKeyFile)}})
	want := []string{"192.0.2.1 key.refuse 0123456789", "192.0.2.2 key.refuse abcdefghij", "192.0.2.3 webhook.receive barn", "192.0.2.4 integration.pause barn"}
	got := testkit.Eventually(t, "four audit records", func() (got []string, ok bool) {
		entries, err := d.node.Journal.Records(t.Context(), 0, 100, time.Millisecond)
		if err != nil {
			t.Fatal(err)
		}
		for _, e := range entries {
			if a := e.Record.Audit; a != nil && a.From != "127.0.0.1" {
				got = append(got, a.From+" "+a.Action+" "+a.Target)
			}
		}
		return got, len(got) >= len(want)
	})
	if slices.Sort(got); !slices.Equal(got, want) {
		t.Errorf("recorded %q, want %q", got, want)
	}
}

// signedIn signs in to the admin page and returns the session cookie.
func (d *desk) signedIn() http.Header {
	d.t.Helper()
	browser := http.Client{CheckRedirect: func(*http.Request, []*http.Request) error { return http.ErrUseLastResponse }}
	resp, err := browser.PostForm(d.node.URL()+"/admin/sign-in", url.Values{"key": {cli.ReadKey(d.node.Config().Data + "/" + node.APIKeyFile)}})
	if err != nil {
		d.t.Fatal(err)
	}
	_ = resp.Body.Close()
	cookies := resp.Cookies()
	if len(cookies) != 1 {
		d.t.Fatalf("signing in is answered %d %v", resp.StatusCode, resp.Header)
	}
	return http.Header{"Cookie": {cookies[0].Name + "=" + cookies[0].Value}}
}

// logWatcher is a log writer that closes ch when a line contains has.
type logWatcher struct {
	has  string
	once sync.Once
	ch   chan struct{}
}

func (l *logWatcher) Write(line []byte) (int, error) {
	if strings.Contains(string(line), l.has) {
		l.once.Do(func() { close(l.ch) })
	}
	return len(line), nil
}

// The API, the admin page and the node's log all warn about an integration without TLS. The integration is
// paused, so nothing is sent.
func TestUnencryptedIntegrationIsReported(t *testing.T) {
	t.Parallel()
	log := &logWatcher{has: `"to":["http://10.1.2.3"]`, ch: make(chan struct{})}
	c := testConfig(t)
	c.Logger = zerolog.New(log)
	n := startNode(t, c)
	d := &desk{t: t, node: n}
	d.do("apply", "--yes", "-f", d.manifest(`
integrations:
  - {id: plans, vendor: eventplanning, everybody: true, paused: {reason: x}, settings: {url: "http://10.1.2.3/x"}, secrets: {signing: whsec_MfKQ9r8GKYqrTwjUPD8ILPZIo2LaLaSw}}
mappings:
  - {id: all, pattern: "couple:*", targets: [{integration: plans}]}
`))
	if out := d.do("integrations", "show", "plans"); !strings.Contains(out, "http://10.1.2.3 without TLS") {
		t.Errorf("it is shown as %s", out)
	}
	if _, page := d.asks(http.MethodGet, "/admin/integration/plans?tab=settings", "", "", "", d.signedIn()); !strings.Contains(page, "http://10.1.2.3 without TLS") {
		t.Errorf("its page is %s", page)
	}
	d.do("publish", "couple:c1", "timeline.updated", timeline)
	select {
	case <-log.ch:
	case <-time.After(testkit.Timeout):
		t.Error("the node logged no warning")
	}
}

// The optional strict settings apply to integrations, the admin page and WebSocket clients.
func TestStricterSettings(t *testing.T) {
	t.Parallel()
	c := testConfig(t)
	c.API.SessionIdle, c.WS.MaxTokenAge, c.Delivery.RequireTLS = time.Nanosecond, time.Hour, true
	d := &desk{t: t, node: startNode(t, c)}
	// The integration is disabled, so nothing calls it. The API still reports why it could not work.
	d.do("apply", "--yes", "-f", d.manifest(`
integrations:
  - {id: plain, vendor: eventplanning, everybody: true, unencrypted: true, disabled: true, settings: {url: "http://plans.example.com/x"}, secrets: {signing: whsec_MfKQ9r8GKYqrTwjUPD8ILPZIo2LaLaSw}}
`))
	if out := d.do("integrations", "show", "plain"); !strings.Contains(out, "delivery.requireTLS") {
		t.Errorf("an integration without TLS is shown as %s", out)
	}
	if status, _ := d.asks(http.MethodGet, "/admin/channels", "", "", "", d.signedIn()); status != http.StatusSeeOther {
		t.Errorf("an idle session: %d", status)
	}
	for made, want := range map[time.Duration]bool{0: true, 2 * time.Hour: false} {
		token, err := jwt.NewWithClaims(jwt.SigningMethodHS256, jwt.MapClaims{"sub": "u", "iat": d.node.Now().Add(-made).Unix()}).SignedString([]byte(cli.ReadKey(c.Data + "/" + node.TokenKeyFile)))
		if err != nil {
			t.Fatal(err)
		}
		conn, err := wsclient.Dial(t.Context(), "ws"+strings.TrimPrefix(d.node.URL(), "http")+ws.Path, token)
		if (err == nil) != want {
			t.Errorf("a token without an end, of %s ago: %v", made, err)
		}
		if err == nil {
			_ = conn.Close()
		}
	}
}
