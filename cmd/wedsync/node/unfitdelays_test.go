package node_test

import (
	"testing"

	"github.com/wedsync/wedsync/analytics/alerts"
	"github.com/wedsync/wedsync/cluster"
	"github.com/wedsync/wedsync/cmd/wedsync/node"
)

func TestUnfitNodeExcusesLateDeliveriesOnlyWhenItStepsAside(t *testing.T) {
	t.Parallel()
	member := cluster.Member{Name: "n1"}
	delays := node.WithUnfitNodes(func() []alerts.Delay { return nil }, func() *cluster.View { return cluster.NewView(member) })
	for i, step := range []struct {
		unfit  bool
		delays int
	}{{false, 0}, {true, 1}, {true, 0}, {false, 0}, {true, 1}} {
		member.Failed = step.unfit
		if got := delays(); len(got) != step.delays {
			t.Errorf("step %d: got the delays %+v, want %d", i, got, step.delays)
		}
	}
}
