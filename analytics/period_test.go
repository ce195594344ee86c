package analytics_test

import (
	"fmt"
	"testing"
	"time"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/analytics"
	"github.com/wedsync/wedsync/analytics/model"
)

// A period includes its start and excludes its end, and the previous period adjoins it.
func TestPastPeriodsAndTheirPredecessors(t *testing.T) {
	t.Parallel()
	const day = 24 * time.Hour
	now := time.Now().UTC()
	start := now.Add(-20 * day).Truncate(day) // older than the rollup of minutes
	store, log := openStore(t, engine.MigratedDSN(t)), newLog()
	offsets := []time.Duration{-day - time.Second, -day, -time.Second, 0, 30 * time.Minute, day - time.Second, day}
	for i, offset := range offsets {
		at := start.Add(offset)
		log.append(&event.Record{V: event.Version, Node: "n1", Delivery: &event.DeliveryRecord{
			ID: fmt.Sprint("dlv_", i), Vendor: "slack", Integration: "slack-1", WeddingID: "w1", AcceptedAt: at,
			Result: &event.Result{Outcome: event.Delivered, FinishedAt: at},
		}})
	}
	run(t, store, log, quick()).reaches(t, uint64(len(offsets)), time.Minute)
	for _, c := range []struct {
		since, until    time.Time
		total, previous uint64
	}{
		{start, start.Add(day), 3, 2},
		{start.Add(10 * time.Minute), start.Add(20 * time.Minute), 2, 1}, // widened to the hour
		{time.Time{}, start, 3, 0},
		{start.Add(day), now.Add(day), 1, 6},
	} {
		q := analytics.SLOQuery{By: model.ByWedding, Now: now, Worst: 5, Compare: true}.Between(c.since, c.until)
		report, err := store.SLO(t.Context(), q)
		if err != nil || len(report.Rows) != 1 {
			t.Fatalf("%+v: %+v, %v", c, report, err)
		}
		series, err := store.Series(t.Context(), q, "w1")
		var drawn model.Tally
		for _, p := range series.Points {
			drawn.Add(p.Tally)
		}
		if row := report.Rows[0]; err != nil || row.Total != c.total || drawn.Total != c.total || row.Previous.Total != c.previous {
			t.Errorf("%+v: %d in the report, %d in the series and %d before, %v", c, row.Total, drawn.Total, row.Previous.Total, err)
		}
	}
}
