package analytics_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/ClickHouse/clickhouse-go/v2"
	"github.com/ClickHouse/clickhouse-go/v2/lib/driver"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/analytics"
	"github.com/wedsync/wedsync/analytics/model"
)

// checkWithBothJoins checks a query's rows with ClickHouse's outer joins, and with the standard ones.
func checkWithBothJoins(t *testing.T, conn driver.Conn, query, want string) {
	t.Helper()
	checkRows(t, conn, query, want)
	if got := rowsWithNulls(t, conn, query); got != want {
		t.Errorf("%s\nreturned %s with join_use_nulls; want %s", query, got, want)
	}
}

func rowsWithNulls(t *testing.T, conn driver.Conn, query string) (rows string) {
	t.Helper()
	ctx := clickhouse.Context(t.Context(), clickhouse.WithSettings(clickhouse.Settings{"join_use_nulls": 1}))
	if err := conn.QueryRow(ctx, "SELECT arrayStringConcat(arraySort(groupArray(toString(tuple(*)))), ' ') FROM ("+query+")").Scan(&rows); err != nil {
		t.Errorf("%s with join_use_nulls: %v", query, err)
	}
	return rows
}

// later returns a further result on the next day, which knows nothing of the delivery but its ID.
func (p planned) later(replay int, outcome event.Outcome, reason string) *event.Record {
	return planned{ID: p.ID, Replay: replay, AcceptedAt: p.AcceptedAt.Add(24 * time.Hour)}.ends(outcome, reason, time.Second)
}

// troubledDay returns the first results of a day, and those that follow.
func troubledDay(due time.Time) (first, following []*event.Record) {
	of := func(id string) planned { return plan(id, id, "email", due) }
	joined, nobody, load := of("joined"), plan("nobody", "nobody", "", due), of("load")
	joined.OtherWeddings, joined.Agency = []string{"second", "third"}, "rose"
	load.Integration = event.LoadRunPrefix + "0a1b2c3d-mail"
	first = []*event.Record{
		of("fine").delivered(time.Second), of("outage").delivered(13 * time.Hour), joined.delivered(time.Second), load.dies(),
		of("resent").delivered(time.Second), of("superseded").delivered(time.Second), of("stopped").delivered(time.Second), of("replayed").dies(),
		nobody.ends(event.Skipped, event.ReasonUnreachable, 0), of("deleted").ends(event.Skipped, event.ReasonDeleted, time.Hour),
		of("off").ends(event.Skipped, event.ReasonDisabled, 0), of("stuck").pending(),
		plan("cleaned", event.LoadRunPrefix+"0a1b2c3d-w1", "", due).ends(event.Skipped, event.ReasonUnreachable, 0),
	}
	following = []*event.Record{
		joined.later(1, event.Dead, event.ReasonBounced), joined.later(1, event.Dead, event.ReasonBounced),
		of("resent").later(1, event.Dead, "30001"), of("resent").later(2, event.Delivered, ""),
		of("superseded").later(1, event.Dead, "30001"), of("superseded").later(2, event.Skipped, event.ReasonSuperseded),
		of("stopped").later(1, event.Dead, event.ReasonOptedOut), of("replayed").later(1, event.Delivered, ""),
	}
	return first, following
}

// checkReport compares each row's delivered, dead, in time, late pending, unreachable and dropped, followed by the causes.
func checkReport(t *testing.T, store *analytics.Store, q analytics.SLOQuery, want string) {
	t.Helper()
	report, err := store.SLO(t.Context(), q)
	var got []string
	for _, r := range report.Rows {
		got = append(got, fmt.Sprintf("%s=%d%d%d%d%d%d", r.Key, r.Delivered, r.Dead, r.InTime, r.Waiting, r.Unreachable, r.Dropped))
	}
	for _, b := range slices.Concat(report.Burnt.Vendors, report.Burnt.Weddings) {
		got = append(got, fmt.Sprintf("%s:%d", b.Key, b.Dead))
	}
	for _, w := range report.Unsent {
		got = append(got, w.Key)
	}
	if err != nil || strings.Join(got, " ") != want {
		t.Errorf("by %s for agency %q: %v, %v; want %s", q.By, q.Agency, got, err, want)
	}
}

