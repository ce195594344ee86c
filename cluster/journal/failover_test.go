package journal_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/nats-io/nats-server/v2/server"

	"github.com/wedsync/wedsync/cluster/journal"
	"github.com/wedsync/wedsync/cluster/journal/internal/natsserver"
	"github.com/wedsync/wedsync/loadtest/testkit"
)

// A follower of a healthy leader never stands by itself, so a new term shows that its timer was expired.
func TestClusterElectionTimerCanBeExpired(t *testing.T) {
	t.Parallel()
	n := startTrio(t)
	groups, err := natsserver.RaftGroups(n.nodes[(n.leader()+1)%3].Server())
	if err != nil || groups["_meta_"] == nil {
		t.Fatalf("got %d groups and %v; want the meta group among them", len(groups), err)
	}
	for name, member := range groups {
		term := member.Term()
		testkit.Eventually(t, "an election of "+name, func() (string, bool) {
			if member.Term() > term || member.State() == server.Leader {
				return "", true
			}
			return fmt.Sprint(natsserver.ExpireElectionTimer(member)), false
		})
	}
	n.leader()
	if err := natsserver.ExpireElectionTimer(&struct{ server.RaftNode }{}); err == nil {
		t.Error("a member without the expected fields caused no error")
	}
}

// Elections compare this time with the start of the route, to notice a leader that has restarted.
func TestClusterFollowersNoteTheirLeadersHeartbeats(t *testing.T) {
	t.Parallel()
	n := startTrio(t)
	groups, err := natsserver.RaftGroups(n.nodes[(n.leader()+1)%3].Server())
	must(t, err)
	since := time.Now()
	for name, member := range groups {
		testkit.Eventually(t, "a heartbeat in "+name, func() (string, bool) {
			leader := member.GroupLeader()
			heard := slices.ContainsFunc(member.Peers(), func(p *server.Peer) bool { return p.ID == leader && p.Last.After(since) })
			return leader, heard || leader == member.ID()
		})
	}
}

func TestClusterEdgeNodeLeavesAFailedServer(t *testing.T) {
	t.Parallel()
	n := startTrio(t)
	edge, err := journal.Open(t.Context(), n.edgeConfig())
	if err != nil {
		t.Fatal(err)
	}
	defer closeJournal(t, edge)
	links := func(i int) (count int) {
		list, err := n.nodes[i].Server().Connz(nil)
		if err != nil {
			t.Fatal(err)
		}
		for _, c := range list.Conns {
			if strings.HasPrefix(c.Name, "edge ") {
				count++
			}
		}
		return count
	}
	all := links(0) + links(1) + links(2)
	used := slices.IndexFunc([]int{0, 1, 2}, func(i int) bool { return links(i) > 0 })
	edge.LeaveServer(n.cfgs[used].Cluster.Clients)
	testkit.EventuallyEqual(t, "the connections to the other servers", all, func() int { return links((used+1)%3) + links((used+2)%3) })
	if _, _, err := edge.Bounds(t.Context()); err != nil {
		t.Fatal(err)
	}
}
