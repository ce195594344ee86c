// Package rigtest ties the clusters of package rig to a test. Its functions fail the test, so they must be called from the
// goroutine that runs it.
package rigtest

import (
	"cmp"
	"context"
	"os"
	"testing"

	"github.com/wedsync/wedsync/loadtest/internal/must"
	"github.com/wedsync/wedsync/loadtest/rig"
	"github.com/wedsync/wedsync/loadtest/testkit"
)

// startWithin only limits how long a failure takes to report.
const startWithin = 3 * testkit.Timeout

// Binary returns the program under test: the one that WEDSYNC_BINARY names, or else bin/wedsync. The test's package must be
// directly in loadtest.
func Binary(tb testing.TB) string {
	tb.Helper()
	testkit.Integration(tb)
	binary := cmp.Or(os.Getenv("WEDSYNC_BINARY"), "../../bin/wedsync")
	if _, err := os.Stat(binary); err != nil {
		tb.Fatalf("%v; run make build, or set WEDSYNC_BINARY to an absolute path", err)
	}
	return binary
}

// New lays out a cluster in a temporary directory, and starts none of its nodes. When the test ends, the nodes are killed,
// and the test fails if one of them has panicked or had a data race. A failed test logs the end of their output.
func New(tb testing.TB, cfg rig.Config) *rig.Cluster {
	tb.Helper()
	cfg.Dir = tb.TempDir()
	c, err := rig.New(cfg)
	check(tb, err)
	tb.Cleanup(func() {
		if err := c.Close(); err != nil {
			tb.Error(err)
		}
		for _, n := range c.Nodes {
			checkLog(tb, n)
		}
	})
	return c
}

// Add lays out a further node; see [rig.Cluster.Add].
func Add(tb testing.TB, c *rig.Cluster, name string, roles ...string) *rig.Node {
	tb.Helper()
	n, err := c.Add(name, roles...)
	check(tb, err)
	return n
}

// Start launches the nodes together, and waits until they are ready.
func Start(ctx context.Context, tb testing.TB, nodes ...*rig.Node) {
	tb.Helper()
	for _, n := range nodes {
		check(tb, n.Launch())
	}
	for _, n := range nodes {
		Ready(ctx, tb, n)
	}
}

// Ready waits until a launched node is ready. If it hangs, the failure shows where.
func Ready(ctx context.Context, tb testing.TB, n *rig.Node) {
	tb.Helper()
	if err := must.Within(ctx, startWithin, n.Ready); err != nil {
		tb.Fatalf("%v\n%s", err, mainStack(ctx, n))
	}
}

// Stop shuts a node down gracefully, and checks that its exit code is 0.
func Stop(ctx context.Context, tb testing.TB, n *rig.Node) {
	tb.Helper()
	check(tb, must.Within(ctx, testkit.Timeout, n.Stop))
}

// Agree waits until the nodes have formed a cluster without any others; see [rig.Agree].
func Agree(ctx context.Context, tb testing.TB, nodes ...*rig.Node) {
	tb.Helper()
	ctx, cancel := context.WithTimeout(ctx, startWithin)
	defer cancel()
	check(tb, rig.Agree(ctx, nodes...))
}

func check(tb testing.TB, err error) {
	tb.Helper()
	if err != nil {
		tb.Fatal(err)
	}
}
