package journal_test

import (
	"errors"
	"fmt"
	"math/rand/v2"
	"os"
	"strconv"
	"strings"
	"sync"
	"testing"

	"github.com/wedsync/wedsync/cluster/journal"
	"github.com/wedsync/wedsync/cluster/journal/internal/natsserver"
	"github.com/wedsync/wedsync/cluster/stream"
	"github.com/wedsync/wedsync/loadtest/testkit"
)

// incompressible returns text that stays as it is in a compressed record.
func incompressible(seed byte, size int) string {
	data := make([]byte, size)
	_, _ = rand.NewChaCha8([32]byte{seed}).Read(data) // never fails
	return string(data)
}

// saveWithOverlay creates a record, and then replaces its beginning with each of the given texts.
func saveWithOverlay(t *testing.T, j *journal.Journal, id, end string, beginnings ...string) uint64 {
	t.Helper()
	revision, err := j.SaveLayered(t.Context(), id, []byte("created"+end), 0, 0)
	must(t, err)
	for _, beginning := range beginnings {
		revision, err = j.SaveLayered(t.Context(), id, []byte(beginning+end), len(end), revision)
		must(t, err)
	}
	return revision
}

// overlayOf returns the body of the only overlay in a log, if it has one.
func overlayOf(t *testing.T, j *journal.Journal) string {
	t.Helper()
	body, err := j.NewestOverlay(t.Context())
	must(t, err)
	return string(body)
}

func TestOverlayLeavesOutTheUnchangedEnd(t *testing.T) {
	t.Parallel()
	ctx, j, facts := t.Context(), open(t), incompressible(1, 30_000)
	revision := saveWithOverlay(t, j, "w1", facts, "sending", "delivered")
	if size := len(overlayOf(t, j)); size == 0 || size > 100 {
		t.Errorf("the overlay has %d bytes", size)
	}
	backup := folder{}
	must(t, j.Backup(ctx, true, backup.create, nil))
	for _, log := range []*journal.Journal{j, openRestored(t, backup)} {
		expectWeddings(t, log, map[string]string{"w1": "delivered" + facts})
	}
	for _, data := range []string{"edited" + facts, "small", "large again" + facts} {
		var err error
		revision, err = j.Weddings().SaveCompressed(ctx, "w1", []byte(data), revision)
		must(t, err)
		expectWeddings(t, j, map[string]string{"w1": data})
	}
}

// During an upgrade from release 1.6, a wedding moves between nodes that write bases and nodes that do not.
func TestBasesAndPlainRecordsReplaceEachOther(t *testing.T) {
	t.Parallel()
	ctx, j, facts := t.Context(), open(t), incompressible(1, 30_000)
	revision := saveWithOverlay(t, j, "w1", facts, "outdated")
	for i, asBase := range []bool{false, true, false, false, true} {
		data := strconv.Itoa(i) + facts
		save := func() (uint64, error) {
			if asBase {
				return j.SaveLayered(ctx, "w1", []byte(data), 0, revision)
			}
			return j.Weddings().SaveCompressed(ctx, "w1", []byte(data), revision)
		}
		saved, err := save()
		must(t, err)
		if _, err := save(); !errors.Is(err, journal.ErrConflict) {
			t.Errorf("save %d at an old revision: %v, want ErrConflict", i, err)
		}
		revision = saved
		expectWeddings(t, j, map[string]string{"w1": data})
		if isBase := strings.HasPrefix(string(recordBody(t, j, "w1")), "\xfe\x7f"); isBase != asBase {
			t.Errorf("save %d has written a base: %t, want %t", i, isBase, asBase)
		}
	}
}

