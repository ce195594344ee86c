package main

import (
	"bufio"
	"context"
	"encoding/json"
	"fmt"
	"io"
	"net"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/rs/zerolog"

	"github.com/wedsync/wedsync/cluster/journal"
	"github.com/wedsync/wedsync/cmd/wedsync/node"
	"github.com/wedsync/wedsync/edge"
	"github.com/wedsync/wedsync/edge/ingest"
)

// testConfig is of a node on a free port with a folder of its own and without ClickHouse.
func testConfig(t *testing.T) node.Config {
	t.Helper()
	c := node.Config{}.WithDefaults()
	c.Node.Name, c.Data, c.HTTP.Addr, c.ClickHouse.DSN = "test", t.TempDir(), "127.0.0.1:0", node.ClickHouseOff
	return c
}

func startNode(t *testing.T, c node.Config) *node.Node {
	t.Helper()
	c.Logger = zerolog.New(zerolog.NewTestWriter(t))
	n, err := node.Start(t.Context(), c)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		if err := n.Close(); err != nil {
			t.Error(err)
		}
		http.DefaultClient.CloseIdleConnections()
	})
	return n
}

func get(t *testing.T, url string) (int, string) {
	t.Helper()
	resp, err := http.Get(url)
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = resp.Body.Close() }()
	body, err := io.ReadAll(resp.Body)
	if err != nil {
		t.Fatal(err)
	}
	return resp.StatusCode, string(body)
}

// waitReady asks until the node is ready, or degraded; holding its shards takes it a moment.
func waitReady(t *testing.T, url string) edge.Readiness {
	t.Helper()
	return waitReadiness(t, url, func(edge.Readiness) bool { return true })
}

// waitReadiness asks until the node is ready and says what is wanted of it.
func waitReadiness(t *testing.T, url string, is func(edge.Readiness) bool) edge.Readiness {
	t.Helper()
	deadline := time.After(within)
	tick := time.NewTicker(5 * time.Millisecond)
	defer tick.Stop()
	for {
		var r edge.Readiness
		status, body := get(t, url+"/readyz")
		if err := json.Unmarshal([]byte(body), &r); err != nil {
			t.Fatalf("%s: %v", body, err)
		}
		if status == http.StatusOK && is(r) {
			return r
		}
		select {
		case <-tick.C:
		case <-deadline:
			t.Fatalf("not as wanted: %s", body)
		}
	}
}

func TestNodeServes(t *testing.T) {
	t.Parallel()
	n := startNode(t, testConfig(t))
	r := waitReady(t, n.URL())
	for name, want := range map[string]edge.ComponentState{"log": {Status: "ok"}, "shards": {Status: "ok"}, "clickhouse": {Status: "degraded", Detail: "off: records wait in the log, which keeps the newest"}} {
		if r.Components[name] != want {
			t.Errorf("%s is %+v, want %+v", name, r.Components[name], want)
		}
	}
	if status, body := get(t, n.URL()+"/healthz"); status != http.StatusOK || body != "ok\n" {
		t.Errorf("healthz: %d %q", status, body)
	}
	status, body := get(t, n.URL()+"/metrics")
	for _, name := range []string{"go_goroutines", "process_resident_memory_bytes", "wedsync_build_info{", "wedsync_ingest_append_seconds", "wedsync_ws_connections"} {
		if status != http.StatusOK || !strings.Contains(body, "\n"+name) {
			t.Errorf("metrics: %d, without %s", status, name)
		}
	}
	if status, body := get(t, n.URL()+"/api/webhooks/slack/nobody"); status != http.StatusUnauthorized || !strings.Contains(body, "signature_invalid") {
		t.Errorf("webhooks: %d %s", status, body)
	}
	for _, key := range []string{node.APIKeyFile, node.TokenKeyFile, node.MasterKeyFile} {
		if info, err := os.Stat(filepath.Join(n.Config().Data, key)); err != nil || info.Mode().Perm() != 0o600 {
			t.Errorf("%s: %v, %v", key, info, err)
		}
	}
}

