package journal_test

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/nats-io/nats.go"

	"github.com/wedsync/wedsync/cluster/journal"
	"github.com/wedsync/wedsync/cluster/journal/logerr"
	"github.com/wedsync/wedsync/cluster/journal/nodehealth"
	"github.com/wedsync/wedsync/loadtest/natstest"
	"github.com/wedsync/wedsync/loadtest/nodeproc"
	"github.com/wedsync/wedsync/loadtest/testkit"
)

// trio is a three-node cluster.
type trio struct {
	tb    testing.TB
	cfgs  [3]journal.Config
	nodes [3]*journal.Journal
}

func startTrio(tb testing.TB, change ...func(*journal.Config)) *trio {
	tb.Helper()
	n := newTrio(tb, change...)
	n.startAll()
	return n
}

func (n *trio) startAll() {
	n.tb.Helper()
	n.each(n.start)
	// Open waits only briefly for one node to lead all streams. Writes can fail until the leaders have moved.
	for i, j := range n.nodes {
		testkit.EventuallyWithin(n.tb, within, fmt.Sprint("node ", i+1, " to see a single leader"), func() (map[string]bool, bool) {
			leads := journal.Leads(j)
			return leads, len(leads) == 1 && !leads[""]
		})
	}
}

// newTrio configures a cluster without starting it.
func newTrio(tb testing.TB, change ...func(*journal.Config)) *trio {
	tb.Helper()
	testkit.Integration(tb)
	n := &trio{tb: tb}
	var peers []string
	for range 3 {
		peers = append(peers, freeAddr(tb))
	}
	for i := range n.cfgs {
		n.cfgs[i] = journal.Config{
			Dir: filepath.Join(tb.TempDir(), "log"), Node: fmt.Sprint("n", i+1), Logger: logger(tb),
			Cluster: &journal.Cluster{Routes: peers[i], Peers: peers, Clients: freeAddr(tb)},
		}
		for _, c := range change {
			c(&n.cfgs[i])
		}
	}
	return n
}

// edgeConfig returns the configuration of an edge node.
func (n *trio) edgeConfig() journal.Config {
	cfg := n.cfgs[0]
	cfg.Dir, cfg.Node = "", "edge"
	cfg.Cluster = &journal.Cluster{Servers: []string{n.cfgs[0].Cluster.Clients, n.cfgs[1].Cluster.Clients, n.cfgs[2].Cluster.Clients}}
	return cfg
}

func (n *trio) start(i int) {
	ctx, cancel := context.WithTimeout(n.tb.Context(), 4*within)
	defer cancel()
	j, err := journal.Open(ctx, n.cfgs[i])
	if err != nil {
		n.tb.Errorf("opening the log of node %d: %v", i+1, err)
		return
	}
	n.nodes[i] = j
	n.tb.Cleanup(func() { closeJournal(n.tb, j) })
}

// leader waits until the event log has a leader and returns its index.
func (n *trio) leader() int {
	n.tb.Helper()
	leader := -1
	testkit.Eventually(n.tb, "a leader", func() (string, bool) {
		nodes, err := n.nodes[0].CoreNodes(n.tb.Context())
		leader = slices.IndexFunc(nodes, func(c nodehealth.CoreNode) bool { return c.Leader })
		return fmt.Sprintf("%+v, error %v", nodes, err), err == nil && leader >= 0
	})
	return leader
}

// client connects to one node's NATS server.
func (n *trio) client(i int) *nats.Conn {
	n.tb.Helper()
	nc, err := nats.Connect("nats://"+n.cfgs[i].Cluster.Clients, nats.Timeout(testkit.Timeout))
	must(n.tb, err)
	n.tb.Cleanup(nc.Close)
	return nc
}

// freeAddr returns an unused loopback address that it has not returned before.
func freeAddr(tb testing.TB) string {
	tb.Helper()
	addr, err := nodeproc.FreeAddress()
	must(tb, err)
	return addr
}

