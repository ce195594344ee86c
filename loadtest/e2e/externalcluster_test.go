package e2e_test

import (
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/wedsync/wedsync/loadtest/natstest"
	"github.com/wedsync/wedsync/loadtest/testkit"
)

// TestClusterOnExternalLog follows docs/operate/cluster.md. The nodes start together with the NATS servers, and under load the
// log's leader and a node are killed.
func TestClusterOnExternalLog(t *testing.T) {
	t.Parallel()
	ctx := within(t, 4*time.Minute)
	binary(t) // builds it before the servers start
	servers := natstest.ServeCluster(t)
	cluster := newTestCluster(t, 2, append(servers.Flags(), "--clickhouse", "off")...)
	cluster.Node("n2").AddFlags("--roles", "worker")
	cluster.add("e1", "edge")
	nodes := cluster.start(ctx)
	for _, s := range nodes {
		if s.API.Key != nodes[0].API.Key {
			t.Fatal("the nodes have different API keys")
		}
	}
	awaitMembers(ctx, t, nodes...)
	testkit.Eventually(t, "shards on every node except the edge", func() (string, bool) {
		members, err := nodes[2].Members(ctx)
		var got []string
		for _, m := range members {
			got = append(got, fmt.Sprint(m.Roles, len(m.Shards) > 0))
		}
		return fmt.Sprint(got, err), slices.Equal(got, []string{"[edge] false", "[worker edge] true", "[worker] true"})
	})

	f := newTraffic(ctx, t, nodes[0], nodes[2])
	f.awaitProgress(ctx)
	var leader int
	testkit.Eventually(t, "the log's leader", func() (err error, ok bool) {
		leader, err = servers.Leader(ctx, eventStream)
		return err, err == nil
	})
	servers.Process(leader).Kill()
	nodes[1].Kill()
	f.awaitProgress(ctx)
	testkit.Eventually(t, "the dead server to be reported", func() (string, bool) {
		r, err := nodes[0].readiness(ctx)
		return fmt.Sprint(r, err), strings.Contains(fmt.Sprint(r), "2 of 3 log replicas are up to date")
	})
	f.finish(ctx)

	testkit.Eventually(t, "an explanation of members remove", func() (error, bool) {
		err := nodes[0].API.Call(ctx, http.MethodDelete, "/api/cluster/members/n2", nil, nil)
		return err, strings.Contains(fmt.Sprint(err), "needs no removal")
	})
	for _, s := range nodes {
		if said, err := s.Log(); err != nil || said == "" || strings.Contains(said, servers.Password) {
			t.Errorf("the output of %s has the password, or is missing: %v", s.Name, err)
		}
		if _, err := os.Stat(filepath.Join(s.Dir, "log")); err == nil {
			t.Errorf("%s has a log", s.Dir)
		}
	}
}
