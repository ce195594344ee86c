package journal_test

import (
	"fmt"
	"maps"
	"testing"
	"time"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/cluster/journal"
	"github.com/wedsync/wedsync/loadtest/testkit"
)

func heldCounts(s *ownedShard) map[string]journal.HeldCount {
	counts := map[string]journal.HeldCount{}
	s.HeldCounts(counts, nil)
	return counts
}

// Releasing one delivery and counting the rest reads the same amount, however many are held.
func TestReleaseCostIsIndependentOfOtherHeldDeliveries(t *testing.T) {
	t.Parallel()
	dawn := time.UnixMilli(1812862800000).UTC()
	cost := func(others int) uint64 {
		j := open(t)
		s := mustShard(t, j, j.ShardOf("crm"))
		var all []*event.Delivery
		for i := range others {
			all = append(all, newHeld(1, "crm", fmt.Sprint("other", i), dawn.Add(time.Hour)))
		}
		enqueue(t, j, all...)
		release(t, s, dawn)
		enqueue(t, j, newHeld(2, "crm", "due", dawn))
		before := j.BytesRead()
		if next, err := s.ReleaseDue(t.Context(), dawn, joinNone{}); err != nil || !next.Equal(dawn.Add(time.Hour)) {
			t.Errorf("the next is due at %v, %v", next, err)
		}
		release(t, s, dawn) // checks every lane, but in memory
		want := map[string]journal.HeldCount{"crm": {Count: uint64(others), Next: dawn.Add(time.Hour)}}
		if got := heldCounts(s); !maps.Equal(got, want) {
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

func TestErasedHeldDeliveriesAreNotCounted(t *testing.T) {
	t.Parallel()
	j, dawn := open(t), time.UnixMilli(1812862800000).UTC()
	s := mustShard(t, j, j.ShardOf("crm"))
	enqueue(t, j, newHeld(1, "crm", "gone", dawn), newHeld(2, "crm", "stays", dawn.Add(time.Hour)))
	release(t, s, dawn.Add(-time.Hour))
	_, err := j.Erase(t.Context(), journal.Selection{Delivery: func(d *event.Delivery) bool { return d.Recipient == "gone" }}, false)
	must(t, err)
	testkit.EventuallyEqual(t, "the held deliveries", journal.HeldCount{Count: 1, Next: dawn.Add(time.Hour)}, func() journal.HeldCount {
		release(t, s, dawn.Add(-time.Hour))
		return heldCounts(s)["crm"]
	})
}