func TestClusterIsOneLog(t *testing.T) {
	t.Parallel()
	n := startTrio(t)
	for i, j := range n.nodes {
		if j.Shards() != 64 {
			t.Errorf("node %d sees %d shards, want 64", i+1, j.Shards())
		}
		if j.Epoch() != n.nodes[0].Epoch() || j.Epoch() == "" {
			t.Errorf("the epoch of node %d is %q, of node 1 %q", i+1, j.Epoch(), n.nodes[0].Epoch())
		}
		at := mustAppend(t, j, newEvent("a:b"))
		if at.Seq != uint64(i+1) {
			t.Errorf("node %d appends at %d, want %d", i+1, at.Seq, i+1)
		}
	}
	peers, err := n.nodes[1].CoreNodes(t.Context())
	if err != nil || len(peers) != 3 {
		t.Fatalf("the peers are %+v, %v", peers, err)
	}
	if s := status(t, n.nodes[2]); s.Mode != "cluster" {
		t.Errorf("the mode is %q", s.Mode)
	}
	edge := openWith(t, n.edgeConfig())
	if at := mustAppend(t, edge, newEvent("a:b")); at.Seq != 4 || edge.Epoch() != n.nodes[0].Epoch() {
		t.Errorf("a node without a log appends at %d, epoch %q", at.Seq, edge.Epoch())
	}
	for _, j := range []*journal.Journal{edge, n.nodes[0]} {
		if err := j.RemovePeer(t.Context(), "nobody"); !errors.Is(err, journal.ErrNotFound) {
			t.Errorf("removing a peer that is none: %v, want ErrNotFound", err)
		}
	}
}

// When the leader shuts down cleanly, the others continue, and it catches up after a restart.
func TestClusterNodeStopsAndReturns(t *testing.T) {
	t.Parallel()
	n := startTrio(t)
	mustAppend(t, n.nodes[0], newEvent("a:b"))
	gone := n.leader()
	left := (gone + 1) % 3
	closeJournal(t, n.nodes[gone])
	awaitAppend(t, n.nodes[left])
	n.start(gone)
	last, err := n.nodes[left].Last(t.Context(), "a:b")
	if err != nil {
		t.Fatal(err)
	}
	awaitSuccess(t, "the restarted node to serve the last event", func() error {
		ev, err := n.nodes[gone].EventAt(t.Context(), last)
		if err == nil && ev.Seq != last {
			t.Errorf("got event %d, want %d", ev.Seq, last)
		}
		return err
	})
}

// A restarted node applies its new stream sizes itself, without waiting for the leader to do so.
func TestClusterNodeReturnsWithOtherSizes(t *testing.T) {
	t.Parallel()
	n := startTrio(t)
	back := (n.leader() + 1) % 3
	closeJournal(t, n.nodes[back])
	n.cfgs[back].RecordBytes, n.cfgs[back].SeenBytes = 64<<20, 32<<20
	n.cfgs[back].SetCreateFallback(time.Hour)
	ctx, cancel := context.WithTimeout(t.Context(), within)
	defer cancel()
	j, err := journal.Open(ctx, n.cfgs[back])
	if err != nil {
		t.Fatal(err)
	}
	defer closeJournal(t, j)
	sizes := map[string]uint64{"REC": 64 << 20, "KV_seen": 32 << 20}
	for _, s := range status(t, j).Streams {
		if want := sizes[s.Name]; want != 0 && s.MaxBytes != want {
			t.Errorf("%s has %d bytes, want %d", s.Name, s.MaxBytes, want)
		}
	}
}

func TestStandaloneStoreCannotJoinACluster(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	closeJournal(t, openWith(t, journal.Config{Dir: dir, Logger: logger(t)}))
	addr := freeAddr(t)
	refused(t, journal.Config{Dir: dir, Cluster: &journal.Cluster{Routes: addr, Peers: []string{addr, freeAddr(t), freeAddr(t)}, Clients: freeAddr(t)}},
		logerr.ErrForeign, `"standalone"`, `"cluster"`)
}

// A new cluster needs all three nodes. A single node waits until its context is done.
func TestClusterWithoutQuorum(t *testing.T) {
	t.Parallel()
	testkit.Integration(t)
	addr := freeAddr(t)
	ctx, cancel := context.WithTimeout(t.Context(), 3*time.Second)
	defer cancel()
	_, err := journal.Open(ctx, journal.Config{
		Dir: t.TempDir(), Node: "n1", Logger: logger(t),
		Cluster: &journal.Cluster{Routes: addr, Peers: []string{addr, freeAddr(t), freeAddr(t)}, Clients: freeAddr(t)},
	})
	if !errors.Is(err, journal.ErrUnavailable) {
		t.Errorf("one of three nodes: %v, want ErrUnavailable", err)
	}
}

