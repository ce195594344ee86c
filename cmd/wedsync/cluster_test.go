package main

import (
	"context"
	"net/http"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/rs/zerolog"

	"github.com/wedsync/wedsync/cluster/journal"
	"github.com/wedsync/wedsync/cluster/journal/logerr"
	"github.com/wedsync/wedsync/cmd/wedsync/internal/testnode"
	"github.com/wedsync/wedsync/cmd/wedsync/node"
	"github.com/wedsync/wedsync/edge"
	"github.com/wedsync/wedsync/loadtest/testkit"
	"github.com/wedsync/wedsync/loadtest/vendors"
)

// startAll starts nodes concurrently and stops them when the test ends.
func startAll(t *testing.T, all ...node.Config) []*testnode.Node {
	t.Helper()
	testkit.WholeNode(t)
	ctx, cancel := context.WithTimeout(t.Context(), 3*testkit.Timeout) // a node would wait forever for another that failed to start
	defer cancel()
	nodes := make([]*testnode.Node, len(all))
	var starting sync.WaitGroup
	for i, c := range all {
		starting.Go(func() {
			c.Logger = zerolog.New(zerolog.NewTestWriter(t)).Level(zerolog.WarnLevel)
			n, err := node.Start(ctx, c)
			if err != nil {
				t.Errorf("%s: %v", c.Node.Name, err)
				return
			}
			nodes[i] = testnode.Wrap(t, n)
		})
	}
	starting.Wait()
	t.Cleanup(func() { stopAll(t, nodes) })
	if t.Failed() {
		t.FailNow()
	}
	return nodes
}

func stopAll(t *testing.T, nodes []*testnode.Node) {
	t.Helper()
	var stopping sync.WaitGroup
	for _, n := range nodes {
		if n != nil {
			stopping.Go(func() {
				if err := n.Close(); err != nil {
					t.Error(err)
				}
			})
		}
	}
	stopping.Wait()
	http.DefaultClient.CloseIdleConnections()
}

// clusterFlags returns the flags of "wedsync serve" and "wedsync log restore" for a cluster node.
func clusterFlags(c node.Config) []string {
	return []string{
		"--data", c.Data, "--name", c.Node.Name, "--bind", c.Cluster.Bind, "--join", strings.Join(c.Cluster.Join, ","),
		"--cluster-key", c.Cluster.Key.Reveal(), "--log-level=error",
	}
}

// received is the part of a simulator that lists its calls.
type received interface{ Received() []vendors.Receipt }

// taken returns the IDs of the events that a vendor accepted, in order.
func taken(v received) []string {
	var ids []string
	for _, r := range v.Received() {
		if r.Taken {
			ids = append(ids, r.EventID)
		}
	}
	return ids
}

