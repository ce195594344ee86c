package journal_test

import (
	"context"
	"errors"
	"fmt"
	"path/filepath"
	"slices"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/wedsync/wedsync/cluster/journal"
	"github.com/wedsync/wedsync/cluster/journal/nodehealth"
	"github.com/wedsync/wedsync/cluster/journal/shards"
	"github.com/wedsync/wedsync/loadtest/testkit"
)

// load appends events on several nodes until it is stopped, and records the acknowledged sequences.
type load struct {
	stop chan struct{}
	done sync.WaitGroup
	mu   sync.Mutex
	seqs map[uint64]bool
	many atomic.Int64
}

func startLoad(tb testing.TB, nodes ...*journal.Journal) *load {
	tb.Helper()
	l := &load{stop: make(chan struct{}), seqs: map[uint64]bool{}}
	for i, j := range nodes {
		for k := range 4 {
			l.done.Go(func() { l.run(tb, j, fmt.Sprintf("load:%d", 4*i+k)) })
		}
	}
	return l
}

func (l *load) run(tb testing.TB, j *journal.Journal, channel string) {
	tb.Helper()
	for {
		select {
		case <-l.stop:
			return
		default:
		}
		at, err := j.Append(tb.Context(), newEvent(channel))
		switch {
		case errors.Is(err, journal.ErrClosed): // its node was stopped
			return
		case errors.Is(err, journal.ErrUnavailable):
			continue
		case err != nil:
			tb.Errorf("appending: %v", err)
			return
		}
		l.mu.Lock()
		l.seqs[at.Seq] = true
		l.mu.Unlock()
		l.many.Add(1)
	}
}

// more waits for n more acknowledgements.
func (l *load) more(tb testing.TB, n int64) {
	tb.Helper()
	want := l.many.Load() + n
	testkit.EventuallyWithin(tb, within, fmt.Sprint(want, " acknowledged events"), func() (int64, bool) {
		got := l.many.Load()
		return got, got >= want
	})
}

// end stops the load and checks that j has every acknowledged event.
func (l *load) end(tb testing.TB, j *journal.Journal) {
	tb.Helper()
	close(l.stop)
	l.done.Wait()
	l.check(tb, j)
}

func (l *load) check(tb testing.TB, j *journal.Journal) {
	tb.Helper()
	found := map[uint64]bool{}
	for after := uint64(0); ; {
		var page []journal.Entry
		awaitSuccess(tb, "HistoryFrom", func() (err error) {
			page, err = j.HistoryFrom(tb.Context(), "load:*", after, 1000)
			return err
		})
		if len(page) == 0 {
			break
		}
		for _, e := range page {
			found[e.Seq] = true
			after = e.Seq
		}
	}
	lost := 0
	for seq := range l.seqs {
		if !found[seq] {
			lost++
		}
	}
	if lost > 0 || len(l.seqs) == 0 {
		tb.Errorf("%d of %d events that were answered are lost", lost, len(l.seqs))
	}
}

// awaitReplicas waits until the named nodes have complete replicas of every stream.
func awaitReplicas(tb testing.TB, j *journal.Journal, names ...string) {
	tb.Helper()
	testkit.EventuallyWithin(tb, 4*within, fmt.Sprint("complete replicas on ", names), func() (string, bool) {
		ctx, cancel := context.WithTimeout(tb.Context(), 10*time.Second)
		defer cancel()
		nodes, err := j.CoreNodes(ctx)
		current := slices.EqualFunc(nodes, names, func(c nodehealth.CoreNode, name string) bool {
			return c.Name == name && c.Online && c.Current
		})
		if err == nil && current {
			err = journal.Whole(ctx, j)
		}
		return fmt.Sprintf("%+v, error %v", nodes, err), err == nil && current
	})
}

// A node that lost its disk rejoins under load and recovers all data. It then forms a quorum with one other
// node.
func TestClusterNodeReturnsEmpty(t *testing.T) {
	t.Parallel()
	n := startTrio(t)
	gone := n.leader()
	left, other := (gone+1)%3, (gone+2)%3
	l := startLoad(t, n.nodes[left], n.nodes[other])
	l.more(t, 2000)
	closeJournal(t, n.nodes[gone])
	l.more(t, 1000)
	n.cfgs[gone].Dir = filepath.Join(t.TempDir(), "log")
	n.start(gone)
	l.more(t, 1000)
	awaitReplicas(t, n.nodes[left], "n1", "n2", "n3")
	closeJournal(t, n.nodes[other])
	l.more(t, 200)
	l.end(t, n.nodes[gone])
}

