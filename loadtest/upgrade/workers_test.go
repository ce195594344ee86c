package upgrade_test

import (
	"context"
	"fmt"

	"github.com/wedsync/wedsync/loadtest/rig/rigtest"
	"github.com/wedsync/wedsync/loadtest/testkit"
)

// startWorker adds a worker of the current release to the cluster.
func (c *cluster) startWorker(ctx context.Context) *place {
	c.t.Helper()
	worker := &place{rigtest.Add(c.t, c.Cluster, "w1", "worker"), c.t}
	worker.start(ctx, current)
	return worker
}

// checkWorker checks that the worker owns all shards.
func (c *cluster) checkWorker(ctx context.Context, worker *place) {
	c.t.Helper()
	testkit.Eventually(c.t, "the worker to own all shards", func() (string, bool) {
		members, err := worker.Members(ctx)
		right := err == nil && len(members) == nodes+1
		for _, m := range members {
			right = right && (len(m.Shards) > 0) == (m.Name == "w1")
		}
		return fmt.Sprintf("%+v, %v", members, err), right
	})
}