func TestNodeKeepsItsKeysAndItsLog(t *testing.T) {
	t.Parallel()
	c := testConfig(t)
	c.HTTP.Addr = "127.0.0.1:0"
	first, err := node.Start(t.Context(), c)
	if err != nil {
		t.Fatal(err)
	}
	receipt, err := first.Ingest.Publish(t.Context(), ingest.Draft{Channel: "a:b", Type: "x.y", Payload: []byte(`{"n":1}`), Source: "api"})
	if err != nil {
		t.Fatal(err)
	}
	token := readKey(filepath.Join(c.Data, node.TokenKeyFile))
	if err := first.Close(); err != nil {
		t.Fatal(err)
	}
	if err := first.Close(); err != nil { // twice is no error
		t.Fatal(err)
	}
	second := startNode(t, c)
	if !second.APIKey().Equal(first.APIKey()) || readKey(filepath.Join(c.Data, node.TokenKeyFile)) != token || second.Journal.Epoch() != first.Journal.Epoch() {
		t.Error("a restart changed keys or log")
	}
	if ev, err := second.Journal.EventAt(t.Context(), receipt.Seq); err != nil || ev.ID != receipt.ID {
		t.Errorf("the event is gone: %+v, %v", ev, err)
	}
}

func TestNodeDoesNotStart(t *testing.T) {
	t.Parallel()
	running := startNode(t, testConfig(t))
	for name, c := range map[string]struct {
		change func(*node.Config)
		want   string
	}{
		"the folder is in use":       {func(c *node.Config) { c.Data = running.Config().Data }, journal.ErrLocked.Error()},
		"the port is in use":         {func(c *node.Config) { c.HTTP.Addr = strings.TrimPrefix(running.URL(), "http://") }, "address already in use"},
		"the master key is gone":     {func(c *node.Config) { c.Secrets.MasterKeyFile = "/does/not/exist" }, "secrets.masterKeyFile: /does/not/exist is not there"},
		"the folder is no folder":    {func(c *node.Config) { c.Data = filepath.Join(running.Config().Data, node.APIKeyFile) }, "not a directory"},
		"no NATS server is there":    {func(c *node.Config) { c.Log.URL = "nats://127.0.0.1:1" }, "nats://127.0.0.1:1"},
		"a network is none":          {func(c *node.Config) { c.Delivery.AllowPrivate = []string{"x"} }, "delivery.allowPrivate"},
		"the breaker makes no sense": {func(c *node.Config) { c.Delivery.BreakerFailures = -1 }, "breaker"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			cfg := testConfig(t)
			c.change(&cfg)
			n, err := node.Start(t.Context(), cfg)
			if err == nil || !strings.Contains(err.Error(), c.want) {
				t.Errorf("started with %v, want %q", err, c.want)
				if err == nil {
					_ = n.Close()
				}
			}
		})
	}
}

func TestAnEmptyKeyFileIsNotTaken(t *testing.T) {
	t.Parallel()
	c := testConfig(t)
	path := filepath.Join(c.Data, node.APIKeyFile)
	if err := os.WriteFile(path, []byte("\n"), 0o600); err != nil {
		t.Fatal(err)
	}
	if _, err := node.Start(t.Context(), c); err == nil || !strings.Contains(err.Error(), path+" is empty") {
		t.Errorf("got %v", err)
	}
}

// serving runs "wedsync serve" until ctx ends and returns its address once it serves.
func serving(ctx context.Context, t *testing.T, args ...string) (addr string, ended <-chan int) {
	t.Helper()
	logs, out := io.Pipe()
	code := make(chan int, 1)
	go func() {
		code <- command(ctx, append([]string{"serve", "--addr=127.0.0.1:0", "--log-format=json"}, args...), world{stdin: strings.NewReader(""), stdout: io.Discard, stderr: out})
		_ = out.Close()
	}()
	found := make(chan string, 1)
	message := make(chan []string, 1) // its last words
	go func() {
		defer close(found)
		var last []string
		for lines := bufio.NewReader(logs); ; {
			text, err := lines.ReadString('\n') // of any length: a node whose log is not read stands still
			if err != nil {
				message <- last
				return
			}
			last = append(last[max(0, len(last)-50):], text)
			var line struct{ Addr, Message string }
			if json.Unmarshal([]byte(text), &line) == nil && line.Message == "serving" {
				found <- line.Addr
			}
		}
	}()
	t.Cleanup(func() {
		if t.Failed() {
			t.Logf("the node's last words:\n%.20000s", strings.Join(<-message, ""))
		}
	})
	select {
	case addr = <-found:
	case <-time.After(2 * time.Minute):
	}
	if addr == "" {
		t.Fatal("it does not serve")
	}
	return addr, code
}