// With concurrent writers on all nodes, sequences are unique and increase for each writer.
func TestClusterManyWriters(t *testing.T) {
	t.Parallel()
	n := startTrio(t)
	const writers, each = 24, 40
	var mu sync.Mutex
	taken := map[uint64]bool{}
	var all sync.WaitGroup
	for w := range writers {
		all.Go(func() {
			var last uint64
			for range each {
				at, err := n.nodes[w%3].Append(t.Context(), newEvent(fmt.Sprint("a:", w)))
				if err != nil {
					t.Error(err)
					return
				}
				mu.Lock()
				if taken[at.Seq] || at.Seq <= last {
					t.Errorf("writer %d got %d after %d", w, at.Seq, last)
				}
				taken[at.Seq], last = true, at.Seq
				mu.Unlock()
			}
		})
	}
	all.Wait()
	if len(taken) != writers*each {
		t.Errorf("%d events are stored, want %d", len(taken), writers*each)
	}
}

// One node leads all streams, and takes a stream back after another node is elected for it.
func TestClusterHasOneLeader(t *testing.T) {
	t.Parallel()
	n := startTrio(t) // fails unless every node sees a single leader
	leader := n.leader()
	nc := n.client(leader)
	elected := make(chan *nats.Msg, 64)
	_, err := nc.ChanSubscribe("$JS.EVENT.ADVISORY.STREAM.LEADER_ELECTED.DEAD", elected)
	must(t, err)
	other := n.cfgs[(leader+1)%3].Node
	_, err = nc.Request("$JS.API.STREAM.LEADER.STEPDOWN.DEAD", []byte(`{"placement":{"preferred":"`+other+`"}}`), within)
	must(t, err)
	for by := ""; by != n.cfgs[leader].Node; { // first the other node, then the original leader
		var said struct{ Leader string }
		select {
		case m := <-elected:
			must(t, json.Unmarshal(m.Data, &said))
			by = said.Leader
		case <-time.After(2 * within): // long enough for a second step-down request
			t.Fatal("timed out waiting for an election")
		}
	}
}

// A leader change fails the unanswered writes of every node.
func TestClusterLeaderChangeFailsUnansweredWrites(t *testing.T) {
	t.Parallel()
	n := startTrio(t)
	leader := n.leader()
	nc := n.client(leader)
	asked := natstest.Listen(t, nc, "ev.unanswered") // in the event stream, but not a valid event subject
	failed := make(chan error, len(n.nodes))
	for _, j := range n.nodes {
		go func() {
			for { // until this node knows of the subscription
				err := journal.Publish(t.Context(), j, "ev.unanswered")
				if !errors.Is(err, nats.ErrNoResponders) {
					failed <- err
					return
				}
			}
		}()
	}
	for range n.nodes {
		receive(t, asked)
	}
	_, err := nc.Request("$JS.API.STREAM.LEADER.STEPDOWN.EV", nil, within)
	must(t, err)
	for range n.nodes {
		if err := receive(t, failed); !errors.Is(err, journal.ErrUnavailable) || !strings.Contains(err.Error(), "new leader") {
			t.Errorf("%v, want ErrUnavailable since a leader was elected", err)
		}
	}
}

// Shards read from the leader's replica, with one consumer for each node.
func TestClusterShardsReadFromTheLeader(t *testing.T) {
	t.Parallel()
	n := startTrio(t)
	var shards []*ownedShard
	for shard := range 6 {
		shards = append(shards, mustShard(t, n.nodes[shard%3], shard))
	}
	read := func() {
		t.Helper()
		for stream, broadcasters := range map[string]int{"EV": 1, "DL": 0} {
			testkit.EventuallyEqual(t, "the leader's consumers of "+stream, len(n.nodes)+broadcasters, func() int { // the leader may still change
				return len(natstest.Feeds(t, n.nodes[n.leader()].Server(), stream))
			})
		}
		for shard, s := range shards {
			mustAppend(t, n.nodes[0], newEvent(channelIn(n.nodes[0], shard)))
			events(t, s, 1)
		}
	}
	read()
	_, err := n.client(0).Request("$JS.API.STREAM.LEADER.STEPDOWN.EV", nil, within)
	must(t, err)
	read()
}
