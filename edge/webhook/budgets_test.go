package webhook_test

import (
	"context"
	"encoding/json"
	"errors"
	"net/http"
	"net/http/httptest"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/rs/zerolog"

	"github.com/wedsync/wedsync/cluster/journal"
	"github.com/wedsync/wedsync/cluster/journal/bus"
	"github.com/wedsync/wedsync/edge/problem"
	"github.com/wedsync/wedsync/edge/webhook"
	"github.com/wedsync/wedsync/loadtest/natstest"
	"github.com/wedsync/wedsync/loadtest/testkit"
)

// countingPeers wraps real peers and totals the webhooks that the other nodes report.
type countingPeers struct {
	webhook.Peers
	heard *atomic.Int64
}

func (a countingPeers) Join(ctx context.Context, topic string, heard func([]byte), present func() [][]byte) (*bus.Topic, error) {
	// The handler waits only a second for the other nodes' counts, which a busy machine may exceed.
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), testkit.Timeout)
	defer cancel()
	return a.Peers.Join(ctx, topic, func(data []byte) {
		var message struct{ Counts []struct{ N int } }
		heard(data)
		_ = json.Unmarshal(data, &message)
		for _, c := range message.Counts {
			a.heard.Add(int64(c.N))
		}
	}, present)
}

// budgetNode is one node's webhook handler, connected to a shared log.
type budgetNode struct {
	mux   *http.ServeMux
	heard atomic.Int64
	close func()
}

func startBudgetNode(t *testing.T, url string, perHour int, now func() time.Time) *budgetNode {
	t.Helper()
	j, err := journal.Open(t.Context(), journal.Config{URL: url, Shards: 1, Logger: zerolog.Nop()})
	must(t, err)
	t.Cleanup(func() { must(t, j.Close(context.Background())) })
	c, d := &collector{}, &budgetNode{mux: http.NewServeMux()}
	h, err := webhook.New(webhook.Config{
		Directory: only{&scripted{}}, Publisher: c, Seen: c, Auditor: c, Now: now, PerHour: perHour, Peers: countingPeers{j.Bus, &d.heard},
	})
	must(t, err)
	d.close = sync.OnceFunc(h.Close)
	t.Cleanup(d.close)
	h.Mount(d.mux)
	return d
}

func (d *budgetNode) send() *http.Response {
	w := httptest.NewRecorder()
	d.mux.ServeHTTP(w, httptest.NewRequest(http.MethodPost, venuePath, strings.NewReader(`{}`)))
	return w.Result()
}

// take sends up to n webhooks, stopping at the first rejection, and returns how many were accepted.
func (d *budgetNode) take(t *testing.T, n int) (taken int) {
	t.Helper()
	for ; taken < n; taken++ {
		resp := d.send()
		if resp.StatusCode == http.StatusAccepted {
			continue
		}
		after, err := strconv.Atoi(resp.Header.Get("Retry-After"))
		if resp.StatusCode != http.StatusTooManyRequests || err != nil || after < 3000 || after > 3700 {
			t.Errorf("response: %d, Retry-After %q", resp.StatusCode, resp.Header.Get("Retry-After"))
		}
		break
	}
	return taken
}

// waitForCount waits until the other nodes have reported a total of n webhooks.
func (d *budgetNode) waitForCount(t *testing.T, n int) {
	t.Helper()
	testkit.EventuallyEqual(t, "the other nodes' webhook counts", int64(n), d.heard.Load)
}

// All nodes share one limit, and a node that starts later learns how much of it is used.
func TestRateLimitIsSharedBetweenNodes(t *testing.T) {
	t.Parallel()
	var ahead atomic.Int64
	start := time.Now()
	now := func() time.Time { return start.Add(time.Duration(ahead.Load())) }
	url := natstest.Serve(t).URL()
	a := startBudgetNode(t, url, 30, now)
	b := startBudgetNode(t, url, 30, now)
	if got := a.take(t, 20); got != 20 {
		t.Fatalf("the first takes %d, want 20", got)
	}
	b.waitForCount(t, 20)
	if got := b.take(t, 100); got != 10 {
		t.Errorf("the second takes %d, want the 10 that are left", got)
	}
	a.waitForCount(t, 10)
	if got := a.take(t, 1); got != 0 {
		t.Errorf("when all is spent the first takes %d", got)
	}
	a.close()
	c := startBudgetNode(t, url, 30, now)
	if got := c.take(t, 1); got != 0 {
		t.Errorf("one that starts when all is spent takes %d", got)
	}
	ahead.Store(int64(62 * time.Minute))
	if got := c.take(t, 100); got != 30 {
		t.Errorf("an hour later it takes %d, want 30", got)
	}
	c.close() // broadcasts the remaining counts
	b.waitForCount(t, 20+30)
}

