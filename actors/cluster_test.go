package actors_test

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/jetstream"

	"github.com/wedsync/wedsync/actors"
	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/registry"
	"github.com/wedsync/wedsync/cluster"
	"github.com/wedsync/wedsync/cluster/clock"
	"github.com/wedsync/wedsync/cluster/journal"
	"github.com/wedsync/wedsync/cluster/peers"
	"github.com/wedsync/wedsync/loadtest/natstest"
	"github.com/wedsync/wedsync/loadtest/testkit"
)

// nodes is a cluster of systems that share a log. Each connects through its own relay, and the test sets the placement.
type nodes struct {
	clock     *clock.Clock // nil is the real time
	t         *testing.T
	server    *natstest.Server
	placement *owner
	keyset    []byte
	ways      map[string]*natstest.Relay
	leaseTTL  time.Duration // 0 for the default
	joined    []*node
	addrs     sync.Map // each node's Peers.Addr, by name
}

func newNodes(t *testing.T) *nodes {
	t.Helper()
	testkit.Integration(t)
	keyset, err := registry.GenerateKey()
	if err != nil {
		t.Fatal(err)
	}
	return &nodes{t: t, server: natstest.Serve(t), placement: newOwner(""), keyset: keyset, ways: map[string]*natstest.Relay{}}
}

func (c *nodes) join(name string, options ...func(*actors.Config)) *node {
	c.t.Helper()
	way := natstest.Between(c.t, strings.TrimPrefix(c.server.URL(), "nats://"))
	c.ways[name] = way
	n := &node{t: c.t, name: name, url: way.URL(), keyset: c.keyset, placement: c.placement, now: time.Now, clock: c.clock, leaseTTL: c.leaseTTL, cluster: c}
	n.boot(options...)
	c.joined = append(c.joined, n)
	c.t.Cleanup(func() {
		way.Hold(false, false)
		n.shut()
	})
	return n
}

// connect returns the Peers of a node that has opened the log.
func (c *nodes) connect(n *node) *peers.Peers {
	c.t.Helper()
	p := peers.New(peers.Config{Node: n.name, Errors: actors.PeerErrors, Resolve: func(name string) (string, bool) {
		found, _ := c.addrs.Load(name)
		addr, ok := found.(string)
		return addr, ok
	}})
	if err := p.UseLog(n.journal.Bus); err != nil {
		c.t.Fatal(err)
	}
	c.addrs.Store(n.name, p.Addr())
	c.t.Cleanup(func() { _ = p.Close(context.Background()) })
	return p
}

// owners places the shards as a cluster of these members would.
func (c *nodes) owners(names ...string) {
	members := make([]cluster.Member, len(names))
	for i, name := range names {
		members[i] = cluster.Member{Name: name, Roles: cluster.Core, State: cluster.Up}
	}
	c.placement.place(cluster.NewView(members...).Owner)
}

// stop simulates a frozen node by blocking all traffic between it and the log, until goOn is called.
func (c *nodes) stop(name string) (goOn func()) {
	c.ways[name].Hold(true, true)
	return func() { c.ways[name].Hold(false, false) }
}

func TestASharedLogNeedsPeers(t *testing.T) {
	t.Parallel()
	c := newNodes(t)
	c.server.Stop()
	c.server.Options.MaxPayload = 4 << 20 // a shared log requires it
	c.server.Start()
	n := c.join("n1")
	shared, err := journal.Open(t.Context(), journal.Config{
		URL: c.server.URL(), Node: "n2", Shards: sharedShards, Replicas: 1, External: journal.External{Shared: true},
	})
	if err != nil {
		t.Fatal(err)
	}
	defer shared.Close(context.Background())
	_, err = actors.New(actors.Config{Node: "n2", Journal: shared, Registry: n.registry, Caller: n.sender, Placement: c.placement})
	if err == nil || !strings.Contains(err.Error(), "Peers is required") {
		t.Errorf("got %v, want a refusal", err)
	}
}

