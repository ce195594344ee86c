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
	"github.com/wedsync/wedsync/loadtest/testkit"
)

// besideOlderNodes makes a node create an external log in format 1.
func besideOlderNodes(c *journal.Config) { c.HasOlderNodes = func() bool { return true } }

func wantBackupFormat(t *testing.T, f folder, want int) {
	t.Helper()
	if m, err := journal.ParseManifest(f[journal.ManifestFile].Bytes()); err != nil || m.Format != want {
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
	n := startNATS(t)
	relayed(t, n, "old", besideOlderNodes)
	tool, _ := relayed(t, n, "backup")
	wantBackupFormat(t, backUp(t, tool, true), 1)
	node, _ := relayed(t, n, "new", func(c *journal.Config) {
		c.Members = func() (_, _, _ []string) { return nil, nil, nil }
	})
	if !node.Upgraded() {
		t.Error("the node has not switched")
	}
	wantBackupFormat(t, backUp(t, tool, true), 2)
}

func TestSharedLogSwitchesFormatAfterTheLastOldNode(t *testing.T) {
	t.Parallel()
	type members struct{ unready, left []string }
	var gossip atomic.Pointer[members]
	gossip.Store(&members{unready: []string{"elm"}})
	n := startNATS(t)
	n.stop()
	n.Options.MaxPayload = 4 << 20
	n.start()
	j, _ := relayed(t, n, "ash", besideOlderNodes, func(c *journal.Config) {
		c.External.Shared, c.Replicas, c.Shards = true, 1, 8
		c.LeaseTTL = 4 * time.Second
		c.Members = func() (_, _, _ []string) {
			m := gossip.Load()
			return []string{"ash"}, m.unready, m.left
		}
	})
	wantAwaited := func(when string) {
		t.Helper()
		if got, err := j.AwaitedNodes(t.Context()); err != nil || !slices.Equal(got, []string{"elm"}) || j.Upgraded() {
			t.Fatalf("%s, the switch waits for %q, %v", when, got, err)
		}
	}
	shard := j.ShardOf("a:b")
	fillChannel(t, j, "a:b", 3)
	evs := events(t, mustShard(t, j, shard), 3)
	evs[0].Ack()
	awaitRouteLag(t, j, shard, 2)
	wantBundles(t, j, 0)
	recordAll(t, j, questionOf("q1", "w"), questionOf("q2", "w"))
	wantBackupFormat(t, backUp(t, j, true), 1)
	wantAwaited("while the old node is starting")

	old, _ := relayed(t, n, "elm", besideOlderNodes)
	mustClaim(t, old, "recorder") // its only renewal
	gossip.Store(&members{})
	wantAwaited("while gossip does not reach the old node")
	renewals := stream(t, j, "KV_shards").LastSeq
	testkit.EventuallyEqual(t, "several seconds of renewals", true, func() bool { return stream(t, j, "KV_shards").LastSeq > renewals+6 })
	wantAwaited("while the old node is frozen")

	must(t, j.ForbidOverlays(t.Context()))
	gossip.Store(&members{left: []string{"elm"}})
	testkit.EventuallyEqual(t, "the switch", true, j.Upgraded)
	facts := incompressible(1, 30_000)
	saveWithOverlay(t, j, "w", facts, "delivered")
	expectWeddings(t, old, map[string]string{"w": "delivered" + facts})
	for i, ev := range evs[1:] {
		ev.Ack()
		awaitRouteLag(t, j, shard, uint64(1-i))
	}
	wantBundles(t, j, 1)
	recordAll(t, j, questionOf("q3", "w"), questionOf("q4", "w"))
	if all, err := old.Records(t.Context(), 0, 10, 0); err != nil || len(all) != 4 || all[3].Seq != 3 {
		t.Errorf("the records are %+v, %v; want two alone and two together", all, err)
	}
	wantBackupFormat(t, backUp(t, old, true), 2)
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
			erased, err := j.Erase(t.Context(), journal.Selection{Record: selected}, false)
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
