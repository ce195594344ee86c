package upgrade_test

import (
	"testing"
	"time"
)

// TestStoppedClusterUpgrades stops all nodes of the latest release, and starts them with the current program.
func TestStoppedClusterUpgrades(t *testing.T) {
	t.Parallel()
	ctx := within(t, 5*time.Minute)
	c := startCluster(ctx, t)
	c.nodes[0].send(ctx, sinceThird...)
	for _, node := range c.nodes {
		node.stop(ctx)
	}
	c.startAll(ctx, current)
	c.nodes[0].await(ctx, "/api/weddings/fjord", "Europe/Oslo")
	c.checkWeddings(ctx, "restart")
}
