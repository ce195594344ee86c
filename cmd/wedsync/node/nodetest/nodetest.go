// Package nodetest runs a wedsync node inside the tests of another program.
package nodetest

import (
	"testing"

	"github.com/rs/zerolog"

	"github.com/wedsync/wedsync/cmd/wedsync/node"
)

// Start starts a node, waits until it is ready, and stops it when the test ends. The node uses a temporary
// folder, a free port on 127.0.0.1 and no ClickHouse. It can call vendors on this machine, such as an
// httptest.Server. The optional change functions modify the configuration before the node starts.
func Start(tb testing.TB, change ...func(*node.Config)) *node.Node {
	tb.Helper()
	c := node.Config{Data: tb.TempDir(), Logger: zerolog.New(zerolog.NewTestWriter(tb))}
	c.Node.Name, c.HTTP.Addr, c.ClickHouse.DSN = "test", "127.0.0.1:0", node.ClickHouseOff
	c.Logging.Level = "warn"
	c.Delivery.AllowPrivate = []string{"127.0.0.0/8", "::1/128"}
	for _, f := range change {
		f(&c)
	}
	n, err := node.Start(tb.Context(), c)
	if err != nil {
		tb.Fatal(err)
	}
	tb.Cleanup(func() {
		if err := n.Close(); err != nil {
			tb.Error(err)
		}
	})
	if err := n.Ready(tb.Context()); err != nil {
		tb.Fatal(err)
	}
	return n
}