// Another node takes over all work of an unresponsive node: in progress, parked and newly published. When the first
// node returns, it does nothing.
func TestClusterTakeover(t *testing.T) {
	t.Parallel()
	c := newNodes(t)
	c.owners("n1")
	first, s := c.join("n1"), newSink(t)
	next := c.join("n2")
	first.connect("studio", s)
	first.connect("resting", s)
	first.awaitShards()
	const lanes = 8 // over both shards
	for i := range lanes {
		next.publish("studio", fmt.Sprint("l", i), 0, 5)
	}
	s.wait(t, lanes*5)
	if err := next.registry.Pause(t.Context(), "resting", event.Pause{Reason: "test", By: "test", At: time.Now()}); err != nil {
		t.Fatal(err)
	}
	first.health("resting", func(h event.Health) bool { return h.State == event.Paused })
	next.publish("resting", "r", 0, 5)
	first.health("resting", func(h event.Health) bool { return h.Parked == 5 })
	if err := next.registry.Resume(t.Context(), "resting"); err != nil {
		t.Fatal(err)
	}
	s.wait(t, lanes*5+5)

	begun := time.Now()
	goOn := c.stop("n1")
	c.owners("n2")
	for i := range lanes {
		next.publish("studio", fmt.Sprint("l", i), 5, 5)
	}
	s.wait(t, lanes*5+6)
	t.Logf("delivered again after %v", time.Since(begun))
	goOn()
	first.awaitNoShards()
	inOrder(t, firsts(s.wait(t, lanes*10+5)))
	next.awaitShards()

	first.results(lanes*10 + 5)
	begun = time.Now()
	c.owners("n1")
	next.publish("studio", "l0", 10, 1)
	s.waitFirsts(t, lanes*10+6)
	t.Logf("handed over after %v", time.Since(begun))
	first.results(lanes*10 + 6)
}

// An owner that freezes in the middle of its work and resumes much later neither loses nor reorders deliveries.
func TestClusterFrozenOwnersLoseNothing(t *testing.T) {
	t.Parallel()
	c := newNodes(t)
	c.owners("a", "b")
	a, b := c.join("a"), c.join("b")
	s, edge := newSink(t), c.join("edge")
	const rounds, each, lanes = 4, 20, 6
	for i := range lanes {
		edge.connect(fmt.Sprint("studio", i), s)
	}
	a.awaitShards()
	b.awaitShards()
	for round := range rounds {
		stopped, other := []string{"a", "b"}[round%2], []string{"b", "a"}[round%2]
		for k := range each {
			for i := range lanes {
				edge.publish(fmt.Sprint("studio", i), fmt.Sprint("l", i), round*each+k, 1)
			}
			switch k {
			case each / 3:
				c.stop(stopped)
				c.owners(other)
			case 2 * each / 3:
				s.wait(t, (round*each+each/3)*lanes+1)
			}
		}
		edge.awaitRouted() // so that the next takeover can repeat only its own round
		c.ways[stopped].Hold(false, false)
		c.owners("a", "b")
	}
	edge.results(rounds * each * lanes)
	got := s.receipts()
	inOrder(t, firsts(got))
	if extra := len(got) - rounds*each*lanes; extra > rounds*each*lanes/2 {
		t.Errorf("%d deliveries were made more than once", extra)
	} else {
		t.Logf("%d deliveries were made more than once", extra)
	}
	a.awaitShards()
	b.awaitShards()
}

// An owner that cannot renew its lease starts no work. If no other node claims the lease, it resumes afterwards.
func TestClusterLapsedLeasePausesWork(t *testing.T) {
	t.Parallel()
	c := newNodes(t)
	c.owners("n1")
	n, s := c.join("n1"), newSink(t)
	other := c.join("n2")
	n.connect("studio", s)
	n.awaitShards()
	var paused atomic.Bool
	s.answers(func(receipt) int {
		if paused.Load() {
			t.Error("it is delivered without a valid lease")
		}
		return http.StatusServiceUnavailable
	})
	n.publish("studio", "a", 0, 1)
	n.health("studio", func(h event.Health) bool { return h.State == event.Open })
	goOn := c.stop("n1")
	timer := time.NewTimer(2500 * time.Millisecond) // longer than the lease TTL of two seconds
	<-timer.C
	testkit.EventuallyEqual(t, "the calls that started under the lease to finish", 0, n.InFlight)
	paused.Store(true)
	for i := 1; i < 20; i++ {
		other.publish("studio", "a", i, 1)
	}
	timer.Reset(1500 * time.Millisecond) // long enough for several probes
	<-timer.C
	s.answers(always(http.StatusOK))
	goOn()
	got := s.wait(t, 20)
	inOrder(t, got)
	if epochs := c.epochs(); epochs["0"] != 1 || epochs["1"] != 1 {
		t.Errorf("the shards were claimed again: %v", epochs)
	}
}

