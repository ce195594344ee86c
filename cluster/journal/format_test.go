package journal_test

import (
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/cluster/journal"
	"github.com/wedsync/wedsync/cluster/journal/backup"
	"github.com/wedsync/wedsync/cluster/journal/eraser"
	"github.com/wedsync/wedsync/loadtest/testkit"
)

// besideOlderNodes makes a node create a shared log in format 1.
func besideOlderNodes(c *journal.Config) { c.CreateInFirstFormat() }

func wantBackupFormat(t *testing.T, f folder, want int) {
	t.Helper()
	if m, err := backup.ParseManifest(f[backup.ManifestFile].Bytes()); err != nil || m.Format != want {
		t.Errorf("the backup has format %d, %v; want %d", m.Format, err, want)
	}
}

func questionOf(id, wedding string) *event.Record {
	return event.Confirmation{ID: id, At: time.Now(), Kind: "asked", WeddingID: wedding}.Record("n1")
}

func TestSingleNodeSwitchesFormatWhenItStarts(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	inDir := func(c *journal.Config) { c.Dir = dir }
	closeJournal(t, open(t, inDir))
	marker := filepath.Join(dir, "wedsync.json")
	write(t, marker, `{"format":1,"mode":"standalone","shards":8}`)
	offline := folder{}
	must(t, journal.BackupStopped(t.Context(), dir, logger(t), offline.create, nil))
	wantBackupFormat(t, offline, 1)

	wantBackupFormat(t, backUp(t, open(t, inDir), true), 2)
	if text, err := os.ReadFile(marker); err != nil || !strings.Contains(string(text), `"format": 2`) {
		t.Errorf("the marker is %s, %v", text, err)
	}
}

func TestSingleNodeSwitchesFormatOfExternalLog(t *testing.T) {
	t.Parallel()
	testkit.Variant(t)
	n := startNATS(t)
	relayed(t, n, "old", besideOlderNodes)
	tool, _ := relayed(t, n, "backup")
	wantBackupFormat(t, backUp(t, tool, true), 1)
	node, _ := relayed(t, n, "new", withMembers("new"))
	if !node.Upgraded() {
		t.Error("the node has not switched")
	}
	wantBackupFormat(t, backUp(t, tool, true), 2)
}

// withMembers lists the members that a node knows, which all read format 2.
func withMembers(ready ...string) func(*journal.Config) {
	return func(c *journal.Config) {
		c.Members = func() (_, _ []string) { return ready, nil }
	}
}

// sharingLog makes a node one of several on an external log.
func sharingLog(c *journal.Config) {
	c.External.Shared = true
	c.Replicas = 1
	c.Shards = 8
	c.LeaseTTL = 2 * time.Second
}

// startSharedNATS starts a server that meets the requirements of a shared log.
func startSharedNATS(t *testing.T) *natsServer {
	t.Helper()
	n := startNATS(t)
	n.stop()
	n.Options.MaxPayload = 4 << 20
	n.start()
	return n
}

// startFirstFormat returns a shared log as release 1.4 creates it, and its node elm.
func startFirstFormat(t *testing.T) (*natsServer, *journal.Journal) {
	t.Helper()
	n := startSharedNATS(t)
	elm, _ := relayed(t, n, "elm", besideOlderNodes, sharingLog)
	must(t, elm.ForbidOverlays(t.Context()))
	return n, elm
}

func TestSharedLogSwitchesFormatWhenItOpens(t *testing.T) {
	t.Parallel()
	n, old := startFirstFormat(t)
	s, _ := shardWithEvents(t, old, 0, 3)
	recordAll(t, old, questionOf("q1", "w"))
	recordAll(t, old, questionOf("q2", "w"))
	s.Close()
	closeJournal(t, old)
	setMark(t, n, 0, `{"v":1,"next":2,"offers":true}`)

	j, _ := relayed(t, n, "ash", sharingLog, withMembers("ash"))
	wantBackupFormat(t, backUp(t, j, true), 2)
	awaitRouteLag(t, j, 0, 2)
	facts := incompressible(1, 30_000)
	saveWithOverlay(t, j, "w", facts, "delivered")
	expectWeddings(t, j, map[string]string{"w": "delivered" + facts})
	recordAll(t, j, questionOf("q3", "w"), questionOf("q4", "w"))
	if all, err := j.Records(t.Context(), 0, 10, 0); err != nil || len(all) != 4 || all[3].Seq != 3 {
		t.Errorf("the records are %+v, %v; want two alone and two together", all, err)
	}
}

