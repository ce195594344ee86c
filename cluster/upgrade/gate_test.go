package upgrade_test

import (
	"context"
	"errors"
	"strings"
	"testing"
	"testing/synctest"

	"github.com/wedsync/wedsync/cluster/upgrade"
)

// wantOlder checks which nodes are below a level.
func wantOlder(t *testing.T, gate *upgrade.Gate, level upgrade.Level, want string) {
	t.Helper()
	got := ""
	if refused, ok := errors.AsType[*upgrade.UnfinishedError](gate.Require(t.Context(), level, "dancing")); ok {
		got = strings.Join(refused.Nodes, " ")
	}
	if got != want {
		t.Errorf("below level %d are %q, want %q", level, got, want)
	}
}

func TestGateFollowsUpgradesAndRollbacks(t *testing.T) {
	t.Parallel()
	wantOlder(t, nil, upgrade.Current, "")
	nodes := []upgrade.Node{{Name: "ash"}, {Name: "elm"}, {Name: "oak", Level: upgrade.Current + 1}}
	runs := map[string]upgrade.Level{"ash": upgrade.Earliest, "elm": upgrade.After6fb8f1f3}
	gate := upgrade.NewGate(func() []upgrade.Node { return nodes }, func(_ context.Context, node string) (upgrade.Level, error) {
		level, ok := runs[node]
		if !ok {
			t.Errorf("%s was probed needlessly", node)
		}
		delete(runs, node)
		return level, nil
	})
	wantOlder(t, gate, upgrade.After84fabde1, "ash elm")
	wantOlder(t, gate, upgrade.After6fb8f1f3, "ash")

	nodes[0] = upgrade.Node{Name: "ash", Incarnation: 1, Level: upgrade.Current}
	wantOlder(t, gate, upgrade.After84fabde1, "elm")
	wantOlder(t, gate, upgrade.After6fb8f1f3, "")

	nodes[1].Incarnation++
	runs["elm"] = upgrade.Earliest
	wantOlder(t, gate, upgrade.After6fb8f1f3, "elm")
}

func TestSilentNodeBlocksUntilItLeaves(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		nodes, leaves := []upgrade.Node{{Name: "ash"}}, false
		gate := upgrade.NewGate(func() []upgrade.Node { return nodes }, func(context.Context, string) (upgrade.Level, error) {
			if leaves {
				nodes = nil
			}
			return upgrade.Unannounced, errors.New("no response")
		})
		wantOlder(t, gate, upgrade.After6fb8f1f3, "ash")
		leaves = true
		wantOlder(t, gate, upgrade.After6fb8f1f3, "")
	})
}