// epochs returns the number of times each lease was claimed.
func (c *nodes) epochs() map[string]int {
	c.t.Helper()
	kv, err := c.jetStream().KeyValue(c.t.Context(), "shards")
	if err != nil {
		c.t.Fatal(err)
	}
	keys, err := kv.Keys(c.t.Context())
	if err != nil {
		c.t.Fatal(err)
	}
	found := map[string]int{}
	for _, key := range keys {
		e, err := kv.Get(c.t.Context(), key)
		if err != nil {
			c.t.Fatal(err)
		}
		var claim struct{ Epoch int }
		if err := json.Unmarshal(e.Value(), &claim); err != nil {
			c.t.Fatal(err)
		}
		if !strings.HasPrefix(key, "node.") {
			found[key] = claim.Epoch
		}
	}
	return found
}

func (c *nodes) jetStream() jetstream.JetStream {
	c.t.Helper()
	nc, err := nats.Connect(c.server.URL(), nats.Timeout(testkit.Timeout))
	if err != nil {
		c.t.Fatal(err)
	}
	c.t.Cleanup(nc.Close)
	js, err := jetstream.New(nc)
	if err != nil {
		c.t.Fatal(err)
	}
	return js
}

// When a node joins or leaves, only the reassigned shards move. Work in progress finishes once and in order.
func TestClusterMovesOnlyReassignedShards(t *testing.T) {
	t.Parallel()
	c := newNodes(t)
	c.leaseTTL = time.Hour // so that the test times out unless leases are released
	names := []string{"a", "b", "c"}
	c.owners("a", "b")
	all := map[string]*node{}
	for _, name := range names {
		all[name] = c.join(name)
	}
	s := newSink(t)
	const lanes = 12
	for i := range lanes {
		all["c"].connect(fmt.Sprint("studio", i), s)
	}
	ready := func() {
		for _, name := range names {
			all[name].awaitShards()
		}
	}
	ready()
	before, claims := c.placement.all(), c.epochs()
	sent := 0
	for _, members := range [][]string{{"a", "b", "c"}, {"b", "c"}, {"a", "b", "c"}, {"c"}, {"a", "b"}} {
		for k := range 10 {
			for i := range lanes {
				all["c"].publish(fmt.Sprint("studio", i), fmt.Sprint("l", i), sent, 1)
			}
			sent++
			if k == 4 {
				c.owners(members...)
			}
		}
		ready()
		now, epochs := c.placement.all(), c.epochs()
		for shard := range now {
			moved := 0
			if now[shard] != before[shard] {
				moved = 1
			}
			if key := fmt.Sprint(shard); epochs[key] != claims[key]+moved {
				t.Errorf("%v: shard %d from %s to %s was claimed %d times", members, shard, before[shard], now[shard], epochs[key]-claims[key])
			}
		}
		before, claims = now, epochs
	}
	all["c"].results(sent * lanes)
	got := s.wait(t, sent*lanes)
	inOrder(t, got)
	if len(got) != sent*lanes {
		t.Errorf("%d deliveries, want %d: some were made twice", len(got), sent*lanes)
	}
}

// The log can lose a shard's consumers at any time. All deliveries still arrive once and in order.
func TestLostConsumersAreRecreated(t *testing.T) {
	t.Parallel()
	c := newNodes(t)
	c.owners("n1")
	n, s := c.join("n1"), newSink(t)
	n.connect("studio", s)
	n.awaitShards()
	js := c.jetStream()
	for round := range 5 {
		n.publish("studio", "a", round*20, 20)
		for _, name := range []string{"EV", "DL"} {
			stream, err := js.Stream(t.Context(), name)
			if err != nil {
				t.Fatal(err)
			}
			for consumer := range stream.ConsumerNames(t.Context()).Name() {
				err := js.DeleteConsumer(t.Context(), name, consumer)
				if err != nil && !errors.Is(err, jetstream.ErrConsumerNotFound) { // the node may have replaced it since it was listed
					t.Fatal(err)
				}
			}
		}
		s.wait(t, round*20+10)
	}
	n.results(100)
	inOrder(t, s.receipts())
	if got := len(s.receipts()); got != 100 {
		t.Errorf("%d deliveries, want 100: some were made twice", got)
	}
}