// Nodes that receive webhooks concurrently may exceed the limit, but reject all webhooks once the counts arrive.
func TestRateLimitWithConcurrentNodes(t *testing.T) {
	t.Parallel()
	url := natstest.Serve(t).URL()
	start := time.Now()
	now := func() time.Time { return start }
	nodes := []*budgetNode{startBudgetNode(t, url, 50, now), startBudgetNode(t, url, 50, now), startBudgetNode(t, url, 50, now)}
	accepted := make([]int, len(nodes))
	var wg sync.WaitGroup
	for i, n := range nodes {
		wg.Go(func() { accepted[i] = n.take(t, 20) })
	}
	wg.Wait()
	total := accepted[0] + accepted[1] + accepted[2]
	if total < 50 {
		t.Errorf("the nodes accepted %v webhooks, want at least 50 in total", accepted)
	}
	for i, n := range nodes {
		n.waitForCount(t, total-accepted[i])
		if n.take(t, 1) != 0 {
			t.Errorf("node %d accepted a webhook after the nodes had accepted %v", i, accepted)
		}
	}
}

// fakePeers captures the callbacks that a node passes to Join.
type fakePeers struct {
	heard   func([]byte)
	present func() [][]byte
	err     error
}

func (d *fakePeers) Join(_ context.Context, _ string, heard func([]byte), present func() [][]byte) (*bus.Topic, error) {
	d.heard, d.present = heard, present
	return nil, d.err
}

func nodeWithFakePeers(tb testing.TB, perHour int) (*fakePeers, *budgetNode) {
	tb.Helper()
	c, peers, mux := &collector{}, &fakePeers{}, http.NewServeMux()
	h, err := webhook.New(webhook.Config{Directory: only{&scripted{}}, Publisher: c, Seen: c, Auditor: c, PerHour: perHour, Peers: peers})
	must(tb, err)
	h.Mount(mux)
	return peers, &budgetNode{mux: mux}
}

// Invalid counts are ignored, and a large snapshot for a starting node is split into several messages.
func TestSharedCounts(t *testing.T) {
	t.Parallel()
	for message, want := range map[string]int{
		`{"v":1,"counts":[{"id":"venue","limit":10,"n":4}]}`:            6,
		`{"v":1,"counts":[{"id":"venue","limit":10,"n":4,"age":3700}]}`: 10,
		`{"v":1,"counts":[{"id":"venue","limit":10,"n":4,"age":1e18}]}`: 10,
		`{"v":1,"counts":[{"id":"venue","limit":10,"n":-4}]}`:           10,
		`{"v":1,"counts":[{"id":"venue","limit":10,"n":4,"age":-1}]}`:   10,
		`{"v":1,"counts":[{"id":"venue","limit":0,"n":4}]}`:             10,
		`{"v":1,"counts":[{"id":"other","limit":10,"n":4}]}`:            10,
		`{"v":2,"counts":[{"id":"venue","limit":10,"n":4}]}`:            10,
		`{"v":1,"counts":[{"id":"` + "a b" + `","limit":10,"n":4}]}`:    10,
		`{`: 10,
	} {
		peers, d := nodeWithFakePeers(t, 10)
		peers.heard([]byte(message))
		if got := d.take(t, 100); got != want {
			t.Errorf("after %s it takes %d, want %d", message, got, want)
		}
	}
	peers, _ := nodeWithFakePeers(t, 10)
	for i := range 5000 {
		peers.heard([]byte(`{"v":1,"counts":[{"id":"venue-` + strconv.Itoa(i) + strings.Repeat("x", 40) + `","limit":10,"n":4}]}`))
	}
	parts := peers.present()
	for _, part := range parts {
		if len(part) > bus.MaxTold {
			t.Errorf("a part has %d bytes, at most %d are allowed", len(part), bus.MaxTold)
		}
	}
	other, _ := nodeWithFakePeers(t, 10)
	for _, part := range parts {
		other.heard(part)
	}
	again := 0
	for _, part := range other.present() {
		again += strings.Count(string(part), `"n":4`)
	}
	if len(parts) < 2 || again != 5000 {
		t.Errorf("%d parts tell of %d integrations, want several and 5000", len(parts), again)
	}
	c := &collector{}
	if _, err := webhook.New(webhook.Config{Directory: only{&scripted{}}, Publisher: c, Seen: c, Auditor: c, Peers: &fakePeers{err: journal.ErrClosed}}); !errors.Is(err, journal.ErrClosed) {
		t.Errorf("without a connection: %v", err)
	}
}

// No message from another node can break this node or corrupt the snapshot that it sends.
func FuzzSharedCounts(f *testing.F) {
	f.Add([]byte(`{"v":1,"counts":[{"id":"venue","limit":10,"n":4,"age":60}]}`))
	f.Add([]byte(`{"v":1,"counts":[{"id":"venue","limit":1,"n":9223372036854775807}]}`))
	f.Fuzz(func(t *testing.T, data []byte) {
		peers, d := nodeWithFakePeers(t, 10)
		peers.heard(data)
		peers.heard(data)
		if code := d.send().StatusCode; code != http.StatusAccepted && code != problem.Status(problem.RateLimited) {
			t.Errorf("response: %d", code)
		}
		for _, part := range peers.present() {
			peers.heard(part)
		}
	})
}
