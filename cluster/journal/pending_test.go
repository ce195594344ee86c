package journal_test

import (
	"slices"
	"testing"

	"github.com/wedsync/wedsync/cluster/journal"
)

func TestPendingDeliveryQueries(t *testing.T) {
	t.Parallel()
	eachMode(t, func(t *testing.T, j *journal.Journal) {
		t.Helper()
		shard := j.ShardOf("crm")
		want := []string{"crm"}
		for _, id := range []string{"a", "b", "c", "d", "e", "f", "g", "h", "i"} {
			if err := park(t, j, newDelivery(1, id)); err != nil {
				t.Fatal(err)
			}
			if j.ShardOf(id) == shard {
				want = append(want, id)
			}
		}
		slices.Sort(want)
		if len(want) == 1 || len(want) == 10 {
			t.Fatalf("all in one shard: %v", want)
		}
		if err := park(t, j, newDelivery(1, "crm"), newDelivery(2, "crm")); err != nil {
			t.Fatal(err)
		}
		if got, err := mustShard(t, j, shard).Integrations(t.Context()); err != nil || !slices.Equal(got, want) {
			t.Errorf("work is parked for %v, %v; want %v", got, err, want)
		}
		if err := j.Work.Enqueue(t.Context(), newDelivery(1, "crm"), newDelivery(2, "crm"), newDelivery(1, "slack")); err != nil {
			t.Fatal(err)
		}
		page, err := j.Work.Queue("crm").Read(t.Context(), 0, 10)
		must(t, err)
		var got []uint64
		for _, e := range page.Entries {
			got = append(got, e.Delivery.EventSeq)
		}
		if want := []uint64{1, 2, 1, 2}; !slices.Equal(got, want) { // the parked deliveries come first
			t.Errorf("the queue has the events %v, want %v", got, want)
		}
	})
}
