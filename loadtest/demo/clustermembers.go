package demo

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/wedsync/wedsync/loadtest/internal/must"
	"github.com/wedsync/wedsync/loadtest/rig"
)

// actor is an actor as "wedsync actors" lists it.
type actor struct {
	Node, Kind, ID string
	Shard          int
}

func (s *clusterStage) members() (list []rig.Member) {
	s.retry(func() { list = must.Get(s.cluster.Edge.Members(s.Ctx)) })
	return list
}

func (s *clusterStage) actors(query string) []actor {
	var list struct{ Items []actor }
	s.get("/api/actors?limit=500&"+query, &list)
	return list.Items
}

// join waits until the nodes have formed a cluster.
func (s *clusterStage) join() {
	s.story.step("ClickHouse %s is running (pid %d)", s.cluster.ClickHouse.Version(), s.cluster.ClickHouse.PID())
	nodes := s.cluster.Nodes
	s.Parallel(len(nodes), len(nodes), func(i int) { s.awaitReady(nodes[i]) })
	s.Node.Client = s.cluster.Edge.API
	s.showMembers(len(nodes))
}

// rejoin starts the node that was killed, and waits until it has its shards again.
func (s *clusterStage) rejoin() {
	n := s.cluster.Node(s.outcome.Killed)
	must.Do(n.Launch())
	s.awaitReady(n)
	s.showMembers(len(s.cluster.Nodes))
}

func (s *clusterStage) awaitReady(n *rig.Node) {
	must.Do(n.Ready(s.Ctx))
	s.story.step("%s has joined, and serves %s (pid %d)", n.Name, n.URL(), n.PID())
}

// showMembers waits until the given number of nodes are up and run all shards, and prints the nodes.
func (s *clusterStage) showMembers(up int) {
	var members []rig.Member
	s.Until(fmt.Sprintf("%d nodes are up and run their shards", up), pollInterval, func() bool {
		members = s.members()
		return countUp(members) == up && runTheirShards(members, s.actors("kind=shard"))
	})
	rows := []string{"node\tstate\tgossip\tlog\tshards"}
	shards := 0
	for _, m := range members {
		shards += len(m.Shards)
		rows = append(rows, fmt.Sprintf("%s\t%s\t%s\t%s\t%d", m.Name, m.State, cmp.Or(m.Addresses.Gossip, "-"), m.Log, len(m.Shards)))
	}
	s.story.step("%s sees %d nodes up, and all %d shards are running", s.cluster.Edge.Name, up, shards)
	s.story.table(rows)
	s.story.table(shardMap(members, shards))
}

// shardMap returns a table that draws which shards each node has.
func shardMap(members []rig.Member, shards int) []string {
	rows := []string{fmt.Sprintf("shard\t0%*d", shards-1, shards-1)}
	for _, m := range members {
		if len(m.Shards) == 0 {
			continue
		}
		cells := slices.Repeat([]string{"·"}, shards)
		for _, shard := range m.Shards {
			cells[shard] = "■"
		}
		rows = append(rows, m.Name+"\t"+strings.Join(cells, ""))
	}
	return rows
}

func countUp(members []rig.Member) (up int) {
	for _, m := range members {
		if m.State == "up" {
			up++
		}
	}
	return up
}

// runTheirShards reports whether each shard has an actor on the node that it is assigned to.
func runTheirShards(members []rig.Member, running []actor) bool {
	for _, m := range members {
		for _, shard := range m.Shards {
			if !slices.Contains(running, actor{Node: m.Name, Kind: "shard", Shard: shard}) {
				return false
			}
		}
	}
	return true
}

// showActors prints where the actors of the wedding, its channel and its suppliers run, and notes the wedding's shard.
func (s *clusterStage) showActors() {
	var wedding actor
	s.Until("the wedding has an actor", pollInterval, func() bool {
		for _, wedding = range s.actors("id=" + clusterWedding) {
			if wedding.Kind == "wedding" {
				return true
			}
		}
		s.retry(s.bookSuppliers) // a write starts the actor again if it was idle or its shard has moved
		return false
	})
	s.shard = wedding.Shard
	rows := []string{"actor\tid\tshard\tnode"}
	for _, a := range s.weddingActors() {
		rows = append(rows, fmt.Sprintf("%s\t%s\t%d\t%s", a.Kind, a.ID, a.Shard, a.Node))
	}
	s.story.table(rows)
}

// weddingActors returns the running actors of the wedding's channel, the wedding and its suppliers.
func (s *clusterStage) weddingActors() []actor {
	named := slices.DeleteFunc(s.actors("id="+clusterWedding), func(a actor) bool { return a.Kind != "wedding" })
	return slices.Concat(s.actors("kind=channel&id="+clusterChannel), named, s.actors("kind=integration"))
}

// ownerOf waits until a node runs a shard, and returns that node.
func (s *clusterStage) ownerOf(shard int) *rig.Node {
	var running []actor
	s.Until(fmt.Sprintf("shard %d has an owner", shard), pollInterval, func() bool {
		running = s.actors(fmt.Sprint("kind=shard&shard=", shard))
		return len(running) == 1
	})
	return s.cluster.Node(running[0].Node)
}

// leader waits until a node other than the killed one leads the log, and returns that node.
func (s *clusterStage) leader() (leader rig.Member) {
	s.Until("the log has a leader", pollInterval, func() bool {
		for _, m := range s.members() {
			if m.Log == "leader" && m.Name != s.outcome.Killed {
				leader = m
			}
		}
		return leader.Name != ""
	})
	return leader
}