func TestInterruptedFormatSwitchIsFinished(t *testing.T) {
	t.Parallel()
	testkit.Variant(t)
	n, elm := startFirstFormat(t)
	mustClaim(t, elm, "recorder")
	must(t, elm.BeginSwitch(t.Context()))
	wantBackupFormat(t, backUp(t, elm, true), 1)
	relayed(t, n, "ash", sharingLog, withMembers("ash", "elm"))
	wantBackupFormat(t, backUp(t, elm, true), 2)
}

// withLateGossip makes a node learn of an older member only when it asks for the second time.
func withLateGossip(old string) func(*journal.Config) {
	return func(c *journal.Config) {
		var calls atomic.Int32
		c.Members = func() (_, unready []string) {
			if calls.Add(1) > 1 {
				unready = []string{old}
			}
			return []string{c.Node}, unready
		}
	}
}

func TestSharedLogKeepsItsFormatBesideAnOlderNode(t *testing.T) {
	t.Parallel()
	testkit.Variant(t)
	n, elm := startFirstFormat(t)
	mustClaim(t, elm, "recorder")
	slowly := func(c *journal.Config) { c.LeaseTTL = 5 * time.Second } // elm renews five times meanwhile
	if j, _ := relayed(t, n, "ash", sharingLog, slowly, withLateGossip("elm")); j.Upgraded() {
		t.Error("the node has switched")
	}
	wantBackupFormat(t, backUp(t, elm, true), 1)
}

func TestClusterSwitchesFormatAfterAFullStop(t *testing.T) {
	t.Parallel()
	n := startTrio(t, besideOlderNodes)
	must(t, n.nodes[0].ForbidOverlays(t.Context()))
	cfg := n.edgeConfig()
	withLateGossip("n1")(&cfg)
	edge := openWith(t, cfg)
	if edge.Upgraded() {
		t.Fatal("an edge node has switched the log of older core nodes")
	}
	closeJournal(t, edge)

	n.closeAll()
	for i := range n.cfgs {
		withMembers("n1", "n2", "n3")(&n.cfgs[i])
	}
	n.startAll()
	for i, j := range n.nodes {
		if !j.Upgraded() {
			t.Errorf("node %d has not switched", i+1)
		}
	}
	saveWithOverlay(t, n.nodes[0], "w", incompressible(1, 30_000), "delivered")
}

func TestEraseQuestionsThatShareAMessage(t *testing.T) {
	t.Parallel()
	eachMode(t, func(t *testing.T, j *journal.Journal) {
		t.Helper()
		left := []string{"q1", "q2", "q3"}
		for range 2 {
			recordAll(t, j, questionOf("q1", "w1"), questionOf("q2", "w2"), questionOf("q3", "w3"))
		}
		for _, wedding := range []string{"w1", "w2", "w3"} {
			selected := func(r *event.Record) bool { return r.Confirmation.WeddingID == wedding }
			erased, err := j.Eraser.Erase(t.Context(), eraser.Selection{Record: selected}, false)
			must(t, err)
			entries, err := j.Records(t.Context(), 0, 10, 0)
			must(t, err)
			left = left[1:]
			has := func(e event.RecordEntry, id string) bool { return e.Record.Confirmation.ID == id }
			if erased.Records != 1 || !slices.EqualFunc(entries, left, has) {
				t.Errorf("erased %d records of %s and left %+v; want 1 and %q", erased.Records, wedding, entries, left)
			}
		}
	})
}
