package journal_test

import (
	"crypto/tls"
	"errors"
	"maps"
	"slices"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/wedsync/wedsync/cluster"
	"github.com/wedsync/wedsync/cluster/journal"
	"github.com/wedsync/wedsync/loadtest/testkit"
)

// Node 1 leads, and node 3 restarts and cannot reach it. Node 2, which reaches both, takes over all streams, and
// every node can write.
func TestClusterPartitionMovesLeadership(t *testing.T) {
	t.Parallel()
	ring, err := cluster.NewKeyring(nil, cluster.GenerateKey())
	must(t, err)
	var cut atomic.Bool
	n := startTrio(t, func(c *journal.Config) {
		conf := ring.TLS(c.Node)
		verify := conf.VerifyConnection
		conf.VerifyConnection = func(s tls.ConnectionState) error {
			if cut.Load() && c.Node != "n2" && s.PeerCertificates[0].Subject.CommonName != "n2" {
				return errors.New("cut off")
			}
			return verify(s)
		}
		c.Cluster.TLS = conf
	})
	lead := func(name string) {
		t.Helper()
		testkit.EventuallyEqual(t, "the leaders of all streams", name, func() string {
			return strings.Join(slices.Sorted(maps.Keys(journal.Leads(n.nodes[1]))), ",")
		})
	}
	if leader := n.leader(); leader != 0 {
		journal.GiveLead(t.Context(), n.nodes[leader], "n1")
	}
	lead("n1")
	closeJournal(t, n.nodes[2])
	cut.Store(true)
	n.start(2)
	lead("n2")
	for _, j := range n.nodes {
		mustAppend(t, j, newEvent("a:b"))
	}
}

// A core node without a quorum disconnects its clients, so that they try another core node.
func TestClusterIsolatedCoreDisconnectsClients(t *testing.T) {
	t.Parallel()
	n := startTrio(t)
	client := n.client(0)
	closeJournal(t, n.nodes[1])
	closeJournal(t, n.nodes[2])
	testkit.Eventually(t, "the client to reconnect", func() (uint64, bool) {
		reconnects := client.Stats().Reconnects
		return reconnects, reconnects > 0
	})
}
