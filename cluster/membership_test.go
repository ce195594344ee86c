package cluster_test

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/wedsync/wedsync/cluster"
	"github.com/wedsync/wedsync/loadtest/testkit"
)

func TestClusterNodesSeeEachOther(t *testing.T) {
	t.Parallel()
	testkit.Integration(t)
	key := cluster.GenerateKey()
	a := gossip(t, nodeConfig(t, "a", key))
	cfg := nodeConfig(t, "b", key, a.Addr())
	cfg.Roles, cfg.Version = cluster.Edge, "1.2.3"
	cfg.Endpoints = cluster.Endpoints{Log: "h:1", LogClients: "h:2", Peers: "h:3", HTTP: "h:4"}
	b := gossip(t, cfg)
	a.SetState(cluster.Up)
	b.SetState(cluster.Up)
	awaitAll(t, []string{"a", "b"}, a, b)
	got, _ := a.View().Member("b")
	if got.Addr != b.Addr() || got.Roles != cluster.Edge || got.Endpoints != cfg.Endpoints || got.Version != "1.2.3" || got.Incarnation == 0 {
		t.Errorf("a sees b as %+v", got)
	}
}

// An unfit node stays a member but owns no shards.
func TestClusterFailedNodeOwnsNoShards(t *testing.T) {
	t.Parallel()
	key := cluster.GenerateKey()
	a, b := startPair(t, key)
	for _, failed := range []bool{true, false} {
		reason := ""
		if failed {
			reason = strings.Repeat("ä", 1000) // too long for gossip
		}
		a.SetUnfit(reason, failed)
		for _, g := range []*cluster.Gossip{a, b} {
			await(t, g, fmt.Sprintf("a, failed %t", failed), func(v *cluster.View) bool {
				m, ok := v.Member("a")
				explained := m.Reason != "" && strings.HasPrefix(reason, m.Reason)
				verdict := [3]bool{m.Failed, m.CutOff, explained}
				return ok && m.State == cluster.Up && verdict == [3]bool{failed, failed, failed}
			})
			owned := 0
			for shard := range 8 {
				if g.View().Owner(shard) == "a" {
					owned++
				}
			}
			if failed != (owned == 0) {
				t.Errorf("failed %t, and it owns %d of 8 shards", failed, owned)
			}
		}
	}
}

// startPair starts the nodes a and b and waits until they see each other as up.
func startPair(t *testing.T, key cluster.Key) (a, b *cluster.Gossip) {
	t.Helper()
	testkit.Integration(t)
	a = gossip(t, nodeConfig(t, "a", key))
	b = gossip(t, nodeConfig(t, "b", key, a.Addr()))
	a.SetState(cluster.Up)
	b.SetState(cluster.Up)
	awaitAll(t, []string{"a", "b"}, a, b)
	return a, b
}

func TestClusterRejectsDuplicateName(t *testing.T) {
	t.Parallel()
	key := cluster.GenerateKey()
	a, b := startPair(t, key)
	for _, join := range [][]string{{a.Addr()}, {b.Addr()}, {a.Addr(), b.Addr()}} {
		cfg := nodeConfig(t, "b", key, join...)
		cfg.NameWait = time.Second
		_, err := cluster.StartGossip(t.Context(), cfg)
		var taken *cluster.NameTakenError
		if !errors.As(err, &taken) || taken.Name != "b" || taken.Theirs != b.Addr() || !strings.Contains(err.Error(), b.Addr()) {
			t.Fatalf("joining %v as a second b: %v; want a NameTakenError that names %s", join, err, b.Addr())
		}
	}
	awaitAll(t, []string{"a", "b"}, a, b)
}

// StartGossip stops waiting for a name when its context is done.
func TestClusterJoinHonorsContext(t *testing.T) {
	t.Parallel()
	key := cluster.GenerateKey()
	a, _ := startPair(t, key)
	ctx, cancel := context.WithTimeout(t.Context(), 300*time.Millisecond)
	defer cancel()
	if _, err := cluster.StartGossip(ctx, nodeConfig(t, "b", key, a.Addr())); !errors.Is(err, context.DeadlineExceeded) {
		t.Errorf("a second b: %v, want the end of the context", err)
	}
}