// A single node's backup restores completely into a cluster with more shards, and nothing is sent twice. The cluster's
// offline backup is as complete.
func TestClusterRestoresFromSingleNodeBackup(t *testing.T) {
	t.Parallel()
	d := newDesk(t, clusterTime, defaultShards)
	crm := d.sims.StudioCloud
	d.do("publish", "supplier:dashboard:42", "timeline.updated", timeline, "--id=sent")
	d.waitTaken(crm, "sent")
	fix := crm.Faults().Add(vendors.Fault{Status: 422})
	d.do("publish", "supplier:dashboard:42", "timeline.updated", timeline, "--id=dead")
	d.waitDead(1)
	fix()
	d.do("integrations", "pause", "sim-studiocloud", "--reason=moving")
	d.do("publish", "supplier:dashboard:42", "timeline.updated", timeline, "--id=waits")
	old, epoch := d.node, d.node.Journal.Epoch()
	if err := old.Close(); err != nil {
		t.Fatal(err)
	}
	backup := filepath.Join(t.TempDir(), "backup")
	if got := wedsync(t, "log", "backup", "--offline", "--data", old.Config().Data, "--to", backup); got.code != exitOK || !strings.Contains(got.out, "log backed up to "+backup) {
		t.Fatalf("%+v", got)
	}

	all := cores(t, func(c *node.Config) { c.Delivery = old.Config().Delivery })
	restore := append([]string{"log", "restore", "--from", backup, "--set", "log.shards=16"}, clusterFlags(all[0])...)
	if got := wedsync(t, restore...); got.code != exitFailed || !strings.Contains(got.errors, "master.key is missing") {
		t.Fatalf("without the keys: %+v", got)
	}
	copyKeys(t, old.Config().Data, all[0].Data)
	all[1].Log.AwaitRestore, all[2].Log.AwaitRestore = true, true
	restored := make(chan result, 1)
	go func() {
		got := wedsync(t, restore...)
		if got.code != exitOK {
			t.Errorf("restoring: %+v", got) // the other nodes are waiting for the restore
		}
		restored <- got
	}()
	nodes := startAll(t, all[1], all[2])
	if got := <-restored; got.code != exitOK || !strings.Contains(got.out, "log restored") {
		t.Fatalf("%+v", got)
	}
	nodes = append(nodes, startAll(t, all[0])...)

	for _, n := range nodes {
		if n.Journal.Shards() != 16 {
			t.Errorf("%s has %d shards, want 16", n.Config().Node.Name, n.Journal.Shards())
		}
		if !n.APIKey().Equal(old.APIKey()) || n.Journal.Epoch() != epoch {
			t.Errorf("%s has other keys, or another epoch: %s, was %s", n.Config().Node.Name, n.Journal.Epoch(), epoch)
		}
	}
	d.node = nodes[0]
	if page := d.waitDead(1); len(page.Items) != 1 || page.Items[0].Letter.Event.ID != "dead" {
		t.Errorf("dead letters: %+v", page)
	}
	d.do("integrations", "resume", "sim-studiocloud")
	d.waitTaken(crm, "waits")
	d.node = nodes[2]
	d.do("publish", "supplier:dashboard:42", "timeline.updated", timeline, "--id=new")
	d.waitTaken(crm, "new")
	if got := taken(crm); !slices.Equal(got, []string{"sent", "waits", "new"}) {
		t.Errorf("the vendor has taken %v", got)
	}
	entries, err := nodes[1].Journal.History(t.Context(), "supplier:dashboard:42", 0, 10)
	if err != nil || len(entries) != 4 {
		t.Errorf("the history has %d events, %v", len(entries), err)
	}
	if peers, err := nodes[1].Journal.CoreNodes(t.Context()); err != nil || len(peers) != 3 {
		t.Errorf("the log is held by %+v, %v", peers, err)
	}
	if got := wedsync(t, restore...); got.code != exitFailed || !strings.Contains(got.errors, logerr.ErrLocked.Error()) {
		t.Errorf("restored once more: %+v", got)
	}

	d.do("integrations", "pause", "sim-studiocloud", "--reason=moving")
	d.do("publish", "supplier:dashboard:42", "timeline.updated", timeline, "--id=last")
	stopAll(t, nodes[1:2]) // so that one replica lacks the newest event
	d.do("publish", "supplier:dashboard:42", "timeline.updated", timeline, "--id=newest")
	stopAll(t, nodes)
	single := testConfig(t, clusterTime, defaultShards)
	copyKeys(t, all[0].Data, single.Data)
	if got := wedsync(t, "log", "restore", "--from", backUpStopped(t, all), "--data", single.Data, "--set", "log.shards=64"); got.code != exitOK {
		t.Fatalf("%+v", got)
	}
	single.Delivery = old.Config().Delivery
	d.node = startAll(t, single)[0]
	d.do("integrations", "resume", "sim-studiocloud")
	d.waitTaken(crm, "newest")
	if got, j := taken(crm), d.node.Journal; !slices.Equal(got, []string{"sent", "waits", "new", "last", "newest"}) || j.Shards() != 64 || j.Epoch() != epoch {
		t.Errorf("the vendor has taken %v; %d shards, epoch %s, was %s", got, j.Shards(), j.Epoch(), epoch)
	}
}

