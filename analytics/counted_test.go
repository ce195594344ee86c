package analytics_test

import (
	"maps"
	"slices"
	"testing"
	"time"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/analytics"
	"github.com/wedsync/wedsync/analytics/model"
)

func TestListOfDeliveriesAddsUpToTheReport(t *testing.T) {
	t.Parallel()
	store, _ := newStore(t)
	day := seasonEnd.Truncate(24*time.Hour).AddDate(0, 0, -3)
	first, following := troubledDay(day.Add(12 * time.Hour))
	stubborn, eve := plan("stubborn", "c1", "email", day), plan("eve", "c1", "email", day.Add(-time.Hour))
	log := newLog()
	log.append(slices.Concat(first, following)...)
	log.append(stubborn.dies(), stubborn.later(2, event.Skipped, ""), stubborn.later(5, event.Delivered, ""),
		eve.delivered(2*time.Hour), eve.later(1, event.Dead, event.ReasonBounced), plan("backfill", "c1", "email", day).later(1, event.Delivered, ""))
	recordLog(t, store, log)

	for _, q := range []analytics.DeliveryQuery{
		{Limit: 3},
		{Limit: 2, Since: day, Until: day.AddDate(0, 0, 1), Counted: true},
	} {
		report, err := store.SLO(t.Context(), analytics.SLOQuery{Now: time.Now()}.Between(q.Since, q.Until))
		if err != nil || len(report.Rows) != 1 {
			t.Fatalf("%+v, %v", report, err)
		}
		got := map[string]uint64{}
		for _, row := range pages(t, func(p model.Page) ([]analytics.DeliveryRow, model.Cursor, error) {
			return store.Deliveries(t.Context(), analytics.DeliveryQuery{Page: p, Counted: q.Counted})
		}, q.Page) {
			if q.Counted {
				got[string(row.Outcome)]++
			} else if row.CountsAs != "" {
				got[row.CountsAs]++
			}
		}
		want := map[string]uint64{"delivered": report.Rows[0].Delivered, "dead": report.Rows[0].Dead}
		if !q.Counted {
			want["excluded"] = report.Rows[0].Excluded
		}
		if !maps.Equal(got, want) {
			t.Errorf("counted %v: the list has %v, and the report %v", q.Counted, got, want)
		}
	}
}
