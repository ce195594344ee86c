package main

import (
	"context"
	"fmt"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/wedsync/wedsync/cluster/journal"
	"github.com/wedsync/wedsync/cmd/wedsync/internal/simulate"
	"github.com/wedsync/wedsync/cmd/wedsync/internal/testnode"
	"github.com/wedsync/wedsync/cmd/wedsync/node"
	"github.com/wedsync/wedsync/loadtest/testkit"
	"github.com/wedsync/wedsync/loadtest/vendors"
)

// Workers take all shards from the core nodes and hand them back, and no event is lost or reordered on the way.
func TestClusterWorkersJoinAndLeave(t *testing.T) {
	t.Parallel()
	all := cores(t, func(c *node.Config) { c.Delivery.AllowPrivate = []string{"127.0.0.0/8"} })
	nodes := startAll(t, all[:]...)
	sims, err := vendors.StartAll(t.Context(), vendors.Config{})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = sims.Close() })
	d := &desk{t, nodes[0], sims}
	season, err := simulate.SimManifest(sims)
	if err != nil {
		t.Fatal(err)
	}
	d.do("apply", "--yes", "-f", d.manifest(string(season)))
	startWorker := func(name string) *testnode.Node {
		c := all[0]
		c.Data, c.Node.Name, c.Cluster.Bind, c.Cluster.Roles = t.TempDir(), name, threePorts(t), []string{"worker"}
		return startAll(t, c)[0]
	}
	var sent []string
	publish := func() {
		for range 3 {
			sent = append(sent, fmt.Sprint("e", len(sent)))
			d.do("publish", "supplier:dashboard:42", "timeline.updated", timeline, "--id="+sent[len(sent)-1])
		}
	}
	// ownedBy publishes while the shards move, and again when the given nodes own them all.
	ownedBy := func(owners ...*testnode.Node) {
		t.Helper()
		publish()
		testkit.Eventually(t, "the shards to move", func() (int, bool) {
			total := 0
			for _, n := range owners {
				held, wanted := n.System.Ready()
				if held == 0 || held != wanted {
					return total, false
				}
				total += held
			}
			return total, total == d.node.Journal.Shards()
		})
		publish()
		d.waitTaken(sims.StudioCloud, sent[len(sent)-1])
	}

	w1 := startWorker("w1")
	ownedBy(w1)
	d.do("integrations", "health", "sim-studiocloud") // a core node asks the worker
	if out := d.do("actors", "--node=w1", "--kind=shard"); !strings.Contains(out, "w1") {
		t.Errorf("the worker's actors are not listed:\n%s", out)
	}
	w2 := startWorker("w2")
	ownedBy(w1, w2)

	// Without a quorum, the workers are not ready. They keep their shards, because no node could do better.
	stopAll(t, nodes[1:])
	testkit.Eventually(t, "the worker to report its failed writes", func() (string, bool) {
		ctx, cancel := context.WithTimeout(t.Context(), time.Second)
		defer cancel()
		trouble := fmt.Sprint(w1.Ready(ctx))
		return trouble, strings.Contains(trouble, "no write has succeeded recently")
	})
	if _, wanted := w1.System.Ready(); wanted == 0 {
		t.Error("the worker has given up its shards")
	}
	copy(nodes[1:], startAll(t, all[1:]...))
	ownedBy(w1, w2)

	(&desk{t, w1, sims}).do("drain")
	ownedBy(w2)
	if err := w2.Close(); err != nil {
		t.Fatal(err)
	}
	ownedBy(nodes...)

	var first []string // a node that stalls may repeat calls
	for _, id := range taken(sims.StudioCloud) {
		if !slices.Contains(first, id) {
			first = append(first, id)
		}
	}
	if !slices.Equal(first, sent) {
		t.Errorf("the vendor has taken %v, want %v", first, sent)
	}
	if !journal.EmptyDir(filepath.Join(w1.Config().Data, node.LogFolder)) {
		t.Error("the worker stores a log")
	}
}