// backUpStopped takes an offline backup of a cluster on its last node, and returns the folder.
func backUpStopped(t *testing.T, all [3]node.Config) string {
	t.Helper()
	ctx, stop := context.WithTimeout(t.Context(), 2*testkit.Timeout)
	var others sync.WaitGroup
	defer others.Wait()
	defer stop()
	serve := func(c node.Config, more ...string) result {
		return wedsyncWith(ctx, nil, strings.NewReader(""), slices.Concat([]string{"log", "serve"}, clusterFlags(c), more)...)
	}
	for _, c := range all[:2] {
		others.Go(func() { serve(c) })
	}
	folder := filepath.Join(t.TempDir(), "backup")
	if got := serve(all[2], "--backup", folder); got.code != exitOK {
		t.Fatalf("%+v", got)
	}
	return folder
}

// waitTaken waits until a vendor has accepted an event.
func (d *desk) waitTaken(v received, id string) {
	d.t.Helper()
	testkit.Eventually(d.t, "the vendor to accept "+id, func() ([]string, bool) {
		ids := taken(v)
		return ids, slices.Contains(ids, id)
	})
}

// If two of three nodes return with empty disks, they do not create a new log, whether or not the third is up.
func TestClusterEmptyNodesDoNotCreateASecondLog(t *testing.T) {
	t.Parallel()
	all := cores(t)
	nodes := startAll(t, all[:]...)
	seq, epoch := publishOn(t, nodes[1], "a:b", `{"n":1}`), nodes[0].Journal.Epoch()
	stopAll(t, nodes)
	kept := [2]string{all[1].Data, all[2].Data}
	all[1].Data, all[2].Data = t.TempDir(), t.TempDir()
	tries := func(which ...int) {
		t.Helper()
		ctx, cancel := context.WithTimeout(t.Context(), 6*time.Second)
		defer cancel()
		ended := make(chan error)
		for _, i := range which {
			go func() {
				_, err := node.Start(ctx, all[i])
				ended <- err
			}()
		}
		for range which {
			if err := <-ended; err == nil || ctx.Err() == nil {
				t.Errorf("a node started, or ended with %v", err)
			}
		}
		for _, i := range []int{1, 2} {
			if !journal.EmptyDir(filepath.Join(all[i].Data, node.LogFolder)) {
				t.Errorf("n%d has begun a log", i+1)
			}
		}
	}
	tries(1, 2)
	tries(0, 1, 2)
	all[1].Data = kept[0]
	nodes = startAll(t, all[:]...) // with one disk recovered, the remaining empty node catches up
	if ev, err := nodes[2].Journal.EventAt(t.Context(), seq); err != nil || string(ev.Payload) != `{"n":1}` || nodes[2].Journal.Epoch() != epoch {
		t.Errorf("the event is %+v, %v, in the epoch %s, was %s", ev, err, nodes[2].Journal.Epoch(), epoch)
	}
}

// While one of three nodes is offline, the others are degraded and name it.
func TestClusterReportsOfflineReplica(t *testing.T) {
	t.Parallel()
	all := cores(t)
	nodes := startAll(t, all[:]...)
	copies := func(is func(string) bool) string {
		r := waitReadiness(t, nodes[0].URL(), func(r edge.Readiness) bool { return is(r.Components["copies"].Detail) })
		return r.Components["copies"].Detail
	}
	copies(func(text string) bool { return text == "" })
	if err := nodes[2].Close(); err != nil {
		t.Fatal(err)
	}
	last := copies(func(text string) bool { return strings.Contains(text, "n3 has been offline") })
	if !strings.HasPrefix(last, "2 of 3 log replicas are up to date; ") {
		t.Errorf("it says %q", last)
	}
	waitMetric(t, nodes[1].URL(), `wedsync_log_peer_online{peer="n3"} 0`)
	waitMetric(t, nodes[1].URL(), `wedsync_log_peer_online{peer="n1"} 1`)
	if _, body := get(t, nodes[1].URL()+"/metrics"); strings.Count(body, "\nwedsync_log_peer_leader{") != 3 || strings.Count(body, "\nwedsync_log_peer_lag{") != 3 {
		t.Errorf("the metrics have not all peers: %s", body)
	}
}