// A fourth core node without a replica is listed by every node, including edge nodes, until it is removed.
func TestClusterListsNodesWithoutAReplica(t *testing.T) {
	t.Parallel()
	n := startTrio(t)
	edge := openWith(t, n.edgeConfig())
	fourth := n.cfgs[2]
	fourth.Dir, fourth.Node = filepath.Join(t.TempDir(), "log"), "n4"
	fourth.Cluster = &journal.Cluster{Routes: freeAddr(t), Peers: n.cfgs[2].Cluster.Peers, Clients: freeAddr(t)}
	told := func(online, there bool) {
		t.Helper()
		for _, j := range []*journal.Journal{n.nodes[0], n.nodes[1], edge} {
			awaitCoreNodes(t, j, fmt.Sprintf("n4 listed: %t, online: %t", there, online), func(peers []nodehealth.CoreNode) bool {
				copies := 0
				for _, p := range peers {
					if p.Copy {
						copies++
					}
				}
				if !there {
					return len(peers) == 3 && copies == 3
				}
				last := peers[len(peers)-1]
				return len(peers) == 4 && copies == 3 && last.Name == "n4" && last.Online == online && !last.Copy && !last.Leader
			})
		}
	}
	told(false, false)
	j := openWith(t, fourth)
	told(true, true)
	closeJournal(t, j)
	told(false, true)
	awaitSuccess(t, "RemovePeer", func() error { return n.nodes[0].RemovePeer(t.Context(), "n4") })
	told(false, false)
}

// A lost node is removed, and its replacement starts either before or after the removal.
func TestClusterNodeIsReplaced(t *testing.T) {
	t.Parallel()
	for name, first := range map[string]bool{"removed first": true, "started first": false} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			n := startTrio(t)
			l := startLoad(t, n.nodes[0], n.nodes[1])
			l.more(t, 1000)
			closeJournal(t, n.nodes[2])
			remove := func() {
				awaitSuccess(t, "RemovePeer", func() error { return n.nodes[0].RemovePeer(t.Context(), "n3") })
			}
			if first {
				remove()
				l.more(t, 500)
			}
			n.cfgs[2].Dir, n.cfgs[2].Node = filepath.Join(t.TempDir(), "log"), "n4"
			n.cfgs[2].Cluster.Routes, n.cfgs[2].Cluster.Clients = freeAddr(t), freeAddr(t)
			n.start(2)
			if !first {
				remove()
			}
			awaitReplicas(t, n.nodes[0], "n1", "n2", "n4")
			closeJournal(t, n.nodes[1])
			l.more(t, 200)
			l.end(t, n.nodes[2])
			if err := n.nodes[0].RemovePeer(t.Context(), "n3"); !errors.Is(err, journal.ErrNotFound) {
				t.Errorf("removing it again: %v", err)
			}
		})
	}
}

// An edge node can remove a lost core node by name, even after the other core nodes have restarted.
func TestClusterLostNodeIsKnownByName(t *testing.T) {
	t.Parallel()
	n := startTrio(t)
	for i, j := range n.nodes {
		mustClaim(t, j, shards.ShardLease(i))
	}
	closeJournal(t, n.nodes[2])
	for i := range 2 {
		closeJournal(t, n.nodes[i])
		n.start(i)
	}
	edge := openWith(t, n.edgeConfig())
	for _, j := range []*journal.Journal{n.nodes[0], edge} {
		awaitCoreNodes(t, j, "n3 offline", func(peers []nodehealth.CoreNode) bool {
			return len(peers) == 3 && peers[2].Name == "n3" && !peers[2].Online
		})
	}
	awaitSuccess(t, "RemovePeer", func() error { return edge.RemovePeer(t.Context(), "n3") })
	testkit.Eventually(t, "ErrNotFound from a second RemovePeer", func() (any, bool) {
		err := edge.RemovePeer(t.Context(), "n3")
		return err, errors.Is(err, journal.ErrNotFound)
	})
}

func awaitCoreNodes(t *testing.T, j *journal.Journal, description string, ok func([]nodehealth.CoreNode) bool) {
	t.Helper()
	testkit.EventuallyWithin(t, within, description, func() (string, bool) {
		nodes, err := j.CoreNodes(t.Context())
		return fmt.Sprintf("%+v, error %v", nodes, err), err == nil && ok(nodes)
	})
}
