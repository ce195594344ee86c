package journal_test

import (
	"crypto/tls"
	"errors"
	"maps"
	"slices"
	"sync/atomic"
	"testing"

	"github.com/wedsync/wedsync/cluster"
	"github.com/wedsync/wedsync/cluster/journal"
)

// The first node leads when the third one comes back and does not reach it any more: the second one, which reaches both, leads
// everything, and all can write.
func TestClusterIsLedByWhoReachesAll(t *testing.T) {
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
		waitFor(t, func() bool { return slices.Equal(slices.Collect(maps.Keys(journal.Leads(n.nodes[1]))), []string{name}) })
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
