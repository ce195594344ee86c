package journal_test

import (
	"fmt"
	"maps"
	"testing"
	"time"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/cluster/journal/eraser"
	"github.com/wedsync/wedsync/cluster/journal/scheduled"
	"github.com/wedsync/wedsync/loadtest/testkit"
)

func scheduledCounts(s *ownedShard) map[string]scheduled.Count {
	counts := map[string]scheduled.Count{}
	s.ScheduledCounts(counts, nil)
	return counts
}

// Releasing one delivery and counting the rest reads the same amount, however many are scheduled.
func TestReleaseCostIsIndependentOfOtherScheduledDeliveries(t *testing.T) {
	t.Parallel()
	testkit.Integration(t) // too slow for -short
	testkit.Variant(t)
	dawn := time.UnixMilli(1812862800000).UTC()
	cost := func(others int) uint64 {
		j := open(t)
		s := mustShard(t, j, j.ShardOf("crm"))
		var all []*event.Delivery
		for i := range others {
			all = append(all, newScheduled(1, "crm", fmt.Sprint("other", i), dawn.Add(time.Hour)))
		}
		enqueue(t, j, all...)
		release(t, s, dawn)
		enqueue(t, j, newScheduled(2, "crm", "due", dawn))
		before := j.BytesRead()
		if next, err := s.ReleaseDue(t.Context(), dawn, joinNone{}); err != nil || !next.Equal(dawn.Add(time.Hour)) {
			t.Errorf("the next is due at %v, %v", next, err)
		}
		release(t, s, dawn) // checks every lane, but in memory
		want := map[string]scheduled.Count{"crm": {Count: uint64(others), Next: dawn.Add(time.Hour)}}
		if got := scheduledCounts(s); !maps.Equal(got, want) {
			t.Errorf("held are %v, want %v", got, want)
		}
		read := j.BytesRead() - before
		if d := deliveries(t, s, 1)[0].Delivery; d.Recipient != "due" {
			t.Errorf("the delivery to %s was released", d.Recipient)
		}
		return read
	}
	// The margin covers the journal's periodic requests. Listing the subjects would take 170 KB.
	if few, many := cost(20), cost(2000); many > few+30_000 {
		t.Errorf("a release read %d bytes with 20 held deliveries, and %d with 2,000", few, many)
	}
}

func TestErasedScheduledDeliveriesAreNotCounted(t *testing.T) {
	t.Parallel()
	j, dawn := open(t), time.UnixMilli(1812862800000).UTC()
	s := mustShard(t, j, j.ShardOf("crm"))
	enqueue(t, j, newScheduled(1, "crm", "gone", dawn), newScheduled(2, "crm", "stays", dawn.Add(time.Hour)))
	release(t, s, dawn.Add(-time.Hour))
	_, err := j.Eraser.Erase(t.Context(), eraser.Selection{Delivery: func(d *event.Delivery) bool { return d.Recipient == "gone" }}, false)
	must(t, err)
	testkit.EventuallyEqual(t, "the held deliveries", scheduled.Count{Count: 1, Next: dawn.Add(time.Hour)}, func() scheduled.Count {
		release(t, s, dawn.Add(-time.Hour))
		return scheduledCounts(s)["crm"]
	})
}
