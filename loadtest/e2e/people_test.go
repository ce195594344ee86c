package e2e_test

import (
	"context"
	"io"
	"net/http"
	"net/http/cookiejar"
	"strings"
	"testing"
	"time"

	"github.com/wedsync/wedsync/loadtest/nodeproc"
	"github.com/wedsync/wedsync/loadtest/testkit"
	"github.com/wedsync/wedsync/loadtest/vendors"
	"github.com/wedsync/wedsync/loadtest/wsclient"
)

// TestLongPeopleSignInInTheBrowser runs loadtest/js/admin/people.mjs, which starts a real OpenID provider on another site.
func TestLongPeopleSignInInTheBrowser(t *testing.T) {
	testkit.Integration(t)
	t.Parallel()
	ctx := within(t, browserTimeout)
	check := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	addr, err := nodeproc.FreeAddress()
	check(err)
	issuer := "http://" + strings.Replace(addr, "127.0.0.1", "localhost", 1)
	node := newTestNode(t, "--clickhouse", "off", "--set", "portal.accounts=mail", "--set", "api.oidc.issuer="+issuer,
		"--set", "api.oidc.clientId=wedsync", "--set", "api.oidc.clientSecret=a-client-secret", "--set", "api.oidc.domain=lindenhof.test")
	node.start(ctx)
	mail, err := vendors.StartEmail(ctx, vendors.Config{})
	check(err)
	t.Cleanup(func() { check(mail.Close()) })
	in, secrets := mail.Integration("mail")
	check(node.API.Connect(ctx, in, secrets))
	runBrowserSuite(ctx, t, node, map[string]any{"suite": "people", "issuer": issuer, "vendors": map[string]string{"email": mail.URL()}})
	node.stop(ctx)
}

// Each step happens on another node than the one before it.
func TestRemovalEndsLiveConnectionsOnEveryNode(t *testing.T) {
	testkit.Integration(t)
	t.Parallel()
	ctx, cancel := context.WithCancel(within(t, 3*time.Minute))
	defer cancel()
	check := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	cluster := newTestCluster(t, 3, "--clickhouse", "off")
	for _, n := range cluster.Nodes {
		requireTokens(n)
	}
	all := cluster.start(ctx)
	awaitMembers(ctx, t, all...)
	var made struct{ ID, URL string }
	check(all[0].API.Call(ctx, http.MethodPost, "/api/people", map[string]any{"email": "katrin@lindenhof.test", "name": "Katrin", "role": "admin", "quiet": true}, &made))
	check(all[1].API.Call(ctx, http.MethodPost, "/api/people/"+made.ID+"/sign-in-link", nil, &made))
	jar, _ := cookiejar.New(nil) // never fails; it ignores ports
	browser := &http.Client{Jar: jar, CheckRedirect: func(*http.Request, []*http.Request) error { return http.ErrUseLastResponse }}
	get := func(n *testNode, path string, want int) io.Reader {
		t.Helper()
		req, err := http.NewRequestWithContext(ctx, http.MethodGet, n.URL()+path, http.NoBody)
		check(err)
		resp, err := browser.Do(req)
		if check(err); resp.StatusCode != want {
			t.Fatalf("%s: status %d, want %d", path, resp.StatusCode, want)
		}
		t.Cleanup(func() { _ = resp.Body.Close() })
		return resp.Body
	}
	get(all[2], strings.TrimPrefix(made.URL, all[1].URL()), http.StatusOK)
	page := get(all[1], "/admin/people/live", http.StatusOK)
	token, err := io.ReadAll(get(all[1], "/admin/channel/supplier:dashboard:42/token", http.StatusOK))
	check(err)
	socket := all[2].WebSocketURL()
	tail, err := wsclient.Dial(ctx, socket, string(token))
	check(err)
	defer tail.Close()

	check(all[0].API.Call(ctx, http.MethodDelete, "/api/people/"+made.ID, nil, nil))
	for _, n := range all {
		get(n, "/admin/people", http.StatusSeeOther)
	}
	if rest, err := io.ReadAll(page); !strings.Contains(string(rest), "event: signed-out") {
		t.Errorf("the live page ended with %v: %s", err, rest)
	}
	testkit.EventuallyWithin(t, 30*time.Second, "her WebSocket to close before its token expires", func() (bool, bool) { return tail.Connected(), !tail.Connected() })
	if again, err := wsclient.Dial(ctx, socket, string(token)); err == nil {
		t.Error("her token still connects")
		_ = again.Close()
	}
}