// Leave returns even with an expired context, and the other nodes notice that the node is gone.
func TestClusterLeaveWithExpiredContext(t *testing.T) {
	t.Parallel()
	list := clusterConfigs(t, 2, cluster.GenerateKey())
	nodes := startNodes(t, list)
	awaitAll(t, namesOf(list), nodes...)
	a, b := nodes[0], nodes[1]
	ctx, cancel := context.WithTimeout(t.Context(), 0)
	defer cancel()
	b.Leave(ctx)
	if err := b.Wait(); err != nil {
		t.Error(err)
	}
	awaitAll(t, []string{"node-1"}, a)
}

func TestClusterOfEightNodesConverges(t *testing.T) {
	t.Parallel()
	const starts = 3
	took := make([]time.Duration, starts)
	for i := range took {
		list := clusterConfigs(t, 8, cluster.GenerateKey())
		began := time.Now()
		nodes := startNodes(t, list)
		awaitAll(t, namesOf(list), nodes...)
		took[i] = time.Since(began).Round(time.Millisecond)
		for _, g := range nodes {
			g.Close()
		}
	}
	t.Logf("8 nodes saw each other up within %v, in %d starts: %v", slices.Max(took), starts, took)
}

func BenchmarkEightNodesConverge(b *testing.B) {
	var most time.Duration
	for b.Loop() {
		b.StopTimer()
		list := clusterConfigs(b, 8, cluster.GenerateKey())
		b.StartTimer()
		began := time.Now()
		nodes := startNodes(b, list)
		awaitAll(b, namesOf(list), nodes...)
		b.StopTimer()
		most = max(most, time.Since(began))
		for _, g := range nodes {
			g.Close()
		}
		b.StartTimer()
	}
	b.ReportMetric(most.Seconds(), "s/most")
}

// ownersOf returns the owners of 64 shards, as g sees them.
func ownersOf(g *cluster.Gossip) (owners [64]string) {
	for shard := range owners {
		owners[shard] = g.Owner(shard)
	}
	return owners
}

func TestClusterMovesOnlyNecessaryShards(t *testing.T) {
	t.Parallel()
	list := clusterConfigs(t, 4, cluster.GenerateKey())
	for i := range list {
		list[i].ProbeInterval = time.Second // so that a busy machine does not cause false failures
	}
	nodes := startNodes(t, list[:3])
	three := namesOf(list[:3])
	awaitAll(t, three, nodes...)
	first := ownersOf(nodes[0])

	moved := func(before, after [64]string, who string) (n int) {
		t.Helper()
		for shard := range before {
			if before[shard] == after[shard] {
				continue
			}
			if n++; before[shard] != who && after[shard] != who {
				t.Errorf("shard %d moves from %s to %s, when %s comes or goes", shard, before[shard], after[shard], who)
			}
		}
		return n
	}
	same := func(nodes ...*cluster.Gossip) [64]string {
		t.Helper()
		for _, g := range nodes[1:] {
			if ownersOf(g) != ownersOf(nodes[0]) {
				t.Fatalf("nodes disagree: %v and %v", ownersOf(nodes[0]), ownersOf(g))
			}
		}
		return ownersOf(nodes[0])
	}
	count := func(owners [64]string, who string) (n int) {
		for _, owner := range owners {
			if owner == who {
				n++
			}
		}
		return n
	}

	late := gossip(t, list[3])
	for _, g := range nodes {
		await(t, g, "node-4 joining", func(v *cluster.View) bool { _, ok := v.Member("node-4"); return ok })
	}
	if same(nodes...) != first {
		t.Error("shards move to a node that is not up yet")
	}
	late.SetState(cluster.Up)
	nodes = append(nodes, late)
	awaitAll(t, namesOf(list), nodes...)
	joined := same(nodes...)
	if n := moved(first, joined, "node-4"); n == 0 || n != count(joined, "node-4") {
		t.Errorf("%d shards move, and node-4 owns %d", n, count(joined, "node-4"))
	}

	late.SetState(cluster.Draining)
	for _, g := range nodes {
		await(t, g, "node-4 draining", func(v *cluster.View) bool { m, _ := v.Member("node-4"); return m.State == cluster.Draining })
	}
	if same(nodes...) != first {
		t.Error("a node that drains leaves others than its shards behind")
	}
	late.Leave(t.Context())
	awaitAll(t, three, nodes[:3]...)
	if same(nodes[:3]...) != first || len(late.View().Members()) != 0 {
		t.Errorf("node-4 left: owners %v; it sees %v", ownersOf(nodes[0]), late.View().Members())
	}

	gone := "node-2"
	nodes[1].Close() // like a crash
	awaitAll(t, []string{"node-1", "node-3"}, nodes[0], nodes[2])
	if n := moved(first, same(nodes[0], nodes[2]), gone); n != count(first, gone) {
		t.Errorf("%d shards move when %s, which owned %d, dies", n, gone, count(first, gone))
	}
}

