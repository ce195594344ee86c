package journal_test

import (
	"slices"
	"testing"
	"time"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/cluster/journal"
)

// A shard's next owner learns from the records which deliveries have finished, even though their events are
// redelivered.
func TestTakeoverSkipsRecordedDeliveries(t *testing.T) {
	t.Parallel()
	eachMode(t, func(t *testing.T, j *journal.Journal) {
		t.Helper()
		record := func(delivery, of string, result *event.Result, replay int) *event.Record {
			return &event.Record{V: event.Version, Delivery: &event.DeliveryRecord{
				ID: delivery, EventID: of, Channel: "a:b", Replay: replay, Result: result, Attempts: []event.Attempt{{StartedAt: time.Now()}},
			}}
		}
		shard := j.ShardOf("a:b")
		s := mustShard(t, j, shard)
		fillChannel(t, j, "a:b", 3)
		evs := events(t, s, 3)
		first, second := evs[0].Event.ID, evs[1].Event.ID
		arrived := &event.Result{Outcome: event.Delivered}
		recordAll(t, j,
			record("d1", first, arrived, 0), record("d2", first, &event.Result{Outcome: event.Dead}, 0),
			record("d4", first, arrived, 1), record("d5", second, arrived, 0),
		)
		goesOn := record("d3", first, nil, 0)
		must(t, j.Record(t.Context(), goesOn.Delivery.MessageID(), goesOn))
		must(t, j.Enqueue(t.Context(),
			&event.Delivery{V: event.Version, ID: "d6", Integration: "studio"},
			&event.Delivery{V: event.Version, ID: "d7", Integration: "studio", EventSeq: 1},
			&event.Delivery{V: event.Version, ID: "d8", Integration: "studio", Profile: "p"},
		))
		recordAll(t, j, record("d6", "", arrived, 0), record("d8", "", arrived, 0))
		must(t, j.Record(t.Context(), "receipt:1", &event.Record{V: event.Version, Receipt: &event.Receipt{DeliveryID: "d1"}}))
		s.Close()
		s = mustShard(t, j, shard)
		fillChannel(t, j, "a:b", 1)
		for i, ev := range events(t, s, 4) {
			var over []string
			for _, d := range []string{"d1", "d2", "d3", "d4", "d5"} {
				if ev.Ended(d) {
					over = append(over, d)
				}
			}
			if want := []string{"d1", "d2", "d5"}; i < 3 && !slices.Equal(over, want) || i == 3 && over != nil {
				t.Errorf("of event %d, %q have ended, want %q of the first three", ev.Event.Seq, over, want)
			}
			if ev.Recorded("receipt:1") != (i < 3) || ev.Recorded("receipt:2") {
				t.Errorf("event %d: receipt 1 is recorded: %v, and receipt 2: %v", ev.Event.Seq, ev.Recorded("receipt:1"), ev.Recorded("receipt:2"))
			}
		}
		var again []string
		for _, w := range deliveries(t, mustShard(t, j, j.ShardOf("studio")), 2) {
			again = append(again, w.Delivery.ID)
		}
		if want := []string{"d7", "d8"}; !slices.Equal(again, want) {
			t.Errorf("%q come again, want %q: what has not ended, and a profile, whose sync may not know", again, want)
		}
	}, func(c *journal.Config) { c.SetResultsTimeout(within) })
}
