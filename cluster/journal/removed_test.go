package journal_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/wedsync/wedsync/cluster/journal/nodehealth"
	"github.com/wedsync/wedsync/loadtest/testkit"
)

func TestClusterReportsThatARemovedNodeWaits(t *testing.T) {
	t.Parallel()
	n := startTrio(t)
	awaitTrouble := func(i int, want string) {
		t.Helper()
		testkit.EventuallyWithin(t, within, fmt.Sprintf("node %d to report %q", i+1, want), func() (string, bool) {
			got := n.nodes[i].ReplicaTrouble()
			return got, strings.Contains(got, want)
		})
	}
	closeJournal(t, n.nodes[1])
	awaitSuccess(t, "RemovePeer", func() error { return n.nodes[0].RemovePeer(t.Context(), "n2") })
	awaitTrouble(0, "but has 2; add a core node")

	n.start(1)
	for i, j := range n.nodes {
		awaitTrouble(i, "but has 2; n2 has no replica and waits to join the log")
		testkit.Eventually(t, "a list of core nodes without n2", func() ([]nodehealth.CoreNode, bool) {
			nodes, err := j.CoreNodes(t.Context())
			return nodes, err == nil && !slices.ContainsFunc(nodes, func(c nodehealth.CoreNode) bool { return c.Name == "n2" })
		})
	}

	closeJournal(t, n.nodes[1])
	awaitTrouble(0, "but has 2; add a core node")
}