// waitMetric asks until the metrics have the line.
func waitMetric(t *testing.T, addr, line string) {
	t.Helper()
	tick := time.NewTicker(5 * time.Millisecond)
	defer tick.Stop()
	deadline := time.After(2 * time.Minute)
	for {
		if _, body := get(t, addr+"/metrics"); strings.Contains(body, "\n"+line+"\n") {
			return
		}
		select {
		case <-tick.C:
		case <-deadline:
			t.Fatalf("the metrics never showed %s", line)
		}
	}
}

func TestServeEndsInOrder(t *testing.T) {
	t.Parallel()
	data := t.TempDir()
	ctx, stop := context.WithCancel(t.Context())
	defer stop()
	addr, ended := serving(ctx, t, "--data", data, "--clickhouse=off", "--name=n1", "--set=shutdown=5s", "--allow-public", "--log-level=info")
	if got := wedsync(t, "tail", "a:b", "--addr", addr, "--data", t.TempDir()); got.code != exitFailed || !strings.Contains(got.errors, "invalid token") {
		t.Errorf("tail without a key: %+v", got)
	}
	stop()
	if code := <-ended; code != exitOK {
		t.Errorf("serve ended with %d", code)
	}
	http.DefaultClient.CloseIdleConnections()
}

// The file of --ready-file has the address of a node that is ready, and is gone with the node.
func TestReadyFile(t *testing.T) {
	t.Parallel()
	ctx, stop := context.WithCancel(t.Context())
	defer stop()
	path := filepath.Join(t.TempDir(), "ready")
	addr, ended := serving(ctx, t, "--data", t.TempDir(), "--clickhouse=off", "--ready-file", path)
	tick := time.NewTicker(5 * time.Millisecond)
	defer tick.Stop()
	for text := ""; text != addr+"\n"; <-tick.C {
		if raw, err := os.ReadFile(path); err == nil {
			text = string(raw)
		} else if t.Context().Err() != nil {
			t.Fatal(err)
		}
	}
	if status, body := get(t, addr+"/readyz"); status != http.StatusOK {
		t.Errorf("the node that says it is ready answers %d %s", status, body)
	}
	stop()
	if code := <-ended; code != exitOK {
		t.Errorf("serve ended with %d", code)
	}
	if _, err := os.Stat(path); !os.IsNotExist(err) {
		t.Errorf("the file is there still: %v", err)
	}
	http.DefaultClient.CloseIdleConnections()
}

func publishOn(t *testing.T, n *node.Node, channel, payload string) uint64 {
	t.Helper()
	receipt, err := n.Ingest.Publish(t.Context(), ingest.Draft{Channel: channel, Type: "timeline.updated", Payload: []byte(payload), Source: "api"})
	if err != nil {
		t.Fatal(err)
	}
	return receipt.Seq
}

func TestTailPrintsThePastAndWhatComes(t *testing.T) {
	t.Parallel()
	n := startNode(t, testConfig(t))
	for _, payload := range []string{`{"n":1}`, `{"n":2}`, `{"n":3}`} {
		publishOn(t, n, "a:b", payload)
	}
	out, write := io.Pipe()
	ended := make(chan int, 1)
	go func() {
		ended <- command(t.Context(), []string{"tail", "a:b", "--last=2", "--count=3", "--json", "--addr", n.URL(), "--data", n.Config().Data},
			world{stdin: strings.NewReader(""), stdout: write, stderr: io.Discard})
		_ = write.Close()
	}()
	lines := bufio.NewScanner(out)
	for i, want := range []string{`{"n":2}`, `{"n":3}`, `{"n":4}`} {
		if i == 2 {
			publishOn(t, n, "a:other", `{"n":0}`)
			publishOn(t, n, "a:b", want)
		}
		var line struct {
			Seq   uint64
			Event struct {
				Channel string
				Payload json.RawMessage
			}
		}
		if !lines.Scan() || json.Unmarshal(lines.Bytes(), &line) != nil || line.Event.Channel != "a:b" || string(line.Event.Payload) != want {
			t.Errorf("line %d is %s, want %s", i, lines.Text(), want)
		}
	}
	if code := <-ended; code != exitOK || lines.Scan() {
		t.Errorf("ended with %d, and then %q", code, lines.Text())
	}
}

