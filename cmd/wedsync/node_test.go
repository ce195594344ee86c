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
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/rs/zerolog"

	"github.com/wedsync/wedsync/cluster/journal/logerr"
	"github.com/wedsync/wedsync/cmd/wedsync/internal/cli"
	"github.com/wedsync/wedsync/cmd/wedsync/internal/testnode"
	"github.com/wedsync/wedsync/cmd/wedsync/node"
	"github.com/wedsync/wedsync/edge"
	"github.com/wedsync/wedsync/edge/ingest"
	"github.com/wedsync/wedsync/loadtest/testkit"
)

// testConfig returns the configuration of a node with the manual clock, a free port, a temporary folder and no ClickHouse.
func testConfig(t *testing.T, change ...func(*node.Config)) node.Config {
	t.Helper()
	c := node.Config{Logger: zerolog.New(zerolog.NewTestWriter(t))}.WithDefaults()
	c.Node.Name, c.Data, c.HTTP.Addr, c.ClickHouse.DSN = "test", t.TempDir(), "127.0.0.1:0", node.ClickHouseOff
	testnode.Defaults(&c)
	for _, f := range change {
		f(&c)
	}
	return c
}

func startNode(t *testing.T, cfg node.Config) *testnode.Node {
	t.Helper()
	return testnode.Start(t, func(c *node.Config) { *c = cfg })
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

// waitReady waits until the node is ready or degraded. A node needs a moment to acquire its shards.
func waitReady(t *testing.T, url string) edge.Readiness {
	t.Helper()
	return waitReadiness(t, url, func(edge.Readiness) bool { return true })
}

// waitReadiness waits until the node is ready and its readiness report satisfies is.
func waitReadiness(t *testing.T, url string, is func(edge.Readiness) bool) edge.Readiness {
	t.Helper()
	return testkit.Eventually(t, "the expected /readyz response", func() (r edge.Readiness, ok bool) {
		status, body := get(t, url+"/readyz")
		if err := json.Unmarshal([]byte(body), &r); err != nil {
			t.Fatalf("%s: %v", body, err)
		}
		return r, status == http.StatusOK && is(r)
	})
}

func TestNodeServes(t *testing.T) {
	t.Parallel()
	n := startNode(t, testConfig(t))
	r := waitReady(t, n.URL())
	for name, want := range map[string]string{"log": "ok", "shards": "ok", "clickhouse": "degraded"} {
		if r.Components[name].Status != want {
			t.Errorf("%s is %+v, want %s", name, r.Components[name], want)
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
	first := startNode(t, c)
	receipt, err := first.Ingest.Publish(t.Context(), ingest.Draft{Channel: "a:b", Type: "x.y", Payload: []byte(`{"n":1}`), Source: "api"})
	if err != nil {
		t.Fatal(err)
	}
	token := cli.ReadKey(filepath.Join(c.Data, node.TokenKeyFile))
	if err := first.Close(); err != nil {
		t.Fatal(err)
	}
	if err := first.Close(); err != nil { // closing twice is allowed
		t.Fatal(err)
	}
	second := startNode(t, c)
	if !second.APIKey().Equal(first.APIKey()) || cli.ReadKey(filepath.Join(c.Data, node.TokenKeyFile)) != token || second.Journal.Epoch() != first.Journal.Epoch() {
		t.Error("a restart changed keys or log")
	}
	if ev, err := second.Journal.EventAt(t.Context(), receipt.Seq); err != nil || ev.ID != receipt.ID {
		t.Errorf("the event is gone: %+v, %v", ev, err)
	}
}

func TestNodeDoesNotStart(t *testing.T) {
	t.Parallel()
	running, nats := startNode(t, testConfig(t)), "nats://"+downAddr(t)
	for name, c := range map[string]struct {
		change func(*node.Config)
		want   string
	}{
		"the folder is in use":       {func(c *node.Config) { c.Data = running.Config().Data }, logerr.ErrLocked.Error()},
		"the port is in use":         {func(c *node.Config) { c.HTTP.Addr = strings.TrimPrefix(running.URL(), "http://") }, "address already in use"},
		"the master key is gone":     {func(c *node.Config) { c.Secrets.MasterKeyFile = "/does/not/exist" }, "secrets.masterKeyFile: /does/not/exist does not exist"},
		"the folder is no folder":    {func(c *node.Config) { c.Data = filepath.Join(running.Config().Data, node.APIKeyFile) }, "not a directory"},
		"no NATS server is there":    {func(c *node.Config) { c.Log.URL = nats }, nats},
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

func TestEmptyKeyFileIsRejected(t *testing.T) {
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

// serving runs "wedsync serve" until ctx is cancelled, and returns the node's URL once it is serving.
func serving(ctx context.Context, t *testing.T, args ...string) (addr string, ended <-chan int) {
	t.Helper()
	testkit.WholeNode(t)
	logs, out := io.Pipe()
	code := make(chan int, 1)
	go func() {
		code <- command(ctx, append([]string{"serve", "--addr=127.0.0.1:0", "--log-format=json"}, args...), cli.World{Stdin: strings.NewReader(""), Stdout: io.Discard, Stderr: out})
		_ = out.Close()
	}()
	found := make(chan string, 1)
	message := make(chan []string, 1) // the last log lines
	go func() {
		defer close(found)
		var last []string
		for lines := bufio.NewReader(logs); ; {
			text, err := lines.ReadString('\n') // read lines of any length, because the node blocks if its log is not read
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
	case <-time.After(testkit.Timeout):
	}
	if addr == "" {
		t.Fatal("it does not serve")
	}
	return addr, code
}

// waitMetric waits until /metrics contains the line. A timeout prints the metric's current series.
func waitMetric(t *testing.T, addr, line string) {
	t.Helper()
	name := line[:strings.IndexAny(line, "{ ")]
	testkit.Eventually(t, "the metric "+line, func() (series []string, ok bool) {
		_, body := get(t, addr+"/metrics")
		series = slices.DeleteFunc(strings.Split(body, "\n"), func(s string) bool { return !strings.HasPrefix(s, name) })
		return series, slices.Contains(series, line)
	})
}

func TestServeStopsGracefully(t *testing.T) {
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

// The --ready-file contains the node's URL once it is ready, and is removed on exit.
func TestReadyFile(t *testing.T) {
	t.Parallel()
	ctx, stop := context.WithCancel(t.Context())
	defer stop()
	path := filepath.Join(t.TempDir(), "ready")
	addr, ended := serving(ctx, t, "--data", t.TempDir(), "--clickhouse=off", "--ready-file", path)
	testkit.EventuallyEqual(t, "the ready file", addr+"\n", func() string {
		raw, err := os.ReadFile(path)
		if err != nil {
			return err.Error()
		}
		return string(raw)
	})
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

func publishOn(t *testing.T, n *testnode.Node, channel, payload string) uint64 {
	t.Helper()
	receipt, err := n.Ingest.Publish(t.Context(), ingest.Draft{Channel: channel, Type: "timeline.updated", Payload: []byte(payload), Source: "api"})
	if err != nil {
		t.Fatal(err)
	}
	return receipt.Seq
}

func TestTailPrintsHistoryThenLiveEvents(t *testing.T) {
	t.Parallel()
	n := startNode(t, testConfig(t))
	for _, payload := range []string{`{"n":1}`, `{"n":2}`, `{"n":3}`} {
		publishOn(t, n, "a:b", payload)
	}
	out, write := io.Pipe()
	ended := make(chan int, 1)
	go func() {
		ended <- command(t.Context(), []string{"tail", "a:b", "--last=2", "--count=3", "--json", "--addr", n.URL(), "--data", n.Config().Data},
			cli.World{Stdin: strings.NewReader(""), Stdout: write, Stderr: io.Discard})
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

func TestTailWarnsOfGapAfterReconnect(t *testing.T) {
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
		if code := command(t.Context(), args, cli.World{Stdin: strings.NewReader(""), Stdout: stdout, Stderr: io.Discard}); code != exitOK {
			t.Errorf("it ended with %d", code)
		}
		_ = stdout.Close()
	}()
	waitMetric(t, n.URL(), "wedsync_ws_subscriptions 1")
	publishOn(t, n, "a:c", `{}`)
	if line := <-lines; !strings.Contains(line, "a:c") {
		t.Errorf("before it broke: %s", line)
	}
	for range len(conns) { // on a busy machine, the client may have connected more than once
		(<-conns).Close()
	}
	if line := <-lines; line != "a:*: reconnected; events published while disconnected are not shown" {
		t.Errorf("after reconnecting: %s", line)
	}
	publishOn(t, n, "a:c", `{}`) // the second event ends the command
	for range lines {
	}
}

func TestTailStopsWhenInterrupted(t *testing.T) {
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