func TestLastOutcomeCountsWhenItWasDue(t *testing.T) {
	t.Parallel()
	day := seasonEnd.Truncate(24*time.Hour).AddDate(0, 0, -3)
	first, following := troubledDay(day.Add(12 * time.Hour))
	for name, batches := range map[string][][]*event.Record{
		"in order": {first, following}, "reversed": {following, first}, "together": {slices.Concat(first, following)},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			store, conn := newStore(t)
			log := newLog()
			for _, batch := range batches {
				log.append(batch...)
				recordLog(t, store, log)
			}
			check := func() {
				t.Helper()
				const causes = " email:2 joined:1 second:1 superseded:1 third:1 deleted nobody stopped"
				q := analytics.SLOQuery{Now: time.Now()}
				checkReport(t, store, q.Between(day.AddDate(0, 0, 1), day.AddDate(0, 0, 2)), "")
				q = q.Between(day, day.AddDate(0, 0, 1))
				checkReport(t, store, q, "=421121"+causes)
				q.By = model.ByVendor
				checkReport(t, store, q, "email=421111"+causes)
				q.By = model.ByAgency
				checkReport(t, store, q, "=411121 rose=010000"+causes)
				q.By, q.Agency = model.ByWedding, "rose"
				checkReport(t, store, q, "joined=010000 second=010000 third=010000 email:1 joined:1 second:1 third:1")
				q.Agency = "lily"
				checkReport(t, store, q, "")
			}
			check()
			t.Log("The previous release has recorded a batch. The next recorder rebuilds the counts, and the one after it keeps them.")
			execute(t, conn, "ALTER TABLE recorder_batches UPDATE by_outcome = false WHERE 1 SETTINGS mutations_sync = 2")
			execute(t, conn, fmt.Sprintf("INSERT INTO slo_feed (finished_at, is_dead, hours) SELECT toDateTime(%d), true, true", day.Unix()))
			for range 2 {
				r := run(t, store, log, quick())
				r.awaitStatus(t, "the recorder to connect", connected)
				awaitRebuild(t, conn)
				r.stop()
			}
			check()
		})
	}
}

func TestOutcomesInViewsListsAndErasures(t *testing.T) {
	t.Parallel()
	store, conn := newStore(t)
	due := seasonEnd.Add(-72 * time.Hour)
	first, following := troubledDay(due)
	held := plan("held", "held", "email", due.Add(-8*time.Hour))
	held.NotBefore = due
	log := newLog()
	log.append(slices.Concat(first, following)...)
	log.append(held.delivered(8*time.Hour), confirmation("fine", "s1", "asked", "email", 50),
		&event.Record{Health: &event.HealthChange{Integration: "email", State: event.Paused, ByAdmin: true, At: due.Add(time.Minute)}})
	recordLog(t, store, log)
	checkWithBothJoins(t, conn, "SELECT delivery_id, state, problem FROM delivery_states WHERE late OR problem != ''",
		"('deleted','skipped','dropped') ('joined','dead','failed') ('nobody','skipped','unreachable') ('outage','delivered','') "+
			"('replayed','fixed','') ('resent','fixed','') ('stopped','dead','unreachable') ('stuck','paused','') ('superseded','dead','failed')")
	checkRows(t, conn, "SELECT dateDiff('hour', accepted_at, due_at) FROM event_deliveries WHERE delivery_id = 'held'", "(8)")
	for _, view := range []string{"delivery_outcomes", "delivery_states", "event_deliveries", "pending_deliveries", "hourly_figures", "questions"} {
		checkRows(t, conn, "SELECT * FROM "+view, rowsWithNulls(t, conn, "SELECT * FROM "+view))
	}
	for want, q := range map[int]analytics.DeliveryQuery{
		2: {Outcome: event.Dead, Counted: true, Page: model.Page{Since: due, Until: due.Add(time.Hour)}},
		1: {WeddingID: "third", Agency: "rose"},
		0: {Outcome: event.Dead, Counted: true, Page: model.Page{Since: due.Add(time.Hour)}},
	} {
		if rows, _, err := store.Deliveries(t.Context(), q); err != nil || len(rows) != want {
			t.Errorf("%+v found %+v, %v; want %d", q, rows, err, want)
		}
	}

	const mentions = `SELECT DISTINCT arrayJoin(extractAll(text, 'second|third|rose')) FROM (
		SELECT toString(tuple(*)) AS text FROM deliveries UNION ALL SELECT toString(tuple(*)) FROM problem_changes
		UNION ALL SELECT dimension || key FROM slo_minutes UNION ALL SELECT dimension || key FROM slo_hours)`
	if _, left, err := store.Erase(t.Context(), couple(t, "second")); left != 0 || err != nil {
		t.Fatalf("the erasure left %d rows, %v", left, err)
	}
	checkRows(t, conn, mentions, "('rose') ('third')")
	if err := store.EraseAgency(t.Context(), "rose"); err != nil {
		t.Fatal(err)
	}
	checkRows(t, conn, mentions, "('third')") // its own erasure removes a wedding's rollups
}

