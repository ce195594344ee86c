package journal_test

import (
	"context"
	"fmt"
	"maps"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/jetstream"

	"github.com/wedsync/wedsync/cluster/journal"
	"github.com/wedsync/wedsync/cluster/journal/nodehealth"
	"github.com/wedsync/wedsync/loadtest/testkit"
)

// quintet is a cluster of up to five core nodes.
type quintet struct {
	t     *testing.T
	cfgs  [5]journal.Config
	nodes [5]*journal.Journal
}

// start starts nodes at the same time.
func (q *quintet) start(which ...int) {
	q.t.Helper()
	var errs [5]error
	var started sync.WaitGroup
	for _, i := range which {
		started.Go(func() {
			ctx, cancel := context.WithTimeout(q.t.Context(), 4*within)
			defer cancel()
			q.nodes[i], errs[i] = journal.Open(ctx, q.cfgs[i])
		})
	}
	started.Wait()
	for _, i := range which {
		if j := q.nodes[i]; j != nil {
			q.t.Cleanup(func() { closeJournal(q.t, j) })
		}
	}
	for _, err := range errs {
		must(q.t, err)
	}
}

// eachStream calls do for every stream that exists, through node 1.
func (q *quintet) eachStream(do func(context.Context, jetstream.JetStream, jetstream.StreamConfig) error) error {
	ctx, cancel := context.WithTimeout(q.t.Context(), 20*time.Second)
	defer cancel()
	nc, err := nats.Connect("nats://"+q.cfgs[0].Cluster.Clients, nats.Timeout(testkit.Timeout))
	if err != nil {
		return err
	}
	defer nc.Close()
	js, err := jetstream.New(nc)
	if err != nil {
		return err
	}
	names := js.StreamNames(ctx)
	var all []string
	for name := range names.Name() {
		all = append(all, name)
	}
	if len(all) == 0 {
		return fmt.Errorf("no streams are listed: %w", names.Err())
	}
	for _, name := range all {
		s, err := js.Stream(ctx, name)
		if err == nil {
			err = do(ctx, js, s.CachedInfo().Config)
		}
		if err != nil {
			return err
		}
	}
	return nil
}

// awaitCount waits until every stream has n complete replicas, and node 1 reports no trouble.
func (q *quintet) awaitCount(n int) {
	q.t.Helper()
	awaitSuccess(q.t, fmt.Sprint(n, " replicas of every stream"), func() error {
		if trouble := q.nodes[0].ReplicaTrouble(); trouble != "" {
			return fmt.Errorf("node 1 reports: %s", trouble)
		}
		err := q.eachStream(func(_ context.Context, _ jetstream.JetStream, c jetstream.StreamConfig) error {
			if c.Replicas != n {
				return fmt.Errorf("%s has %d", c.Name, c.Replicas)
			}
			return nil
		})
		if err != nil {
			return err
		}
		return journal.Whole(q.t.Context(), q.nodes[0])
	})
}

func (q *quintet) awaitTrouble(text string) {
	q.t.Helper()
	testkit.EventuallyWithin(q.t, within, "the report "+text, func() (string, bool) {
		got := q.nodes[0].ReplicaTrouble()
		return got, strings.Contains(got, text)
	})
}

// Five core nodes with the three replicas of earlier releases get five replicas once all of them run, under load. They
// then survive the loss of the leader and another node, and have three replicas after those two are removed.
func TestClusterOfFiveMigratesAndSurvivesTwo(t *testing.T) {
	t.Parallel()
	testkit.Integration(t)
	q := &quintet{t: t}
	peers := []string{freeAddr(t), freeAddr(t), freeAddr(t), freeAddr(t), freeAddr(t)}
	for i := range q.cfgs {
		q.cfgs[i] = journal.Config{
			Dir: filepath.Join(t.TempDir(), "log"), Node: fmt.Sprint("n", i+1), Logger: logger(t),
			Cluster: &journal.Cluster{Routes: peers[i], Peers: peers, Clients: freeAddr(t)},
		}
	}
	q.start(0, 1, 2, 3, 4)
	q.awaitCount(5)
	l := startLoad(t, q.nodes[0])
	l.more(t, 200)

	closeJournal(t, q.nodes[4])
	awaitSuccess(t, "three replicas, which an earlier release sets when it starts", func() error {
		return q.eachStream(func(ctx context.Context, js jetstream.JetStream, c jetstream.StreamConfig) (err error) {
			if c.Replicas != 3 {
				c.Replicas = 3
				_, err = js.UpdateStream(ctx, c)
			}
			return err
		})
	})
	q.awaitTrouble("cannot survive the loss of two core nodes yet; the change waits because n5 is offline")
	awaitCoreNodes(t, q.nodes[0], "a node that stores only some streams", func(nodes []nodehealth.CoreNode) bool {
		return slices.ContainsFunc(nodes, func(c nodehealth.CoreNode) bool { return c.Partial && !c.Copy })
	})
	q.start(4)
	q.awaitCount(5)

	testkit.EventuallyWithin(t, within, "n4 to lead the event log", func() (any, bool) {
		nodes, _ := q.nodes[0].CoreNodes(t.Context())
		leader := slices.IndexFunc(nodes, func(c nodehealth.CoreNode) bool { return c.Leader })
		if len(nodes) == 5 && leader >= 0 && leader != 3 {
			journal.GiveLead(t.Context(), q.nodes[leader], "n4")
		}
		return nodes, len(nodes) == 5 && leader == 3
	})
	closeJournal(t, q.nodes[4])
	closeJournal(t, q.nodes[3])
	l.more(t, 200)
	testkit.EventuallyWithin(t, within, "one of the survivors to lead all streams", func() (any, bool) {
		leads := slices.Collect(maps.Keys(journal.Leads(q.nodes[0])))
		return leads, len(leads) == 1 && slices.Contains([]string{"n1", "n2", "n3"}, leads[0])
	})

	awaitSuccess(t, "removing n5", func() error { return q.nodes[0].RemovePeer(t.Context(), "n5") })
	q.awaitTrouble("needs 5 core nodes for its replicas but has 4")
	awaitSuccess(t, "removing n4", func() error { return q.nodes[0].RemovePeer(t.Context(), "n4") })
	q.awaitCount(3)
	l.end(t, q.nodes[1])
}
