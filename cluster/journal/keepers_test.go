package journal_test

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"testing"

	"github.com/wedsync/wedsync/cluster/journal"
	"github.com/wedsync/wedsync/cluster/journal/internal/natsserver"
	"github.com/wedsync/wedsync/loadtest/testkit"
)

// copyStore returns a copy of an idle store, as a killed process leaves it.
func copyStore(t *testing.T, j *journal.Journal) (dir string) {
	t.Helper()
	for err := fs.ErrNotExist; err != nil; { // a file can disappear during the copy
		if !errors.Is(err, fs.ErrNotExist) {
			t.Fatal(err)
		}
		dir = t.TempDir()
		err = os.CopyFS(dir, os.DirFS(journal.DirOf(j)))
	}
	return dir
}

// filesWith returns a stream's files that contain text. Only the blocks are in the folder msgs.
func filesWith(t *testing.T, dir, stream, folder, text string) (found []string) {
	t.Helper()
	paths, err := filepath.Glob(filepath.Join(dir, "log", "jetstream", "*", "streams", stream, folder, "*"))
	must(t, err)
	for _, path := range paths {
		if data, _ := os.ReadFile(path); bytes.Contains(data, []byte(text)) { // the server may have removed it
			found = append(found, path)
		}
	}
	return found
}

// oneValue is a stream that keeps one value for each key.
type oneValue struct {
	put func(ctx context.Context, key string, data []byte) error
	get func(key string) ([]byte, error)
}

func oneValueOf(t *testing.T, j *journal.Journal, stream string) oneValue {
	t.Helper()
	s := j.Weddings()
	switch stream {
	case "WED":
		return oneValue{func(ctx context.Context, id string, data []byte) error {
			revision, err := j.NewestRecord(ctx, id) // Get would wait for the disk
			if err == nil {
				_, err = s.Save(ctx, id, data, revision)
			}
			return err
		}, func(id string) ([]byte, error) {
			v, err := s.Get(t.Context(), id)
			return v.Data, err
		}}
	case "WEDIX":
		return oneValue{s.SaveEntry, func(id string) ([]byte, error) { return []byte(followIndex(t, j).entries[id]), nil }}
	}
	b, err := j.KV(t.Context(), strings.TrimPrefix(stream, "KV_"))
	must(t, err)
	return oneValue{func(ctx context.Context, key string, data []byte) error {
		_, err := b.Put(ctx, key, data)
		return err
	}, func(key string) ([]byte, error) {
		v, err := b.Get(t.Context(), key)
		return v.Data, err
	}}
}

// Each value is so large that it gets a block of its own, which the server unlinks when the value is replaced. The
// power cut comes after three further writes, none of which was synced.
func TestPowerCutKeepsTheLastSyncedValue(t *testing.T) {
	t.Parallel()
	streams := []string{"WED", "WEDIX", "KV_config", "KV_secrets", "KV_seen", "KV_answers", "KV_clients", "KV_syncs", "KV_routed", "KV_shards"}
	for _, always := range []bool{true, false} {
		t.Run(fmt.Sprint("SyncAlways=", always), func(t *testing.T) {
			t.Parallel()
			j, disk := openOnFakeDisk(t, always, func(c *journal.Config) { c.MaxStore = 32 << 30 })
			value := func(text string) []byte { return []byte(text + strings.Repeat(".", natsserver.SmallBlock/2)) }
			for _, stream := range streams {
				must(t, natsserver.TuneForRandomAccess(j.Server(), stream))
				must(t, oneValueOf(t, j, stream).put(t.Context(), "rossi", value("synced")))
			}
			var writes sync.WaitGroup
			defer writes.Wait()
			_, release := disk.block(t)
			defer release()
			for _, stream := range streams {
				store := oneValueOf(t, j, stream)
				for i := range 3 {
					text := fmt.Sprint("lost", i)
					data := value(text)
					writes.Go(func() { _ = store.put(t.Context(), "rossi", data) })
					testkit.EventuallyEqual(t, text+" in "+stream, 1, func() int { return len(filesWith(t, journal.DirOf(j), stream, "msgs", text)) })
				}
				testkit.EventuallyEqual(t, "blocks with the synced value in "+stream, 0, func() int {
					return len(filesWith(t, journal.DirOf(j), stream, "msgs", "synced"))
				})
			}
			dir := copyStore(t, j)
			for _, stream := range streams {
				for _, path := range filesWith(t, dir, stream, "*", "lost") {
					must(t, os.Truncate(path, 0))
				}
			}
			backup := folder{}
			must(t, journal.BackupStopped(t.Context(), dir, logger(t), backup.create, nil))
			after := open(t, func(c *journal.Config) { c.Dir = dir })
			for _, after := range []*journal.Journal{after, openRestored(t, backup)} {
				for _, stream := range streams[:len(streams)-1] { // a backup has no leases
					if got, err := oneValueOf(t, after, stream).get("rossi"); !bytes.Equal(got, value("synced")) {
						t.Errorf("%s has %.10q, %v; want the synced value", stream, got, err)
					}
				}
			}
		})
	}
}

