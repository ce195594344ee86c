package analytics_test

import (
	"testing"
	"time"

	"github.com/ClickHouse/clickhouse-go/v2/lib/driver"

	"github.com/wedsync/wedsync/actors/event"
)

// finishedRecord returns the record of a delivery that finished after one attempt.
func finishedRecord(id string, outcome event.Outcome, at time.Time) *event.Record {
	return &event.Record{V: event.Version, Node: "n1", Delivery: &event.DeliveryRecord{
		ID: id, EventID: "e1", EventType: "timeline.updated", Channel: "supplier:dashboard:42", Integration: "crm",
		Vendor: "studiocloud", WeddingID: "c1", AcceptedAt: at.Add(-time.Second), RoutedAt: at.Add(-time.Second),
		Attempts: []event.Attempt{{Number: 1, StartedAt: at.Add(-time.Second)}},
		Result:   &event.Result{Outcome: outcome, FinishedAt: at, Attempts: 1},
	}}
}

// tableCounts is what each table says about the deliveries.
type tableCounts struct{ attempts, deliveries, failures, deliveredByMinute, deliveredByHour, deadByHour uint64 }

func checkTableCounts(t *testing.T, conn driver.Conn, want tableCounts) {
	t.Helper()
	var got tableCounts
	err := conn.QueryRow(t.Context(), `SELECT
		assumeNotNull((SELECT count() FROM attempts)),
		assumeNotNull((SELECT count() FROM deliveries)),
		assumeNotNull((SELECT count() FROM failures)),
		assumeNotNull((SELECT sum(delivered) FROM slo_minutes WHERE dimension = 'overall')),
		assumeNotNull((SELECT sum(delivered) FROM slo_hours WHERE dimension = 'overall')),
		assumeNotNull((SELECT sum(dead) FROM slo_hours WHERE dimension = 'overall'))`).
		Scan(&got.attempts, &got.deliveries, &got.failures, &got.deliveredByMinute, &got.deliveredByHour, &got.deadByHour)
	if err != nil || got != want {
		t.Fatalf("the tables have %+v, %v; want %+v", got, err, want)
	}
}

func TestDeliveryCountsOnceByItsID(t *testing.T) {
	t.Parallel()
	store, conn := newStore(t)
	log := newLog()
	r := run(t, store, log, quick())
	r.awaitFilter(t)
	then, now := seasonEnd.Add(-72*time.Hour), seasonEnd
	record := func(records ...*event.Record) {
		t.Helper()
		log.together(records...)
		_, last, _ := log.RecordBounds(t.Context())
		r.reaches(t, last, time.Minute)
	}

	record(finishedRecord("a", event.Delivered, then), finishedRecord("b", event.Dead, then))
	want := tableCounts{attempts: 2, deliveries: 2, failures: 1, deliveredByMinute: 1, deliveredByHour: 1, deadByHour: 1}
	checkTableCounts(t, conn, want)

	t.Log("Both are sent again three days later. Only the calls are added.")
	record(finishedRecord("a", event.Dead, now), finishedRecord("b", event.Dead, now))
	want.attempts += 2
	checkTableCounts(t, conn, want)

	t.Log("A copy of a record, as an erasure writes it, adds nothing. Its new neighbor counts.")
	record(finishedRecord("a", event.Delivered, then), finishedRecord("c", event.Delivered, now))
	want = tableCounts{attempts: 5, deliveries: 3, failures: 1, deliveredByMinute: 2, deliveredByHour: 2, deadByHour: 1}
	checkTableCounts(t, conn, want)

	t.Log("A duplicate within one batch counts once.")
	record(finishedRecord("d", event.Delivered, now), finishedRecord("d", event.Delivered, now.Add(time.Second)))
	want = tableCounts{attempts: 7, deliveries: 4, failures: 1, deliveredByMinute: 3, deliveredByHour: 3, deadByHour: 1}
	checkTableCounts(t, conn, want)

	t.Log("A replay is a result of its own.")
	replay := finishedRecord("b", event.Delivered, now)
	replay.Delivery.Replay, replay.Delivery.Died = 1, then
	record(replay)
	want.attempts, want.deliveries, want.failures = 8, 5, 2
	checkTableCounts(t, conn, want)

	t.Log("A recorder that takes over, with a new log, knows the results too.")
	r.stop()
	log = newLog()
	r = run(t, store, log, quick())
	r.awaitFilter(t)
	record(replay, finishedRecord("a", event.Delivered, then))
	checkTableCounts(t, conn, want)
}

// A recorder repeats the last batch when it starts. It must not take the rows of that batch for duplicates,
// and it must drop the same duplicates as before.
func TestInterruptedBatchKeepsItsResults(t *testing.T) {
	t.Parallel()
	store, conn := newStore(t)
	log := newLog()
	recordAll := func() {
		t.Helper()
		r := run(t, store, log, quick())
		_, last, _ := log.RecordBounds(t.Context())
		r.reaches(t, last, time.Minute)
		r.stop()
	}
	execute := func(statement string) {
		t.Helper()
		if err := conn.Exec(t.Context(), statement); err != nil {
			t.Fatal(err)
		}
	}
	log.append(finishedRecord("a", event.Delivered, seasonEnd))
	recordAll()
	log.append(finishedRecord("a", event.Dead, seasonEnd), finishedRecord("b", event.Dead, seasonEnd))
	recordAll()
	want := tableCounts{attempts: 2, deliveries: 2, failures: 1, deliveredByMinute: 1, deliveredByHour: 1, deadByHour: 1}

	t.Log("The batch reached deliveries and the index, but not failures.")
	execute("TRUNCATE TABLE failures")
	recordAll()
	checkTableCounts(t, conn, want)

	t.Log("An older release recorded everything, without an index.")
	log.append(finishedRecord("c", event.Skipped, seasonEnd))
	recordAll()
	execute("TRUNCATE TABLE result_index")
	execute("ALTER TABLE recorder_batches UPDATE indexed = false WHERE true SETTINGS mutations_sync = 2")
	log.append(finishedRecord("a", event.Delivered, seasonEnd))
	recordAll()
	want.attempts, want.deliveries = 3, 3
	checkTableCounts(t, conn, want)
}

// A recorder that was idle or suspended has a Bloom filter without the results that another recorder stored.
func TestRecorderKnowsTheResultsOfAnother(t *testing.T) {
	t.Parallel()
	store, conn := newStore(t)
	log, ahead := newLog(), newLog()
	ahead.epoch = log.epoch
	idle := run(t, store, log, quick())
	idle.awaitFilter(t)

	a, b := finishedRecord("a", event.Delivered, seasonEnd), finishedRecord("b", event.Delivered, seasonEnd)
	other := run(t, store, ahead, quick())
	ahead.append(a)
	other.reaches(t, 1, time.Minute)
	ahead.append(b) // a second batch, because the next session repeats the last one
	other.reaches(t, 2, time.Minute)
	other.stop()

	log.append(a, b, finishedRecord("a", event.Dead, seasonEnd.Add(time.Second)))
	idle.reaches(t, 3, time.Minute)
	checkTableCounts(t, conn, tableCounts{attempts: 3, deliveries: 2, deliveredByMinute: 2, deliveredByHour: 2})
}
