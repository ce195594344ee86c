package e2e_test

import (
	"context"
	"fmt"
	"net"
	"net/http"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/wedsync/wedsync/loadtest/testkit"
)

// traffic is the load on a cluster while nodes join and leave: publishers and a watcher on each node, and one vendor.
type traffic struct {
	t        *testing.T
	load     *load
	sink     *sink
	watchers []*watcher
}

const clusterLanes = 6 // number of channels; they are spread over the nodes

func newTraffic(ctx context.Context, t *testing.T, nodes ...*testNode) *traffic {
	t.Helper()
	f := &traffic{t: t, sink: newSink(t, "crm"), load: newLoad(t, clusterLanes, nodes...)}
	connect(ctx, t, nodes[0].API, f.sink)
	for _, s := range nodes {
		f.watchers = append(f.watchers, watch(ctx, t, s.WebSocketURL(), "watcher at "+s.Addr, clusterLanes))
	}
	f.load.begin(ctx, 50*time.Millisecond)
	t.Cleanup(f.load.end)
	return f
}

// awaitProgress waits until about ten more events per channel have been accepted.
func (f *traffic) awaitProgress(ctx context.Context) {
	f.t.Helper()
	if err := f.load.awaitTotal(ctx, f.load.total()+10*clusterLanes); err != nil {
		f.t.Fatal(err)
	}
}

// finish stops publishing, and checks that the vendor and every watcher received all accepted events.
func (f *traffic) finish(ctx context.Context) {
	f.t.Helper()
	f.load.end()
	accepted, total := f.load.byChannel(), f.load.total()
	if err := f.sink.Wait(ctx, total); err != nil {
		f.t.Errorf("%s: %v", f.sink.id, err)
	}
	repeats := f.sink.verify(f.t, accepted)
	for _, w := range f.watchers {
		if err := w.wait(ctx, total); err != nil {
			f.t.Error(err)
		}
		w.verify(f.t, accepted)
	}
	f.t.Logf("%d events, %d duplicate deliveries", total, repeats)
}

// brokenClickHouse returns the DSN of a server that closes every connection immediately.
func brokenClickHouse(t *testing.T) string {
	t.Helper()
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	var serving sync.WaitGroup
	serving.Go(func() {
		for {
			conn, err := listener.Accept()
			if err != nil {
				return
			}
			_ = conn.Close()
		}
	})
	t.Cleanup(func() {
		_ = listener.Close()
		serving.Wait()
	})
	return "clickhouse://test@" + listener.Addr().String() + "/none"
}

// TestClusterMembershipChangesUnderLoad follows docs/operate/cluster.md under load. An edge node leaves and rejoins, one
// core node is killed, and another is shut down gracefully.
func TestClusterMembershipChangesUnderLoad(t *testing.T) {
	t.Parallel()
	ctx := within(t, 4*time.Minute)
	cluster := newTestCluster(t, 3, "--clickhouse", "off")
	all := cluster.start(ctx)
	// With a ClickHouse configured, the edge node exports the recorder metrics that checkMetrics looks for.
	edge := cluster.add("e1", "edge")
	edge.AddFlags("--clickhouse", brokenClickHouse(t))
	edge.start(ctx)
	nodes := append(slices.Clone(all), edge)
	awaitMembers(ctx, t, nodes...)

	f := newTraffic(ctx, t, nodes...)
	f.awaitProgress(ctx)
	edge.stop(ctx)
	awaitMembers(ctx, t, all...)
	f.awaitProgress(ctx)
	edge.start(ctx)
	all[0].Kill()
	f.awaitProgress(ctx)
	all[0].start(ctx)
	awaitMembers(ctx, t, nodes...)
	all[1].stop(ctx)
	f.awaitProgress(ctx)
	all[1].start(ctx)
	awaitMembers(ctx, t, nodes...)
	checkPresence(ctx, t, nodes...)
	f.awaitProgress(ctx)
	f.finish(ctx)
	checkNoDeadLetters(ctx, t, all[2])
	checkLive(ctx, t, nodes...)
	checkMetrics(ctx, t, nodes...)
}

// checkLive waits until all nodes report the same cluster-wide live counts for the last hour.
func checkLive(ctx context.Context, t *testing.T, nodes ...*testNode) {
	t.Helper()
	testkit.Eventually(t, "all nodes to report the same live counts", func() (string, bool) {
		counts := map[string]bool{}
		for _, s := range nodes {
			var live struct {
				Source string
				Silent []string
				Rows   []struct{ Total, Delivered, Dead uint64 }
			}
			err := s.API.Call(ctx, http.MethodGet, "/api/live", nil, &live)
			if err != nil || live.Source != "live" || len(live.Silent) > 0 || len(live.Rows) != 1 || live.Rows[0].Total == 0 {
				return fmt.Sprintf("%s reports %+v, %v", s.Addr, live, err), false
			}
			counts[fmt.Sprint(live.Rows)] = true
		}
		return fmt.Sprint(counts), len(counts) == 1
	})
}

var metricName = regexp.MustCompile(`wedsync_[a-z_]+`)

// checkMetrics checks that the nodes export every metric that the cluster's alerts, dashboard and docs mention.
func checkMetrics(ctx context.Context, t *testing.T, nodes ...*testNode) {
	t.Helper()
	var exported strings.Builder
	for _, s := range nodes {
		text, err := s.API.Send(ctx, http.MethodGet, "/metrics", nil)
		if err != nil {
			t.Fatal(err)
		}
		exported.Write(text)
	}
	for _, file := range []string{"deploy/compose/alerts.yml", "deploy/compose/grafana/dashboards/cluster.json", "docs/operate/cluster.md"} {
		text, err := os.ReadFile(filepath.Join("..", "..", file))
		if err != nil {
			t.Fatal(err)
		}
		names := metricName.FindAllString(string(text), -1)
		if len(names) == 0 {
			t.Errorf("%s names no metric", file)
		}
		for _, name := range names {
			if !strings.Contains(exported.String(), "\n"+name+" ") && !strings.Contains(exported.String(), "\n"+name+"{") {
				t.Errorf("%s names %s, which no node exports", file, name)
			}
		}
	}
}
