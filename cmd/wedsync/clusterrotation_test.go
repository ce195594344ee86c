package main

import (
	"context"
	"encoding/json"
	"os"
	"path/filepath"
	"reflect"
	"slices"
	"strings"
	"testing"

	"github.com/wedsync/wedsync/cluster"
	"github.com/wedsync/wedsync/cmd/wedsync/node"
	service "github.com/wedsync/wedsync/edge/service/nodes"
	"github.com/wedsync/wedsync/loadtest/nodeproc"
	"github.com/wedsync/wedsync/loadtest/testkit"
)

// childNode is a cluster node that runs in a child process, so that a test can kill it.
type childNode struct {
	t   *testing.T
	cfg node.Config
	*nodeproc.Node
}

func serveClusterNode(t *testing.T, c node.Config) *childNode {
	t.Helper()
	testkit.WholeNode(t)
	self, err := os.Executable()
	if err != nil {
		t.Fatal(err)
	}
	n, err := nodeproc.Start(nodeproc.Config{
		Binary: self, Dir: c.Data, Env: []string{asCommand + "=1", "GOCOVERDIR=" + t.TempDir()}, Stderr: t.Output(),
		Flags: []string{
			"--name", c.Node.Name, "--bind", c.Cluster.Bind, "--join", strings.Join(c.Cluster.Join, ","),
			"--cluster-key", c.Cluster.Key.Reveal(), "--clickhouse", node.ClickHouseOff, "--log-level", "error",
		},
	})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(n.Kill)
	return &childNode{t, c, n}
}

func (a *childNode) ready() {
	a.t.Helper()
	ctx, cancel := context.WithTimeout(a.t.Context(), testkit.Timeout)
	defer cancel()
	if err := a.Ready(ctx); err != nil {
		a.t.Fatalf("%s: %v", a.cfg.Node.Name, err)
	}
}

func (a *childNode) run(args ...string) result {
	a.t.Helper()
	return wedsync(a.t, append(args, "--addr", a.URL(), "--data", a.cfg.Data)...)
}

func (a *childNode) do(args ...string) string {
	a.t.Helper()
	got := a.run(args...)
	if got.code != exitOK {
		a.t.Fatalf("wedsync %s: %+v", strings.Join(args, " "), got)
	}
	return got.out
}

func TestClusterKeyRotatesWithoutDowntime(t *testing.T) {
	t.Parallel()
	configs, two := cores(t), cluster.GenerateKey()
	one, err := cluster.ParseKey(configs[0].Cluster.Key.Reveal())
	if err != nil {
		t.Fatal(err)
	}
	var nodes []*childNode
	for _, c := range configs {
		nodes = append(nodes, serveClusterNode(t, c))
	}
	for _, n := range nodes {
		n.ready()
	}
	a, b, c := nodes[0], nodes[1], nodes[2]
	seen := func(by *childNode) (all []service.Member) {
		if err := json.Unmarshal([]byte(by.do("members", "--json")), &all); err != nil {
			t.Fatal(err)
		}
		for i := range all {
			all[i].Troubles = nil // these change between requests
		}
		return all
	}
	up := func() ([][]service.Member, bool) {
		all, byB, byC := seen(a), seen(b), seen(c)
		return [][]service.Member{all, byB, byC}, len(all) == 3 && reflect.DeepEqual(all, byB) && reflect.DeepEqual(all, byC) && !slices.ContainsFunc(all, func(m service.Member) bool {
			return m.State != "up" || m.Log != "leader" && m.Log != "replica"
		})
	}
	testkit.Eventually(t, "all nodes to agree that all are up", up)
	if got := a.run("members", "remove", "n2"); got.code != exitFailed || !strings.Contains(got.errors, "member_alive") {
		t.Errorf("removing a node that is alive: %+v", got)
	}

	want := func(keys ...cluster.Key) {
		t.Helper()
		rings := "node  active key  other keys\n"
		for _, name := range []string{"n1", "n2", "n3"} {
			rings += name + "    " + keys[0].ID() + "  "
			if len(keys) > 1 {
				rings += keys[1].ID() + "\n"
			} else {
				rings += "-\n"
			}
		}
		for _, n := range nodes {
			if got := n.do("cluster-keys"); got != rings {
				t.Errorf("%s lists\n%swant\n%s", n.cfg.Node.Name, got, rings)
			}
		}
	}
	want(one)
	file := filepath.Join(t.TempDir(), "new.key")
	if err := os.WriteFile(file, []byte(two.Reveal()), 0o600); err != nil {
		t.Fatal(err)
	}
	a.do("cluster-keys", "add", "@"+file)
	want(one, two)
	b.do("cluster-keys", "use", two.ID())
	want(two, one)
	c.do("cluster-keys", "remove", one.ID())
	want(two)

	// A restarted node rejoins although its configuration has the old key. A new node with the old key is
	// rejected.
	c.Kill()
	c = serveClusterNode(t, configs[2])
	c.ready()
	nodes[2] = c
	testkit.Eventually(t, "all nodes to agree that all are up again", up)
	want(two)
	late := configs[2]
	late.Node.Name, late.Data, late.Cluster.Bind = "n4", t.TempDir(), threePorts(t)
	if _, err := node.Start(t.Context(), late); err == nil || !strings.Contains(err.Error(), one.ID()) {
		t.Errorf("a node with the old key starts: %v", err)
	}

	a.do("drain")
	testkit.Eventually(t, "another node to see that n1 is drained", func() (string, bool) {
		out := b.do("members")
		return out, strings.Contains(out, " draining  0 ")
	})
	b.ready()
	c.ready()
}