func TestErasureCoversOverlaysAlsoAfterACrash(t *testing.T) {
	t.Parallel()
	ctx, facts := t.Context(), incompressible(1, 30_000)
	rewrite := func(data string) func(*journal.Journal, uint64) error {
		return func(j *journal.Journal, revision uint64) error {
			_, err := j.Weddings().SaveCompressed(ctx, "w1", []byte(data), revision)
			return errors.Join(err, j.Weddings().Scrub(ctx))
		}
	}
	rewriteAsBase := func(j *journal.Journal, revision uint64) error {
		_, err := j.SaveLayered(ctx, "w1", []byte("nobody"+facts), 0, revision)
		return errors.Join(err, j.Weddings().Scrub(ctx))
	}
	for name, c := range map[string]struct {
		erase func(j *journal.Journal, revision uint64) error
		left  map[string]string
	}{
		"a person":           {rewrite("nobody" + facts), map[string]string{"w1": "nobody" + facts}},
		"a person in a base": {rewriteAsBase, map[string]string{"w1": "nobody" + facts}},
		"most of a wedding":  {rewrite("small"), map[string]string{"w1": "small"}},
		"a wedding":          {func(j *journal.Journal, _ uint64) error { return j.Weddings().Erase(ctx, "w1") }, map[string]string{}},
	} {
		j := open(t)
		saveWedding(t, j, "neighbor", "keeps the file in use", 0)
		c.left["neighbor"] = "keeps the file in use"
		revision := saveWithOverlay(t, j, "w1", facts, "to Rosa", "Rosa has it")
		must(t, j.Weddings().Scrub(ctx))
		if !strings.Contains(overlayOf(t, j), "Rosa has it") {
			t.Fatal("another erasure has removed an overlay that is in use")
		}
		must(t, c.erase(j, revision))
		dir := copyStore(t, j)
		for _, log := range []*journal.Journal{j, open(t, func(c *journal.Config) { c.Dir = dir })} {
			expectWeddings(t, log, c.left)
			if got := overlayOf(t, log); got != "" {
				t.Errorf("after the erasure of %s, the log has the overlay %q", name, got)
			}
		}
	}
}

// The repair stores the base again, with a higher sequence than its overlay.
func TestPowerCutKeepsTheOverlayOfARestoredBase(t *testing.T) {
	t.Parallel()
	j, disk := openOnFakeDisk(t, true)
	must(t, natsserver.TuneForRandomAccess(j.Server(), "WED"))
	synced, lost := incompressible(1, natsserver.SmallBlock), incompressible(2, natsserver.SmallBlock)
	revision := saveWithOverlay(t, j, "w1", synced, "delivered")
	var writes sync.WaitGroup
	defer writes.Wait()
	_, release := disk.block(t)
	defer release()
	writes.Go(func() { _, _ = j.Weddings().SaveCompressed(t.Context(), "w1", []byte(lost), revision) })
	testkit.EventuallyEqual(t, "blocks with the synced base", 0, func() int { return len(filesWith(t, journal.DirOf(j), "WED", "msgs", synced[:64])) })
	dir := copyStore(t, j)
	must(t, os.Truncate(filesWith(t, dir, "WED", "msgs", lost[:64])[0], 0))
	expectWeddings(t, open(t, func(c *journal.Config) { c.Dir = dir }), map[string]string{"w1": "delivered" + synced})
}

func TestNoConcurrentSaveOfAWeddingIsLost(t *testing.T) {
	t.Parallel()
	j := open(t)
	raceSaves(t, j, j, j)
}

func TestClusterLosesNoConcurrentSaveOfAWedding(t *testing.T) {
	t.Parallel()
	raceSaves(t, startTrio(t).nodes[:]...)
}

// raceSaves lets each node add its numbers to some records, which an earlier release has left as bases and overlays.
func raceSaves(t *testing.T, nodes ...*journal.Journal) {
	t.Helper()
	const records, saves = 10, 3
	facts := strings.Repeat("facts", 5000)
	for r := range records {
		id := strconv.Itoa(r)
		saveWithOverlay(t, nodes[0], id, facts, "overlaid")
		var writers sync.WaitGroup
		for n, j := range nodes {
			writers.Go(func() {
				for i := range saves {
					appendNumber(t, j, id, n*saves+i)
				}
			})
		}
		writers.Wait()
		v, err := nodes[0].Weddings().Get(t.Context(), id)
		must(t, err)
		numbers, ok := strings.CutPrefix(string(v.Data), "overlaid"+facts)
		if !ok {
			t.Fatalf("record %s has lost its overlay: %.20s", id, v.Data)
		}
		for i := range saves * len(nodes) {
			if !strings.Contains(numbers, fmt.Sprintf("<%d>", i)) {
				t.Errorf("record %s has lost save %d: %s", id, i, numbers)
			}
		}
	}
}

// appendNumber adds a number to a record, and starts again after a conflict.
func appendNumber(t *testing.T, j *journal.Journal, id string, number int) {
	t.Helper()
	err := journal.ErrConflict
	for errors.Is(err, journal.ErrConflict) {
		var v stream.Value
		if v, err = j.Weddings().Get(t.Context(), id); err == nil {
			_, err = j.Weddings().SaveCompressed(t.Context(), id, fmt.Appendf(v.Data, "<%d>", number), v.Revision)
		}
	}
	if err != nil {
		t.Error(err)
	}
}

// recordBody returns the message that holds a record.
func recordBody(t *testing.T, j *journal.Journal, id string) []byte {
	t.Helper()
	body, err := j.RecordBody(t.Context(), id)
	must(t, err)
	return body
}
