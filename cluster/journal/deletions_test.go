package journal_test

import (
	"context"
	"errors"
	"os"
	"path/filepath"
	"testing"
	"time"

	"github.com/wedsync/wedsync/cluster/journal"
	"github.com/wedsync/wedsync/cluster/journal/buckets"
	"github.com/wedsync/wedsync/cluster/stream"
	"github.com/wedsync/wedsync/loadtest/testkit"
)

// deleteThreeKeys leaves a marker that has expired, one that has not, and one that never does.
func deleteThreeKeys(t *testing.T, j *journal.Journal) {
	t.Helper()
	b := bucket(t, j, "config")
	for key, expires := range map[string]time.Time{"past": time.Now().Add(-time.Hour), "future": time.Now().Add(time.Hour), "never": {}} {
		revision, err := b.Put(t.Context(), key, []byte("an address"))
		must(t, err)
		must(t, b.ExpiringAt(expires).DeleteRevision(t.Context(), key, nil, revision))
	}
}

// compactConfig replaces one key until the server has compacted the current block.
func compactConfig(t *testing.T, j *journal.Journal) {
	t.Helper()
	for range 20 {
		_, err := bucket(t, j, "config").Put(t.Context(), "filler", make([]byte, 1<<19))
		must(t, err)
	}
}

// expireDeletions returns how many markers it has removed.
func expireDeletions(t *testing.T, j *journal.Journal) int {
	t.Helper()
	count := func() int {
		var keys int
		_, err := buckets.Listed(t.Context(), func(ctx context.Context, _ func(stream.Change), ready func()) error {
			return bucket(t, j, "config").Watch(ctx, func(stream.Change) { keys++ }, ready)
		})
		must(t, err)
		return keys
	}
	before := count()
	must(t, j.Buckets.ExpireDeletions(t.Context(), time.Now()))
	return before - count()
}

func TestDeleteMarkersExpire(t *testing.T) {
	t.Parallel()
	testkit.Variant(t)
	j := open(t)
	deleteThreeKeys(t, j)
	for _, want := range []int{0, 1} {
		if got := expireDeletions(t, j); got != want {
			t.Errorf("%d markers were removed, want %d", got, want)
		}
		crashed := copyStore(t, j)
		must(t, os.RemoveAll(filepath.Join(crashed, "log", "jetstream", "$G", "streams", "KV_config", "msgs", "index.db")))
		restarted := openWith(t, journal.Config{Dir: crashed, Logger: logger(t)})
		if v, err := bucket(t, restarted, "config").Get(t.Context(), "past"); !errors.Is(err, journal.ErrNotFound) {
			t.Errorf("after a crash, the deleted key has %q, %v", v.Data, err)
		}
		compactConfig(t, j)
	}
}

func TestClusterDeleteMarkersExpire(t *testing.T) {
	testkit.Integration(t)
	t.Parallel()
	n := startTrio(t)
	leader := n.leader()
	j, follower := n.nodes[leader], (leader+1)%3
	deleteThreeKeys(t, j)
	compactConfig(t, j)
	closeJournal(t, n.nodes[follower])
	if got := expireDeletions(t, j); got != 0 {
		t.Errorf("%d markers were removed while a replica was stopped", got)
	}
	n.start(follower)
	testkit.EventuallyEqual(t, "the expired marker to be removed", 1, func() int { return expireDeletions(t, j) })
}
