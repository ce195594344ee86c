package journal_test

import (
	"bytes"
	"crypto/rand"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/wedsync/wedsync/cluster/journal"
	"github.com/wedsync/wedsync/cluster/journal/backup"
	"github.com/wedsync/wedsync/cluster/journal/internal/natsserver"
	"github.com/wedsync/wedsync/cluster/journal/logerr"
	"github.com/wedsync/wedsync/loadtest/testkit"
)

// weddingFiles returns the contents of the message files of both wedding streams.
func weddingFiles(t *testing.T, j *journal.Journal) (files [][]byte) {
	t.Helper()
	paths, err := filepath.Glob(filepath.Join(journal.DirOf(j), "*", "jetstream", "*", "streams", "WED*", "msgs", "*.blk"))
	must(t, err)
	for _, path := range paths {
		data, err := os.ReadFile(path)
		if !errors.Is(err, fs.ErrNotExist) {
			must(t, err)
		}
		files = append(files, data)
	}
	return files
}

// This test fails if a release of nats-server moves the fields that TuneForRandomAccess sets.
func TestWeddingFilesAreSmallAndCompacted(t *testing.T) {
	t.Parallel()
	testkit.Integration(t) // too slow for -short
	testkit.Variant(t)
	j, data := open(t), strings.Repeat("x", 10_000)
	must(t, natsserver.TuneForRandomAccess(j.Server(), "missing"))
	must(t, natsserver.TuneForRandomAccess(j.Server(), "WED")) // the journal's own call may come later
	var revision uint64
	for i := range 1000 { // every file keeps a current record
		var err error
		if revision, err = j.Weddings().Save(t.Context(), "busy", []byte(data), revision); i%20 == 0 && err == nil {
			_, err = j.Weddings().Save(t.Context(), fmt.Sprint(i), []byte(data), 0)
		}
		must(t, err)
	}
	testkit.Eventually(t, "small files without most old revisions", func() (string, bool) {
		files, total, largest := weddingFiles(t, j), 0, 0
		for _, f := range files {
			total, largest = total+len(f), max(largest, len(f))
		}
		return fmt.Sprintf("%d files with %d bytes", len(files), total), len(files) > 20 && largest <= natsserver.SmallBlock && total < 2<<20
	})
}

func TestWeddingIsOverwrittenByErase(t *testing.T) {
	t.Parallel()
	j := open(t)
	for _, id := range []string{"kept", "erased", "last"} {
		saveWedding(t, j, id+"-id", id+"-couple", 0)
	}
	must(t, j.Weddings().Erase(t.Context(), "erased-id"))
	must(t, j.Weddings().Scrub(t.Context()))
	disk := bytes.Join(weddingFiles(t, j), nil)
	for text, want := range map[string]int{"kept-id": 2, "kept-couple": 2, "erased-id": 0, "erased-couple": 0} {
		if n := bytes.Count(disk, []byte(text)); n != want {
			t.Errorf("%q is on disk %d times, want %d", text, n, want)
		}
	}
}

func backUpStopped(t *testing.T, j *journal.Journal) folder {
	t.Helper()
	closeJournal(t, j)
	f := folder{}
	must(t, journal.BackupStopped(t.Context(), journal.DirOf(j), logger(t), f.create, nil))
	return f
}

func openRestored(t *testing.T, f folder) *journal.Journal {
	t.Helper()
	cfg := journal.Config{Dir: t.TempDir(), Logger: logger(t)}
	must(t, f.restore(t, cfg))
	return openWith(t, cfg)
}

func TestWeddingsAreBackedUp(t *testing.T) {
	t.Parallel()
	testkit.Integration(t) // too slow for -short
	testkit.Variant(t)
	old := open(t)
	revision := saveWedding(t, old, "a", "current", saveWedding(t, old, "a", "replaced", 0))
	saveWedding(t, old, "b", "deleted", 0)
	must(t, old.Weddings().Delete(t.Context(), "b"))
	online := backUp(t, old, true)
	for _, f := range []folder{online, backUpStopped(t, old)} {
		j, want := openRestored(t, f), map[string]string{"a": "current"}
		expectWeddings(t, j, want)
		followIndex(t, j).expect(t, want)
		saveWedding(t, j, "a", "next", revision)
	}
	if err := online.without("WED.snapshot").restore(t, journal.Config{Dir: t.TempDir()}); !errors.Is(err, logerr.ErrForeign) {
		t.Errorf("restoring a backup that lost its weddings: %v, want ErrForeign", err)
	}
	var earlier struct{ Streams []struct{ Name string } } // earlier releases reject other streams in this list
	must(t, json.Unmarshal(online[backup.ManifestFile].Bytes(), &earlier))
	if names := fmt.Sprint(earlier.Streams); strings.Contains(names, "WED") {
		t.Errorf("the manifest's streams are %s", names)
	}
}

