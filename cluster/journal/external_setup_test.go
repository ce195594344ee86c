package journal_test

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/nats-io/nats.go/jetstream"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/cluster/journal"
	"github.com/wedsync/wedsync/cluster/journal/logerr"
	"github.com/wedsync/wedsync/loadtest/natstest"
	"github.com/wedsync/wedsync/loadtest/testkit"
)

// openTogether opens the log on several nodes at once, and checks that they all get the same one.
func openTogether(t *testing.T, cfg journal.Config, nodes int) []*journal.Journal {
	t.Helper()
	ctx, cancel := context.WithTimeout(t.Context(), within)
	defer cancel()
	all, errs := make([]*journal.Journal, nodes), make([]error, nodes)
	var opening sync.WaitGroup
	for i := range all {
		own := cfg
		own.Node, own.External.Shared = fmt.Sprint("n", i), true
		opening.Go(func() {
			if all[i], errs[i] = journal.Open(ctx, own); errs[i] == nil {
				t.Cleanup(func() { closeJournal(t, all[i]) })
			}
		})
	}
	opening.Wait()
	must(t, errors.Join(errs...))
	for _, j := range all {
		if j.Epoch() != all[0].Epoch() {
			t.Fatalf("the nodes have the epochs %s and %s", j.Epoch(), all[0].Epoch())
		}
	}
	return all
}

func TestOpenSurvivesAnyUnansweredRequestAboutAStream(t *testing.T) {
	t.Parallel()
	testkit.Integration(t) // too slow for -short
	testkit.Variant(t)
	srv := startSharedNATS(t)
	// openLosing opens the log while one of those requests gets no response, and returns their number.
	openLosing := func(t *testing.T, lost int32) int32 {
		t.Helper()
		var requests atomic.Int32
		relay := natstest.Between(t, srv.Addr())
		relay.Reroute(func(subject string) string {
			if strings.HasPrefix(subject, "$JS.API.STREAM.INFO.") && requests.Add(1) == lost {
				return "nowhere"
			}
			return subject
		})
		cfg := journal.Config{URL: relay.URL(), Node: fmt.Sprint("n", lost), MaxStore: 1 << 30, Logger: logger(t)}
		sharingLog(&cfg)
		closeJournal(t, openWith(t, cfg))
		return requests.Load()
	}
	openLosing(t, 0) // it creates the log
	for i := range openLosing(t, 0) {
		t.Run(fmt.Sprint(i+1), func(t *testing.T) {
			t.Parallel()
			openLosing(t, i+1)
		})
	}
}

// externalCluster is a cluster of nats-server processes, with the configuration of a single node that uses it.
type externalCluster struct {
	*natstest.Cluster
	t   *testing.T
	cfg journal.Config
}

func startExternalCluster(t *testing.T) externalCluster {
	t.Helper()
	servers := natstest.ServeCluster(t)
	return externalCluster{servers, t, journal.Config{URL: servers.URL(), Logger: logger(t), Patience: time.Minute, External: journal.External{
		User: natstest.User, Password: event.SecretOf(servers.Password), CA: servers.CA, Cert: servers.Cert, Key: servers.Key,
	}}}
}

// awaitCopies waits until the log's streams all have that many replicas, and they are current.
func (c externalCluster) awaitCopies(want int) {
	c.t.Helper()
	awaitSuccess(c.t, fmt.Sprint(want, " replicas of each stream"), func() error {
		all, err := c.Streams(c.t.Context())
		for _, s := range all {
			if s.Config.Replicas != want {
				return fmt.Errorf("%s has %d", s.Config.Name, s.Config.Replicas)
			}
		}
		if err == nil {
			_, err = c.Leader(c.t.Context(), "EV")
		}
		return err
	})
}

// empty closes the nodes and deletes all streams.
func (c externalCluster) empty(nodes []*journal.Journal) {
	c.t.Helper()
	for _, j := range nodes {
		closeJournal(c.t, j)
	}
	nc, err := c.Connect()
	must(c.t, err)
	defer nc.Close()
	js, err := jetstream.New(nc)
	must(c.t, err)
	testkit.Eventually(c.t, "no streams", func() (error, bool) {
		all, err := c.Streams(c.t.Context())
		for _, s := range all {
			_ = js.DeleteStream(c.t.Context(), s.Config.Name)
		}
		return err, err == nil && len(all) == 0
	})
}

// expectEvent checks that every node reads the event.
func (c externalCluster) expectEvent(nodes []*journal.Journal, seq uint64) {
	c.t.Helper()
	for _, j := range nodes {
		awaitSuccess(c.t, "the event", func() error {
			all, err := j.History(c.t.Context(), "a:b", 0, 10)
			if err == nil && (len(all) == 0 || all[0].Seq != seq) {
				err = fmt.Errorf("the history is %v", all)
			}
			return err
		})
	}
}

func TestClusterOfExternalServers(t *testing.T) {
	t.Parallel()
	c := startExternalCluster(t)

	t.Log("many nodes create the log while the servers start")
	nodes := openTogether(t, c.cfg, 12)
	c.awaitCopies(3)
	seq := awaitAppend(t, nodes[0]).Seq
	c.expectEvent(nodes, seq)
	if err := nodes[0].RemovePeer(t.Context(), "nats1"); !errors.Is(err, journal.ErrExternal) {
		t.Errorf("RemovePeer: %v, want ErrExternal", err)
	}

	t.Log("wrong TLS settings fail without waiting")
	wrong := c.cfg
	wrong.External.Shared, wrong.External.CA = true, ""
	_ = expectRefusal(t, wrong, "set log.tls.ca")

	t.Log("a backup restores only into an empty account")
	backup, shared := backUp(t, nodes[1], false), c.cfg
	shared.External.Shared = true
	if err := backup.restore(t, shared); !errors.Is(err, logerr.ErrNotEmpty) {
		t.Fatalf("restoring over the log: %v, want ErrNotEmpty", err)
	}
	c.empty(nodes)
	must(t, backup.restore(t, shared))
	c.awaitCopies(3)
	nodes = openTogether(t, c.cfg, 1)
	c.expectEvent(nodes, seq)
	c.empty(nodes)

	t.Log("the log of a single node gets more replicas, and keeps them")
	single := openWith(t, c.cfg)
	seq = awaitAppend(t, single).Seq
	c.awaitCopies(1)
	closeJournal(t, single)
	nodes = openTogether(t, c.cfg, 3)
	c.awaitCopies(3)
	if nodes[0].Epoch() != single.Epoch() {
		t.Errorf("the epoch changed from %s to %s", single.Epoch(), nodes[0].Epoch())
	}
	c.Process(0).Kill()
	c.expectEvent(append(nodes, openWith(t, c.cfg)), seq)
	must(t, c.Start(0))
	c.awaitCopies(3)
}

// A node died while it was creating the log. Another one finishes the work.
func TestExternalSetupIsTakenOver(t *testing.T) {
	t.Parallel()
	n := configuredNATS(t, "max_payload: 4MB")
	kv, err := n.jetStream().CreateKeyValue(t.Context(), jetstream.KeyValueConfig{Bucket: "wedsync"})
	must(t, err)
	_, err = kv.PutString(t.Context(), "setup", "a dead node")
	must(t, err)
	cfg := sharedWithOneCopy(t, n, journal.External{})
	cfg.SetCreateFallback(time.Millisecond) // so short that the nodes also take the turn from each other
	mustAppend(t, openTogether(t, cfg, 4)[3], newEvent("a:b"))
}