// The server drops the old value when it compacts a block that still has other values.
func TestPowerCutAfterCompaction(t *testing.T) {
	t.Parallel()
	testkit.Variant(t)
	j, disk := openOnFakeDisk(t, true)
	must(t, natsserver.TuneForRandomAccess(j.Server(), "WED"))
	large := strings.Repeat(".", 200_000)
	saveWedding(t, j, "neighbor", "small", 0)
	revision := saveWedding(t, j, "okafor", "synced"+large, 0)
	var writes sync.WaitGroup
	defer writes.Wait()
	_, release := disk.block(t)
	defer release()
	writes.Go(func() { _, _ = j.Weddings().Save(t.Context(), "okafor", []byte("lost"+large), revision) })
	testkit.EventuallyEqual(t, "blocks with the synced value", 0, func() int { return len(filesWith(t, journal.DirOf(j), "WED", "msgs", "synced")) })
	dir := copyStore(t, j)
	must(t, os.Truncate(filesWith(t, dir, "WED", "msgs", "lost")[0], 1000))
	expectWeddings(t, open(t, func(c *journal.Config) { c.Dir = dir }), map[string]string{"neighbor": "small", "okafor": "synced" + large})
}

// If the new value has reached the disk, the old one stays replaced, and a revoked key stays revoked.
func TestCrashRestoresNothingThatWasReplaced(t *testing.T) {
	t.Parallel()
	j, disk := openOnFakeDisk(t, false)
	_, release := disk.block(t) // keeps the replaced values
	defer release()
	saveWedding(t, j, "lindqvist", "new", saveWedding(t, j, "lindqvist", "old", 0))
	config, err := j.KV(t.Context(), "config")
	must(t, err)
	_, err = config.Put(t.Context(), "key.revoked", []byte("hash"))
	must(t, err)
	must(t, config.Delete(t.Context(), "key.revoked"))
	dir := copyStore(t, j)
	after := open(t, func(c *journal.Config) { c.Dir = dir })
	expectWeddings(t, after, map[string]string{"lindqvist": "new"})
	if got, err := oneValueOf(t, after, "KV_config").get("key.revoked"); !isNotFound(err) {
		t.Errorf("the revoked key is %q, %v", got, err)
	}
	if left := filesWith(t, dir, "*", "wedsync-replaced", ""); len(left) > 0 {
		t.Errorf("the restart left %v", left)
	}
}