// erasePatience allows for overwriting the largest wedding under the race detector.
const erasePatience = 3 * time.Minute

func patient(c *journal.Config) { c.Patience = erasePatience }

func TestLargestWedding(t *testing.T) {
	t.Parallel()
	testkit.Integration(t) // too slow for -short
	testkit.Variant(t)
	j := open(t, patient)
	checkLargestWedding(t, j, j)
}

func TestExternalLargestWedding(t *testing.T) {
	t.Parallel()
	testkit.Integration(t) // too slow for -short
	testkit.Variant(t)
	srv := startNATS(t)
	srv.stop()
	srv.Options.MaxPayload = 4 << 20 // the documented minimum
	srv.start()
	j := openWith(t, journal.Config{URL: srv.url(), Logger: logger(t), Patience: erasePatience})
	checkLargestWedding(t, j, j)
}

// The leader's response to a read is in base64, and so larger than the largest message that a client may send.
func TestClusterLargestWedding(t *testing.T) {
	t.Parallel()
	n := startTrio(t)
	checkLargestWedding(t, n.nodes[(n.leader()+1)%3], openWith(t, n.edgeConfig()))
}

// checkLargestWedding saves, replaces, reads, backs up, restores and erases a record that cannot be compressed.
func checkLargestWedding(t *testing.T, writer, reader *journal.Journal) {
	t.Helper()
	ctx, id, data := t.Context(), strings.Repeat("w", 300), make([]byte, 3<<20)
	var revision uint64
	for range 2 {
		_, err := rand.Read(data)
		must(t, err)
		revision, err = writer.Weddings().Save(ctx, id, data, revision)
		must(t, err)
	}
	for _, j := range []*journal.Journal{writer, reader, openRestored(t, backUp(t, reader, true))} {
		if v, err := j.Weddings().Get(ctx, id); err != nil || v.Revision != revision || !bytes.Equal(v.Data, data) {
			t.Errorf("Get returned %d bytes at revision %d, %v; want the record of revision %d", len(v.Data), v.Revision, err, revision)
		}
		found := false
		must(t, j.Weddings().Each(ctx, func(_ string, got []byte) error {
			found = bytes.Equal(got, data)
			return nil
		}))
		if !found {
			t.Error("Each did not return the record")
		}
	}
	must(t, reader.Weddings().Erase(ctx, id))
	if _, err := writer.Weddings().Get(ctx, id); !isNotFound(err) {
		t.Errorf("Get after Erase: %v, want ErrNotFound", err)
	}
}

func TestWeddingStreamsAreAddedToEarlierData(t *testing.T) {
	t.Parallel()
	testkit.Integration(t) // too slow for -short
	testkit.Variant(t)
	old := open(t)
	must(t, journal.DropWeddingStreams(t.Context(), old))
	restored := openRestored(t, backUpStopped(t, old))
	for _, j := range []*journal.Journal{restored, openWith(t, journal.Config{Dir: journal.DirOf(old), Logger: logger(t)})} {
		saveWedding(t, j, "a", "new", 0)
		followIndex(t, j).expect(t, map[string]string{"a": "new"})
	}
}

func TestClusterWeddings(t *testing.T) {
	t.Parallel()
	n := startTrio(t)
	must(t, journal.DropWeddingStreams(t.Context(), n.nodes[0]))
	edge := openWith(t, n.edgeConfig()) // the first upgraded node
	testkit.EventuallyWithin(t, within, "one leader of all streams", func() (map[string]bool, bool) {
		leads := journal.Leads(n.nodes[0])
		return leads, len(leads) == 1 && !leads[""] && journal.Whole(t.Context(), n.nodes[0]) == nil
	})
	leader := n.leader()
	writer := n.nodes[(leader+1)%3]
	checkWeddingLifecycle(t, writer, edge)

	var revision uint64
	for _, others := range []int{0, 2000} { // many weddings share one subscription
		for i := range others {
			t.Cleanup(edge.Weddings().Watch(fmt.Sprint("idle", i), func() { t.Error("an unchanged wedding's watcher was called") }))
		}
		var calls atomic.Int32
		stop := edge.Weddings().Watch("stays", func() { calls.Add(1) })
		testkit.Eventually(t, "a signal from another node", func() (int32, bool) { // the subscription takes time to spread
			revision = saveWedding(t, writer, "stays", "before", revision)
			return calls.Load(), calls.Load() > 0
		})
		stop()
	}

	index := followIndex(t, edge)
	saveWedding(t, edge, "goes", "before", 0)
	backup := backUp(t, edge, true)
	closeJournal(t, n.nodes[leader])
	saveWedding(t, edge, "stays", "after", revision)
	must(t, writer.Weddings().Erase(t.Context(), "goes"))
	index.expect(t, map[string]string{"stays": "after"})
	expectWeddings(t, openRestored(t, backup), map[string]string{"stays": "before", "goes": "before"})
}