func TestTailFollowsAPattern(t *testing.T) {
	t.Parallel()
	n := startNode(t, testConfig(t))
	ended := make(chan result, 1)
	go func() {
		ended <- wedsyncWith(t.Context(), nil, strings.NewReader(""), "tail", "a:*", "--last=5", "--count=1", "--addr", n.URL(), "--data", n.Config().Data)
	}()
	waitMetric(t, n.URL(), "wedsync_ws_subscriptions 1")
	seq := publishOn(t, n, "a:c", "{\"text\":\"x\"}")
	got := <-ended
	want := fmt.Sprintf("  %d  a:c  timeline.updated  api  {\"text\":\"x\"}\n", seq)
	if got.code != exitOK || !strings.HasSuffix(got.out, want) {
		t.Errorf("%+v, want %q", got, want)
	}
}

func TestTailSaysThatAPatternMayHaveMissedSomething(t *testing.T) {
	t.Parallel()
	n := startNode(t, testConfig(t))
	through, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer through.Close()
	conns := make(chan net.Conn, 9)
	go func() {
		for {
			conn, err := through.Accept()
			if err != nil {
				return
			}
			node, err := net.Dial("tcp", strings.TrimPrefix(n.URL(), "http://"))
			if err != nil {
				t.Error(err)
				return
			}
			conns <- conn
			go func() { _, _ = io.Copy(node, conn); node.Close() }()
			go func() { _, _ = io.Copy(conn, node); conn.Close() }()
		}
	}()
	out, stdout := io.Pipe()
	lines := make(chan string)
	go func() {
		defer close(lines)
		for in := bufio.NewScanner(out); in.Scan(); {
			lines <- in.Text()
		}
	}()
	go func() {
		args := []string{"tail", "a:*", "--count=2", "--addr", "http://" + through.Addr().String(), "--data", n.Config().Data}
		if code := command(t.Context(), args, world{stdin: strings.NewReader(""), stdout: stdout, stderr: io.Discard}); code != exitOK {
			t.Errorf("it ended with %d", code)
		}
		_ = stdout.Close()
	}()
	waitMetric(t, n.URL(), "wedsync_ws_subscriptions 1")
	publishOn(t, n, "a:c", `{}`)
	if line := <-lines; !strings.Contains(line, "a:c") {
		t.Errorf("before it broke: %s", line)
	}
	for range len(conns) { // on a busy machine the first may have been given up
		(<-conns).Close()
	}
	tick := time.NewTicker(10 * time.Millisecond)
	defer tick.Stop()
	for { // until it is back
		select {
		case line := <-lines:
			if line != "a:*: the connection had broken; what came meanwhile is not shown" {
				t.Errorf("after it broke: %s", line)
			}
			publishOn(t, n, "a:c", `{}`) // with which it ends
			for range lines {
			}
			return
		case <-tick.C:
			publishOn(t, n, "a:c", `{}`)
		}
	}
}

func TestTailEndsWhenToldTo(t *testing.T) {
	t.Parallel()
	n := startNode(t, testConfig(t))
	ctx, stop := context.WithCancel(t.Context())
	ended := make(chan result, 1)
	go func() {
		ended <- wedsyncWith(ctx, nil, strings.NewReader(""), "tail", "a:b", "--addr", n.URL(), "--data", n.Config().Data)
	}()
	waitMetric(t, n.URL(), "wedsync_ws_subscriptions 1")
	stop()
	if got := <-ended; got.code != exitOK || got.errors != "" {
		t.Errorf("%+v", got)
	}
}