func TestCalendarMonthsAreExactInEveryZone(t *testing.T) {
	t.Parallel()
	store, _ := newStore(t)
	log := newLog()
	months := map[string]time.Time{}
	for _, name := range []string{"UTC", "America/New_York", "Asia/Kathmandu", "Australia/Adelaide"} {
		zone, err := time.LoadLocation(name)
		if err != nil {
			t.Fatal(err)
		}
		month := time.Date(seasonEnd.Year(), seasonEnd.Month()-2, 1, 0, 0, 0, 0, zone)
		months[name] = month
		for n := -1; n <= 1; n++ {
			border := month.AddDate(0, n, 0)
			log.append(plan(fmt.Sprint(name, n, "last"), "c1", name, border.Add(-time.Second)).delivered(time.Hour),
				plan(fmt.Sprint(name, n, "first"), "c1", name, border).dies())
		}
	}
	recordLog(t, store, log)
	want := model.Tally{Total: 2, Delivered: 1, Dead: 1}
	for name, month := range months {
		q := analytics.SLOQuery{By: model.ByIntegration, Among: []string{name}, Now: time.Now(), Compare: true}.Between(month, month.AddDate(0, 1, 0))
		report, err := store.SLO(t.Context(), q)
		if err != nil || len(report.Rows) != 1 {
			t.Fatalf("%s: %+v, %v", name, report, err)
		}
		series, err := store.Series(t.Context(), q, name)
		var drawn model.Tally
		for _, p := range series.Points {
			drawn.Add(p.Tally)
		}
		if row := report.Rows[0]; err != nil || row.Tally != want || row.Previous.Tally != want || drawn != want {
			t.Errorf("%s: %+v, before %+v, in the series %+v, %v; want %+v", name, row.Tally, row.Previous.Tally, drawn, err, want)
		}
		if !report.Since.Equal(month) || !report.PreviousSince.Equal(month.AddDate(0, -1, 0)) {
			t.Errorf("%s: the periods start at %s and %s", name, report.Since, report.PreviousSince)
		}
	}
}

func TestQueryReturnsTotalsLast(t *testing.T) {
	t.Parallel()
	store, _ := newStore(t)
	var got string
	q := analytics.AdHoc{SQL: "SELECT number % 2 + 1 AS odd, count() FROM numbers(5) GROUP BY odd WITH TOTALS ORDER BY odd"}
	err := store.Query(t.Context(), q, func([]string) error { return nil }, func(values []any) error {
		got += fmt.Sprint(values)
		return nil
	})
	if want := "[1 3][2 2][0 5]"; err != nil || got != want {
		t.Errorf("got %s, %v; want %s", got, err, want)
	}
}
