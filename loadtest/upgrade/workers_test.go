package upgrade_test

import (
	"context"
	"fmt"
	"net/http"
	"slices"

	"github.com/wedsync/wedsync/loadtest/nodeproc"
	"github.com/wedsync/wedsync/loadtest/testkit"
)

// startWorker adds a worker of the current release to the cluster.
func (c *cluster) startWorker(ctx context.Context) *place {
	c.t.Helper()
	bind, err := nodeproc.FreeBind()
	if err != nil {
		c.t.Fatal(err)
	}
	flags := c.nodes[0].cfg.Flags
	flag := func(name string) string { return flags[slices.Index(flags, name)+1] }
	worker := newPlace(c.t, "--name", "w1", "--roles", "worker", "--bind", bind, "--join", flag("--join"), "--cluster-key", flag("--cluster-key"), "--clickhouse", "off")
	worker.begin(current)
	worker.ready(ctx)
	return worker
}

// checkWorker checks that the worker owns all shards.
func (c *cluster) checkWorker(ctx context.Context, worker *place) {
	c.t.Helper()
	testkit.Eventually(c.t, "the worker to own all shards", func() (string, bool) {
		var members struct {
			Items []struct {
				Name   string
				Shards []int
			}
		}
		err := worker.api.Call(ctx, http.MethodGet, "/api/cluster/members", nil, &members)
		right := err == nil && len(members.Items) == nodes+1
		for _, m := range members.Items {
			right = right && (len(m.Shards) > 0) == (m.Name == "w1")
		}
		return fmt.Sprintf("%+v, %v", members, err), right
	})
}
