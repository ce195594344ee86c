package journal_test

import (
	"context"
	"errors"
	"maps"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/cluster/journal"
	"github.com/wedsync/wedsync/cluster/journal/workqueue"
	"github.com/wedsync/wedsync/loadtest/testkit"
)

func encodedSize(t *testing.T, v any) int64 {
	t.Helper()
	data, err := event.Encode(v)
	must(t, err)
	return int64(len(data))
}

// addLetter stores a dead letter whose detail has the given length, and returns its size.
func addLetter(t *testing.T, j *journal.Journal, number int, integration string, detail int) int64 {
	t.Helper()
	l := &event.DeadLetter{V: event.Version, Delivery: *newDelivery(uint64(number), integration), Detail: strings.Repeat("x", detail)}
	must(t, j.AddDeadLetter(t.Context(), l))
	return encodedSize(t, l)
}

// awaitUsage waits for a measurement, because a lagging replica may still have a removed entry.
func awaitUsage(t *testing.T, u *workqueue.Usage, want map[string]int64, integrations ...string) {
	t.Helper()
	testkit.Eventually(t, "the expected usage", func() (map[string]int64, bool) {
		got, err := u.Measure(t.Context(), integrations)
		must(t, err)
		return got, maps.Equal(got, want)
	})
}

func TestQueueUsageCountsQueuedParkedAndScheduled(t *testing.T) {
	t.Parallel()
	j := open(t)
	queued, parked, scheduled := newDelivery(1, "florist"), newDelivery(2, "florist"), newScheduled(3, "band", "", time.Now().Add(time.Hour))
	enqueue(t, j, queued, scheduled, newDelivery(4, "other"))
	must(t, park(t, j, parked))
	u := j.Work.QueueUsage()
	want := map[string]int64{"florist": encodedSize(t, queued) + encodedSize(t, parked), "band": encodedSize(t, scheduled)}
	awaitUsage(t, u, want, "florist", "band", "idle")

	backlog, err := j.ParkedNext(t.Context(), "florist", 0, 1)
	must(t, err)
	must(t, j.Work.Remove(t.Context(), backlog[0].Seq))
	want["florist"] = encodedSize(t, queued)
	awaitUsage(t, u, want, "florist", "band", "idle")
	if _, _, err := u.Evict(t.Context(), 1, 0, nil); err == nil {
		t.Error("pending deliveries were evicted")
	}
}

// Entries of different sizes are removed from the start, the middle and the end, while others are added.
func TestDeadUsageFollowsRemovals(t *testing.T) {
	t.Parallel()
	j := open(t)
	u, sizes, sum := j.Work.DeadUsage(), []int64{0}, int64(0) // sizes by sequence
	add := func() {
		size := addLetter(t, j, len(sizes), "florist", 37*len(sizes))
		sizes, sum = append(sizes, size), sum+size
	}
	for range 40 {
		add()
	}
	for _, seqs := range [][]uint64{{}, {1}, {2, 3, 4, 5, 6, 7}, {20}, {44}, {8, 30, 45}} {
		for _, seq := range seqs {
			must(t, j.RemoveDeadLetter(t.Context(), seq))
			sum -= sizes[seq]
		}
		add()
		awaitUsage(t, u, map[string]int64{"florist": sum}, "florist")
	}
}

func TestEvictRemovesTheOldestAfterRecordingThem(t *testing.T) {
	t.Parallel()
	j, want := open(t), map[string]int64{}
	var sizes []int64
	for i, id := range []string{"other", "florist", "band", "florist", "band"} {
		sizes = append(sizes, addLetter(t, j, i+1, id, 100))
		want[id] += sizes[i]
	}
	delete(want, "other")
	u := j.Work.DeadUsage()
	awaitUsage(t, u, want, "florist", "band")

	refused := errors.New("no record")
	count, _, err := u.Evict(t.Context(), 1, 0, func(context.Context, journal.StoredDeadLetter) error { return refused })
	if count != 0 || !errors.Is(err, refused) {
		t.Fatalf("without a record, Evict removed %d and returned %v", count, err)
	}

	must(t, j.RemoveDeadLetter(t.Context(), 3)) // another caller is faster
	var mu sync.Mutex
	var recorded []uint64
	count, freed, err := u.Evict(t.Context(), sizes[1]+sizes[2]+1, 0, func(_ context.Context, l journal.StoredDeadLetter) error {
		mu.Lock()
		defer mu.Unlock()
		recorded = append(recorded, l.Seq)
		return nil
	})
	if slices.Sort(recorded); err != nil || count != 2 || freed != sizes[1]+sizes[3] || !slices.Equal(recorded, []uint64{2, 4}) {
		t.Errorf("Evict removed %d with %d bytes, recorded %v and returned %v", count, freed, recorded, err)
	}
	awaitUsage(t, u, map[string]int64{"other": sizes[0], "band": sizes[4]}, "other", "florist", "band")
}
