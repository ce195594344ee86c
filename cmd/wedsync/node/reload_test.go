package node_test

import (
	"strings"
	"testing"

	"github.com/rs/zerolog"

	"github.com/wedsync/wedsync/cmd/wedsync/internal/testnode"
	"github.com/wedsync/wedsync/cmd/wedsync/node"
)

func TestReloadChangesTheLogLevel(t *testing.T) {
	t.Parallel()
	var lines strings.Builder
	n := testnode.Start(t, func(c *node.Config) {
		c.Logger, c.Logging.Level = zerolog.New(zerolog.SyncWriter(&lines)), "info"
	})
	c := n.Config()
	c.Logging.Level = "error"
	n.Reload(c)
	if err := n.Close(); err != nil {
		t.Fatal(err)
	}
	if got := lines.String(); !strings.Contains(got, `"serving"`) || strings.Contains(got, `"stopping"`) {
		t.Errorf("the node logged\n%s", got)
	}
}