func TestClusterRejectsWrongKey(t *testing.T) {
	t.Parallel()
	testkit.Integration(t)
	a := gossip(t, nodeConfig(t, "a", cluster.GenerateKey()))
	a.SetState(cluster.Up)
	key := cluster.GenerateKey()
	g, err := cluster.StartGossip(t.Context(), nodeConfig(t, "b", key, a.Addr()))
	if !errors.Is(err, cluster.ErrKeyRefused) || !strings.Contains(err.Error(), key.ID()) || strings.Contains(err.Error(), key.Reveal()) ||
		!strings.Contains(err.Error(), a.Addr()) || strings.Contains(err.Error(), "\n") {
		t.Fatalf("joining with another key: %v, %v; want ErrKeyRefused that names %s", g, err, key.ID())
	}
	awaitAll(t, []string{"a"}, a)
}

func TestClusterRotatesKeysWhileRunning(t *testing.T) {
	t.Parallel()
	list := clusterConfigs(t, 3, cluster.GenerateKey())
	for i := range list {
		list[i].SyncInterval = 200 * time.Millisecond // so that a full sync happens during each step
	}
	nodes := startNodes(t, list)
	awaitAll(t, namesOf(list), nodes...)
	old, next := list[0].Keyring.List()[0].ID, cluster.GenerateKey()
	version := 0
	for _, step := range []func(*cluster.Keyring) error{
		func(r *cluster.Keyring) error { return r.Add(next) },
		func(r *cluster.Keyring) error { return r.Use(next.ID()) },
		func(r *cluster.Keyring) error { return r.Remove(old) },
	} {
		for i := range list {
			if err := step(list[i].Keyring); err != nil {
				t.Fatal(err)
			}
			// Changes still spread while only some of the nodes have made the step.
			for _, g := range nodes {
				version++
				says := cluster.Endpoints{HTTP: "h:" + strings.Repeat("1", version)}
				if err := g.SetEndpoints(says); err != nil {
					t.Fatal(err)
				}
				for _, other := range nodes {
					await(t, other, "the new endpoint", func(v *cluster.View) bool {
						return slices.ContainsFunc(v.Members(), func(m cluster.Member) bool { return m.Endpoints == says })
					})
				}
			}
		}
		awaitAll(t, namesOf(list), nodes...)
	}
	late := nodeConfig(t, "late", next, nodes[0].Addr())
	g := gossip(t, late)
	g.SetState(cluster.Up)
	awaitAll(t, append(namesOf(list), "late"), append(nodes, g)...)
}

func TestClusterRestartedNodeRejoins(t *testing.T) {
	t.Parallel()
	for name, end := range map[string]func(*cluster.Gossip){
		"after it died": (*cluster.Gossip).Close,
		"after it left": func(g *cluster.Gossip) { g.Leave(context.Background()) },
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			list := clusterConfigs(t, 3, cluster.GenerateKey())
			nodes := startNodes(t, list)
			awaitAll(t, namesOf(list), nodes...)
			was, _ := nodes[0].View().Member("node-3")
			for _, bind := range []string{"127.0.0.1:0", list[2].Bind} { // first on a new address, then on the original one
				end(nodes[2])
				list[2].Bind = bind
				nodes[2] = gossip(t, list[2])
				nodes[2].SetState(cluster.Up)
				for _, g := range nodes {
					await(t, g, "node-3 restarted at "+nodes[2].Addr(), func(v *cluster.View) bool {
						m, ok := v.Member("node-3")
						return ok && m.Addr == nodes[2].Addr() && m.State == cluster.Up && m.Incarnation > was.Incarnation
					})
				}
				was, _ = nodes[0].View().Member("node-3")
			}
		})
	}
}