// The large neighbor keeps the block with all earlier revisions from being compacted.
func TestRemovedWeddingsStayRemovedAfterCrashes(t *testing.T) {
	t.Parallel()
	testkit.Variant(t)
	j := open(t, func(c *journal.Config) { c.SyncAlways = true })
	ctx, want := t.Context(), map[string]string{"neighbor": strings.Repeat(".", 9000), "returns": "again"}
	saveWedding(t, j, "neighbor", want["neighbor"], 0)
	for _, id := range []string{"erased", "deleted", "returns"} {
		saveWedding(t, j, id, "third", saveWedding(t, j, id, "second", saveWedding(t, j, id, "first", 0)))
	}
	must(t, errors.Join(j.Weddings().Erase(ctx, "erased"), j.Weddings().Delete(ctx, "deleted"), j.Weddings().Delete(ctx, "deleted"), j.Weddings().Delete(ctx, "returns")))
	_, err := j.Weddings().Save(ctx, "returns", []byte("again"), 0) // an alias has no index entry
	must(t, err)
	for range 2 {
		dir := copyStore(t, j)
		j = open(t, func(c *journal.Config) { c.Dir = dir })
		expectWeddings(t, j, want)
		followIndex(t, j).expect(t, map[string]string{"neighbor": want["neighbor"]})
	}
}

// The large neighbors fill blocks, so the deleted revision is in a later block than the one that a crash brings back.
func TestAWeddingInSeveralBlocksStaysRemoved(t *testing.T) {
	t.Parallel()
	testkit.Variant(t)
	j := open(t, func(c *journal.Config) { c.SyncAlways = true })
	must(t, natsserver.TuneForRandomAccess(j.Server(), "WED"))
	var revision uint64
	for _, data := range []string{"first", "second"} {
		for neighbor := range strings.SplitSeq("abcdefghijklmnop", "") {
			saveWedding(t, j, data+neighbor, strings.Repeat(".", 20_000), 0)
		}
		revision = saveWedding(t, j, "deleted", data, revision)
	}
	must(t, j.Weddings().Delete(t.Context(), "deleted"))
	dir := copyStore(t, j)
	j = open(t, func(c *journal.Config) { c.Dir = dir })
	if v, err := j.Weddings().Get(t.Context(), "deleted"); !errors.Is(err, journal.ErrNotFound) {
		t.Errorf("after a crash, the deleted wedding is %q (%v)", v.Data, err)
	}
}

func TestScrubLeavesNoReplacedBlock(t *testing.T) {
	t.Parallel()
	j := open(t)
	must(t, errors.Join(natsserver.TuneForRandomAccess(j.Server(), "WED"), natsserver.TuneForRandomAccess(j.Server(), "WEDIX")))
	large := strings.Repeat(".", 200_000)
	saveWedding(t, j, "w", "anonymous"+large, saveWedding(t, j, "w", "Amara Okafor"+large, 0))
	must(t, j.Weddings().Scrub(t.Context()))
	if left := filesWith(t, journal.DirOf(j), "*", "*", "Amara Okafor"); len(left) > 0 {
		t.Errorf("the name is still in %v", left)
	}
}

func TestClusterRemovedWeddingsStayRemovedAfterCrash(t *testing.T) {
	t.Parallel()
	n := startTrio(t)
	j := n.nodes[0]
	saveWedding(t, j, "neighbor", strings.Repeat(".", 9000), 0)
	saveWedding(t, j, "erased", "second", saveWedding(t, j, "erased", "first", 0))
	expectRecords := func(want uint64) {
		for i := range n.nodes {
			testkit.EventuallyWithin(t, within, fmt.Sprint(want, " records on node ", i+1), func() (uint64, bool) {
				s := n.replica(i, "WED")
				return s.Msgs, s.Msgs == want && s.LastSeq == 3
			})
		}
	}
	expectRecords(2)
	n.snapshot(3, map[string]string{"WED": ""}) // so that the restart replays only the erasure
	must(t, n.nodes[0].Weddings().Erase(t.Context(), "erased"))
	expectRecords(1)
	n.cutPower(nil)
	n.startAll()
	expectRecords(1)
	expectWeddings(t, n.nodes[0], map[string]string{"neighbor": strings.Repeat(".", 9000)})
}
