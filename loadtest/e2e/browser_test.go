package e2e_test

import (
	"context"
	"encoding/json"
	"net/http"
	"net/http/httptest"
	"net/url"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/wedsync/wedsync/loadtest/testkit"
)

// page is a couple's web page. It subscribes to a channel with the unmodified centrifuge SDK and with
// EventSource, and reports what it receives to the test.
const page = `<!doctype html>
<meta charset="utf-8">
<title>Wedding</title>
<ol id="seen"></ol>
<script src="/centrifuge.js"></script>
<script>
  const report = (what) => fetch('/report', {method: 'POST', body: JSON.stringify(what)});
  const query = new URLSearchParams(location.search);
  const client = new Centrifuge(query.get('node'));
  client.on('error', (c) => report({event: 'error', text: c.error.message}));
  client.on('disconnected', (c) => report({event: 'disconnected', text: c.reason}));
  const sub = client.newSubscription(query.get('channel'));
  sub.on('subscribed', () => report({event: 'subscribed'}));
  sub.on('publication', (c) => {
    const item = document.createElement('li');
    item.textContent = c.data.id + ' ' + c.data.type + ' ' + c.data.payload.ceremonyTime;
    document.getElementById('seen').append(item);
    report({event: 'shown', text: document.getElementById('seen').innerText});
  });
  sub.subscribe();
  client.connect();
  const connect = {subs: {[query.get('channel')]: {}}};
  const node = query.get('node').replace('ws', 'http').replace('websocket', 'uni_sse');
  const events = new EventSource(node + '?cf_connect=' + encodeURIComponent(JSON.stringify(connect)));
  events.onmessage = (e) => {
    const push = JSON.parse(e.data);
    const came = push.connect ? push.connect.subs[query.get('channel')].publications || [] : push.pub ? [push.pub] : [];
    if (push.connect) report({event: 'listening'});
    for (const pub of came) report({event: 'heard', text: pub.data.id});
  };
</script>
`

// pageReport is an event that the page reports to the test.
type pageReport struct{ Event, Text string }

// pageServer serves the page and collects its reports.
func pageServer(t *testing.T) (*httptest.Server, <-chan pageReport) {
	t.Helper()
	testkit.Need(t, testkit.NodeJS, testkit.Chromium)
	sdk := filepath.Join("..", "js", "node_modules", "centrifuge", "dist", "centrifuge.js")
	reports := make(chan pageReport, 1000)
	mux := http.NewServeMux()
	mux.HandleFunc("GET /{$}", func(w http.ResponseWriter, _ *http.Request) {
		w.Header().Set("Content-Type", "text/html; charset=utf-8")
		_, _ = w.Write([]byte(page))
	})
	mux.HandleFunc("GET /centrifuge.js", func(w http.ResponseWriter, r *http.Request) { http.ServeFile(w, r, sdk) })
	mux.HandleFunc("POST /report", func(_ http.ResponseWriter, r *http.Request) {
		var what pageReport
		if err := json.NewDecoder(r.Body).Decode(&what); err != nil {
			what = pageReport{"unreadable", err.Error()}
		}
		select {
		case reports <- what:
		default: // a page that cannot connect reports errors endlessly
		}
	})
	server := httptest.NewServer(mux)
	t.Cleanup(server.Close)
	return server, reports
}

// browse opens a URL in a headless browser, which is closed when the test finishes.
func browse(t *testing.T, address string) {
	t.Helper()
	chromium, err := exec.LookPath("chromium-headless-shell")
	if err != nil {
		chromium, err = exec.LookPath("chromium")
	}
	if err != nil {
		t.Fatalf("Chromium is missing (%v); run: make deps", err)
	}
	profile := t.TempDir()
	output, err := os.Create(filepath.Join(t.TempDir(), "chromium"))
	if err != nil {
		t.Fatal(err)
	}
	cmd := exec.Command(
		chromium, "--headless", "--no-sandbox", "--disable-gpu", "--disable-quic", "--no-first-run", "--disable-background-networking",
		"--disable-component-update", "--disable-sync", "--disable-dev-shm-usage", "--user-data-dir="+profile, "--remote-debugging-port=0", address,
	)
	cmd.Stdout, cmd.Stderr = output, output
	cmd.SysProcAttr = &syscall.SysProcAttr{Setpgid: true}
	if err := cmd.Start(); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		_ = syscall.Kill(-cmd.Process.Pid, syscall.SIGKILL) // the process group contains only this browser's processes
		_ = cmd.Wait()
		_ = output.Close()
		if text, err := os.ReadFile(output.Name()); err == nil && t.Failed() {
			t.Logf("Chromium wrote: %.4000s", text)
		}
	})
}

// awaitReports waits until the page has reported all the given events, in any order, and returns their texts.
func awaitReports(ctx context.Context, t *testing.T, reports <-chan pageReport, events ...string) map[string]string {
	t.Helper()
	heard := map[string]string{}
	var others []pageReport
	for len(heard) < len(events) {
		select {
		case what := <-reports:
			if slices.Contains(events, what.Event) {
				heard[what.Event] = what.Text
			} else {
				others = append(others, what)
			}
		case <-ctx.Done():
			t.Fatalf("the page did not report all of %q: %v; it reported %v and %v", events, ctx.Err(), heard, others)
		}
	}
	return heard
}

// TestLongBrowserReceivesPublishedEvents checks that an event from "wedsync publish" reaches a web page, both over a
// compressed WebSocket and as a server-sent event, before and after a restart. A page from an origin that is not
// allowed receives nothing.
func TestLongBrowserReceivesPublishedEvents(t *testing.T) {
	testkit.Integration(t)
	t.Parallel()
	ctx := within(t, 3*time.Minute)
	server, reports := pageServer(t)
	stranger, strangerReports := pageServer(t)
	node := newTestNode(t, "--clickhouse", "off", "--set", "ws.origins="+server.URL, "--set", "ws.deflate=true")
	node.start(ctx)
	query := url.Values{"node": {node.WebSocketURL()}, "channel": {"journey:milestone:c1"}}.Encode()
	browse(t, server.URL+"/?"+query)
	browse(t, stranger.URL+"/?"+query)
	awaitReports(ctx, t, reports, "subscribed", "listening")
	awaitReports(ctx, t, strangerReports, "error")

	shows := ""
	publish := func(id string) {
		t.Helper()
		got := wedsync(ctx, t, "publish", "journey:milestone:c1", "timeline.updated",
			testkit.NextYear(`{"coupleId":"c1","ceremonyTime":"YYYY-06-12T16:00:00+02:00"}`), "--json", "--id", id, "--addr", node.URL(), "--data", node.Dir)
		var receipt struct{ ID string }
		if err := json.Unmarshal([]byte(got.stdout), &receipt); got.code != 0 || err != nil || receipt.ID != id {
			t.Fatalf("wedsync publish: %+v", got)
		}
		shows = strings.TrimSpace(shows + "\n" + id + testkit.NextYear(" timeline.updated YYYY-06-12T16:00:00+02:00"))
		if texts := awaitReports(ctx, t, reports, "shown", "heard"); texts["shown"] != shows || texts["heard"] != id {
			t.Errorf("the page shows %q and EventSource received %q, want %q and %q", texts["shown"], texts["heard"], shows, id)
		}
	}
	publish("evt-browser")
	node.Kill()
	node.start(ctx)
	publish("evt-after")
	for range len(strangerReports) {
		if what := <-strangerReports; what.Event != "error" && what.Event != "disconnected" {
			t.Errorf("the page from the other origin reported %+v", what)
		}
	}
	node.stop(ctx)
}