func TestClusterNodeWaitsForItsSeeds(t *testing.T) {
	t.Parallel()
	list := clusterConfigs(t, 2, cluster.GenerateKey())
	list[0].Join = append(list[0].Join, "bad..name:7946")
	first := gossip(t, list[0]) // no seed is running yet
	first.SetState(cluster.Up)
	awaitAll(t, []string{"node-1"}, first)
	other := list[1]
	other.Join = nil
	second := gossip(t, other)
	second.SetState(cluster.Up)
	awaitAll(t, namesOf(list), first, second)
}

// Two nodes that have declared each other dead merge again after the partition heals.
func TestClusterMergesAfterPartition(t *testing.T) {
	t.Parallel()
	key := cluster.GenerateKey()
	list := clusterConfigs(t, 2, key)
	nodes := startNodes(t, list)
	awaitAll(t, namesOf(list), nodes...)
	heal := partition(t, list[1].Keyring, key)
	awaitAll(t, []string{"node-1"}, nodes[0])
	awaitAll(t, []string{"node-2"}, nodes[1])
	heal()
	awaitAll(t, namesOf(list), nodes...)
}

// partition isolates a node by switching it to a key that no other node has, until heal is called.
func partition(t *testing.T, r *cluster.Keyring, key cluster.Key) (heal func()) {
	t.Helper()
	apart := cluster.GenerateKey()
	change := func(to, from cluster.Key) {
		t.Helper()
		if err := errors.Join(r.Add(to), r.Use(to.ID()), r.Remove(from.ID())); err != nil {
			t.Fatal(err)
		}
	}
	change(apart, key)
	return func() { change(key, apart) }
}

// A partitioned node that has been replaced gives up its name when the partition heals.
func TestClusterReplacedNodeYieldsItsName(t *testing.T) {
	t.Parallel()
	key := cluster.GenerateKey()
	list := clusterConfigs(t, 3, key)
	list[2].NameWait = time.Second
	nodes := startNodes(t, list)
	awaitAll(t, namesOf(list), nodes...)
	heal := partition(t, list[2].Keyring, key)
	awaitAll(t, namesOf(list[:2]), nodes[:2]...)
	place := list[2]
	place.Bind, place.Keyring = "127.0.0.1:0", list[0].Keyring
	replaced := gossip(t, place)
	replaced.SetState(cluster.Up)
	awaitAll(t, namesOf(list), nodes[0], nodes[1], replaced)
	heal()
	var taken *cluster.NameTakenError
	if err := nodes[2].Wait(); !errors.As(err, &taken) || taken.Theirs != replaced.Addr() || taken.Mine != nodes[2].Addr() {
		t.Errorf("the node that was replaced ended with %v; want a NameTakenError that names %s and %s", err, nodes[2].Addr(), replaced.Addr())
	}
	if members := nodes[2].View().Members(); len(members) != 0 || nodes[2].Owner(1) != "" {
		t.Errorf("a node that is no member sees %v", members)
	}
	awaitAll(t, namesOf(list), nodes[0], nodes[1], replaced)
	if m, _ := nodes[0].View().Member("node-3"); m.Addr != replaced.Addr() {
		t.Errorf("node-3 is at %s, want %s", m.Addr, replaced.Addr())
	}
	nodes[2].SetState(cluster.Draining) // has no effect after the membership has ended
	nodes[2].Leave(t.Context())
	replaced.Leave(t.Context())
	if err := replaced.Wait(); err != nil {
		t.Errorf("a node that left ended with %v", err)
	}
}

func TestClusterPausedNodeRejoins(t *testing.T) {
	t.Parallel()
	key := cluster.GenerateKey()
	list := clusterConfigs(t, 2, key)
	nodes := startNodes(t, list)
	process := child(t, childNode{"paused", key.Reveal(), nodes[0].Addr()})
	all := append(namesOf(list), "paused")
	awaitAll(t, all, nodes...)
	first, _ := nodes[0].View().Member("paused")
	for range 2 {
		if err := process.Signal(syscall.SIGSTOP); err != nil {
			t.Fatal(err)
		}
		began := time.Now()
		awaitAll(t, namesOf(list), nodes...)
		dead := time.Since(began)
		if err := process.Signal(syscall.SIGCONT); err != nil {
			t.Fatal(err)
		}
		began = time.Now()
		awaitAll(t, all, nodes...)
		t.Logf("dead after %v, back after %v", dead.Round(time.Millisecond), time.Since(began).Round(time.Millisecond))
	}
	if m, _ := nodes[0].View().Member("paused"); m != first {
		t.Errorf("it is back as %+v, and was %+v", m, first)
	}
}
