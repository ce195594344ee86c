package cluster_test

import (
	"fmt"
	"maps"
	"slices"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/wedsync/wedsync/cluster"
	"github.com/wedsync/wedsync/loadtest/nodeproc"
	"github.com/wedsync/wedsync/loadtest/testkit"
)

const simulatedShards = 256

// simulation runs the gossip of many nodes in virtual time, with the default intervals and no network delay.
type simulation struct {
	t       *testing.T
	network memoryNetwork
	key     cluster.Key
	started int
	view    *cluster.View // on which the nodes last agreed

	mu    sync.Mutex
	nodes map[string]*cluster.Gossip // running, by name
}

// TestLongTwoHundredNodes checks how fast 200 nodes agree after each kind of change, and how many shards it moves.
//
//nolint:paralleltest // its goroutines would starve the nodes of the tests that run in real time
func TestLongTwoHundredNodes(t *testing.T) {
	testkit.Integration(t)
	synctest.Test(t, func(t *testing.T) {
		s := &simulation{t: t, key: cluster.GenerateKey(), view: cluster.NewView(), nodes: map[string]*cluster.Gossip{}}
		defer s.close()
		s.change("3 cores start", simulatedShards, func() { s.start(cluster.Core, 3) })
		s.change("48 workers and 148 edges start", simulatedShards, func() {
			s.start(cluster.Worker, 48)
			s.start(cluster.Edge, 148)
		})
		if dials := int(s.network.dials.Load()); dials > 30*len(s.nodes) {
			t.Errorf("%d nodes made %d connections to start; a node must not sync with every member", len(s.nodes), dials)
		}
		const one, ten = 24, 96 // a worker has five or six shards
		s.change("a worker joins", one, func() { s.start(cluster.Worker, 1) })
		s.change("a worker leaves", one, func() { s.take("worker-4").Leave(t.Context()) })
		s.change("a worker dies", one, func() { s.take("worker-5").Close() })
		s.change("a core and an edge die", 0, func() {
			s.take("core-1").Close()
			s.take("edge-100").Close()
		})
		s.change("10 workers die", ten, func() {
			for i := range 10 {
				s.take(fmt.Sprint("worker-", 10+i)).Close()
			}
		})
		s.change("10 workers join", ten, func() { s.start(cluster.Worker, 10) })
	})
}

// simulatedAddr returns the address of the nth node, in a range that is reserved for documentation.
func simulatedAddr(n int) string { return fmt.Sprintf("192.0.2.%d:7946", n) }

// start starts nodes at the same moment, and marks them as up.
func (s *simulation) start(roles cluster.Roles, count int) {
	var starting sync.WaitGroup
	for range count {
		s.started++
		cfg := nodeConfig(s.t, fmt.Sprint(roles, "-", s.started), s.key, simulatedAddr(1), simulatedAddr(2), simulatedAddr(3))
		cfg.Bind, cfg.Roles, cfg.ProbeInterval = simulatedAddr(s.started), roles, 0
		cfg = cluster.WithTransport(cfg, s.network.listen(cfg.Bind))
		starting.Go(func() {
			g, err := cluster.StartGossip(s.t.Context(), cfg)
			if err != nil {
				s.t.Error(err)
				return
			}
			// A node now opens the log. Without this pause, SetShards and the joiner would wait for the same mutex,
			// which stops virtual time.
			s.pass(123 * time.Millisecond)
			if err := g.SetShards(simulatedShards); err != nil {
				s.t.Error(err)
			}
			g.SetState(cluster.Up)
			s.mu.Lock()
			defer s.mu.Unlock()
			s.nodes[cfg.Name] = g
		})
	}
	starting.Wait()
}

// take removes a node from the running nodes and returns it.
func (s *simulation) take(name string) *cluster.Gossip {
	defer delete(s.nodes, name)
	return s.nodes[name]
}

func (s *simulation) pass(d time.Duration) { _ = nodeproc.Sleep(s.t.Context(), d) }

// change makes a change and waits until all nodes agree on its result, in which at most mostMoved shards have moved.
func (s *simulation) change(what string, mostMoved int, do func()) {
	const patience = 2 * time.Minute // allows for several full syncs, which repair a missed broadcast
	began, bytes, dials, before := time.Now(), s.network.bytes.Load(), s.network.dials.Load(), s.view
	for do(); !s.agree(); s.pass(50 * time.Millisecond) {
		if time.Since(began) > patience {
			s.t.Fatalf("%s: the nodes still disagree after %v", what, patience)
		}
	}
	moved := movedShards(before, s.view, simulatedShards)
	owned := slices.Collect(maps.Values(shares(s.view, simulatedShards)))
	s.t.Logf("%s: %d nodes agree after %v, %d connections and %d KB; %d of %d shards move; %d nodes own %d to %d each",
		what, len(s.nodes), time.Since(began).Round(time.Millisecond), s.network.dials.Load()-dials, (s.network.bytes.Load()-bytes)>>10,
		moved, simulatedShards, len(owned), slices.Min(owned), slices.Max(owned))
	if moved > mostMoved {
		s.t.Errorf("%s: %d shards move, want at most %d", what, moved, mostMoved)
	}
	if len(s.nodes) > 3 && slices.Max(owned) > slices.Min(owned)+1 {
		s.t.Errorf("%s: the workers own %v shards", what, owned)
	}
}

// agree reports whether every node sees exactly the running nodes, all up. If so, it stores their view.
func (s *simulation) agree() bool {
	var view *cluster.View
	for _, g := range s.nodes {
		view = g.View()
		members := view.Members()
		if len(members) != len(s.nodes) || slices.ContainsFunc(members, func(m cluster.Member) bool { return s.nodes[m.Name] == nil || m.State != cluster.Up }) {
			return false
		}
	}
	s.view = view
	return true
}

func (s *simulation) close() {
	for _, g := range s.nodes {
		g.Close()
	}
	s.pass(time.Minute) // memberlist's probes and streams end by timeout
}
