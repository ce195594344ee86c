package upgrade_test

import (
	"errors"
	"strings"
	"testing"

	"github.com/wedsync/wedsync/cluster/upgrade"
)

// wantOlder checks which nodes are below a level.
func wantOlder(t *testing.T, gate *upgrade.Gate, level upgrade.Level, want string) {
	t.Helper()
	got := ""
	if refused, ok := errors.AsType[*upgrade.UnfinishedError](gate.Require(level, "dancing")); ok {
		got = strings.Join(refused.Nodes, " ")
	}
	if got != want {
		t.Errorf("below level %d are %q, want %q", level, got, want)
	}
}

func TestGateNamesOlderNodes(t *testing.T) {
	t.Parallel()
	wantOlder(t, nil, upgrade.Current, "")
	nodes := func() []upgrade.Node {
		return []upgrade.Node{{Name: "ash"}, {Name: "elm"}, {Name: "fir", Level: upgrade.Current}, {Name: "oak", Level: upgrade.Current + 1}}
	}
	wantOlder(t, upgrade.NewGate(nodes), upgrade.Current+1, "ash elm fir")
	wantOlder(t, upgrade.NewGate(nodes), upgrade.Current, "ash elm")
}
