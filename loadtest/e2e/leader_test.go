package e2e_test

import (
	"context"
	"crypto/rand"
	"encoding/base64"
	"encoding/json"
	"fmt"
	"net/http"
	"slices"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/wedsync/wedsync/loadtest/nodeproc"
	"github.com/wedsync/wedsync/loadtest/testkit"
	"github.com/wedsync/wedsync/loadtest/wsclient"
)

// startCluster starts a cluster of three core nodes.
func startCluster(ctx context.Context, t *testing.T) []*testNode {
	t.Helper()
	raw := make([]byte, 32)
	_, _ = rand.Read(raw) // never fails
	var seeds []string
	for range 3 {
		seeds = append(seeds, bindAddress(t))
	}
	var all []*testNode
	for i, addr := range seeds {
		s := newTestNode(t, "--name", "n"+strconv.Itoa(i+1), "--bind", addr, "--join", strings.Join(seeds, ","),
			"--cluster-key", base64.StdEncoding.EncodeToString(raw), "--set", "clickhouse.dsn=off")
		s.launch()
		all = append(all, s)
	}
	for _, s := range all {
		s.ready(ctx)
	}
	return all
}

// bindAddress reserves the three consecutive ports that a cluster node needs, and returns its --bind address.
func bindAddress(t *testing.T) string {
	t.Helper()
	addr, err := nodeproc.FreeBind()
	if err != nil {
		t.Fatal(err)
	}
	return addr
}

// leaderIndex returns the index of the node that leads the log.
func leaderIndex(ctx context.Context, t *testing.T, all []*testNode) int {
	t.Helper()
	var members struct {
		Items []struct {
			Name string `json:"name"`
			Log  string `json:"log"`
		} `json:"items"`
	}
	at := -1
	testkit.Eventually(t, "the log to have a leader", func() (string, bool) {
		err := all[0].api.Call(ctx, http.MethodGet, "/api/cluster/members", nil, &members)
		for _, m := range members.Items {
			if m.Log == "leader" {
				n, _ := strconv.Atoi(strings.TrimPrefix(m.Name, "n"))
				at = n - 1
			}
		}
		return fmt.Sprintf("%+v, %v", members, err), at >= 0
	})
	return at
}

// TestClusterLeaderKilled kills the leader of the log. Publish requests on the other nodes must wait and then
// succeed, and subscribers there must receive every event once and in order.
func TestClusterLeaderKilled(t *testing.T) {
	t.Parallel()
	ctx := within(t, 4*time.Minute)
	all := startCluster(ctx, t)
	gone := leaderIndex(ctx, t, all)
	left := []*testNode{all[(gone+1)%3], all[(gone+2)%3]}

	const channels = 8 // half are published over HTTP, half over WebSocket
	watchers := []*watcher{
		watch(ctx, t, left[0].proc.WebSocketURL(), "one watcher", channels),
		watchBySDK(ctx, t, left[1].proc.WebSocketURL(), "the SDK", channels),
	}
	var over atomic.Bool
	var publishing sync.WaitGroup
	accepted, longest := make([]int, channels), make([]time.Duration, channels)
	total := func() (n int) {
		watchers[0].mu.Lock()
		defer watchers[0].mu.Unlock()
		return watchers[0].count
	}
	for c := range channels {
		publish := publisherOn(ctx, t, left[c/2%2], c)
		publishing.Go(func() {
			tick := time.NewTicker(20 * time.Millisecond)
			defer tick.Stop()
			for i := 1; !over.Load(); i++ {
				begun := time.Now()
				if err := publish(i); err != nil {
					t.Errorf("%s, number %d, after %v: %v", channelName(c), i, time.Since(begun), err)
					return
				}
				accepted[c], longest[c] = i, max(longest[c], time.Since(begun))
				<-tick.C
			}
		})
	}
	if err := watchers[0].wait(ctx, 20*channels); err != nil {
		t.Fatal(err)
	}
	killed := time.Now()
	all[gone].proc.Kill()
	before := total()
	if err := watchers[0].wait(ctx, before+40*channels); err != nil {
		t.Error(err)
	}
	over.Store(true)
	publishing.Wait()
	took := slices.Max(longest)
	t.Logf("%v after the kill; the longest publish took %v", time.Since(killed).Round(time.Millisecond), took.Round(time.Millisecond))
	sum := 0
	for _, n := range accepted {
		sum += n
	}
	for _, w := range watchers {
		if err := w.wait(ctx, sum); err != nil {
			t.Error(err)
		}
		w.verify(t, accepted)
	}
}

// publisherOn returns a function that publishes numbered events: over HTTP on even channels, over WebSocket on odd ones.
func publisherOn(ctx context.Context, t *testing.T, s *testNode, channel int) func(number int) error {
	t.Helper()
	name := channelName(channel)
	if channel%2 == 0 {
		return func(number int) error { return s.api.Publish(ctx, name, paddedEvent(eventID(channel, number), 0)) }
	}
	client, err := wsclient.Config{URL: s.proc.WebSocketURL(), CommandTimeout: testkit.Timeout}.Dial(ctx)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = client.Close() })
	return func(number int) error {
		return client.Publish(ctx, name, wsclient.Event{Type: "a.b", ID: eventID(channel, number), Payload: json.RawMessage(`{}`)})
	}
}
