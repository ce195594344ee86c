package analytics_test

import (
	"context"
	_ "embed"
	"errors"
	"fmt"
	"os"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/ClickHouse/clickhouse-go/v2/lib/driver"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/analytics"
	"github.com/wedsync/wedsync/analytics/internal/rebuild"
	"github.com/wedsync/wedsync/analytics/queries"
	"github.com/wedsync/wedsync/loadtest/testkit"
)

// The statements with which release 1.5 filled its rollups from all deliveries.
var (
	//go:embed testdata/roll_up.sql
	rollUp string
	//go:embed testdata/list_problems.sql
	listProblems string
)

// awaitCount waits until a table or view, optionally with a condition, has that many rows.
func awaitCount(t *testing.T, conn driver.Conn, from string, want uint64) {
	t.Helper()
	testkit.EventuallyWithin(t, 5*time.Minute, fmt.Sprint(want, " rows in ", from), func() (n uint64, ok bool) {
		if err := conn.QueryRow(t.Context(), "SELECT count() FROM "+from).Scan(&n); err != nil {
			t.Fatal(err)
		}
		return n, n == want
	})
}

func awaitRebuild(t *testing.T, conn driver.Conn) {
	t.Helper()
	awaitCount(t, conn, "rebuild_progress", 0)
}

// upgraded is a database whose batches are marked as release 1.5 leaves them if its rebuild fails.
type upgraded struct {
	dsn   string
	store *analytics.Store
	conn  driver.Conn
	log   *memoryLog
}

func newUpgraded(t *testing.T, records ...*event.Record) upgraded {
	t.Helper()
	dsn := engine.MigratedDSN(t)
	u := upgraded{dsn, openStore(t, dsn), connect(t, dsn), newLog()}
	u.log.append(records...)
	recordLog(t, u.store, u.log)
	checkRows(t, u.conn, "SELECT count() FROM rebuild_steps", "(0)")
	execute(t, u.conn, "ALTER TABLE recorder_batches UPDATE rolled_up = false, by_outcome = false WHERE 1 SETTINGS mutations_sync = 2")
	return u
}

// suspend starts a recorder with steps of five results. It returns once the nth step that has results is about to run a
// query, which then waits for proceed.
func (u upgraded) suspend(t *testing.T, nth int64, before string) (r running, proceed func()) {
	t.Helper()
	var steps atomic.Int64
	var suspended atomic.Bool
	resumed := make(chan struct{})
	store := openStore(t, u.dsn)
	store.BeforeQuery(func(ctx context.Context, query string) {
		if query == rebuild.Results {
			steps.Add(1)
		}
		if query == before && steps.Load() == nth+1 {
			suspended.Store(true)
			select {
			case <-resumed:
			case <-ctx.Done():
			}
		}
	})
	cfg := quick()
	cfg.BatchRecords = 5
	r = run(t, store, u.log, cfg)
	r.awaitStatus(t, "the step", func(analytics.RecorderStatus) bool { return suspended.Load() })
	return r, func() { close(resumed) }
}

func (u upgraded) finish(t *testing.T) {
	t.Helper()
	r := run(t, u.store, u.log, quick())
	r.awaitStatus(t, "a connection", connected)
	awaitRebuild(t, u.conn)
	r.stop()
}

// daysAgo plans a delivery that was due so many days ago.
func daysAgo(days int) planned {
	return plan(fmt.Sprint("day-", days), fmt.Sprint("couple-", days%3), "email", seasonEnd.AddDate(0, 0, -days))
}

// tenWeeks returns a delivery for every fifth day. Those of every tenth day have failed.
func tenWeeks() (records []*event.Record) {
	for days := 5; days < 70; days += 10 {
		records = append(records, daysAgo(days).delivered(time.Second), daysAgo(days+5).dies())
	}
	return records
}

// today returns a further result of a delivery.
func (p planned) today(replay int, outcome event.Outcome, reason string) *event.Record {
	p.Replay = replay
	return p.ends(outcome, reason, seasonEnd.Sub(p.AcceptedAt))
}

func TestInterruptedRebuildEndsExact(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		before    string
		meanwhile []string
		rebuilds  string
	}{
		"before a step's inserts":  {queries.MinutesHave, nil, "(1)"},
		"between a step's inserts": {queries.ProblemsHave, nil, "(1)"},
		"release 1.5 rebuilds meanwhile": {queries.ProblemsHave, []string{
			"TRUNCATE TABLE problem_changes", listProblems, "TRUNCATE TABLE slo_minutes", "TRUNCATE TABLE slo_hours", rollUp,
		}, "(2)"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			u := newUpgraded(t, append(tenWeeks(), daysAgo(70).today(1, event.Delivered, ""), daysAgo(65).today(1, event.Dead, "30001"))...)
			r, _ := u.suspend(t, 2, c.before)
			t.Log("New results are recorded meanwhile. They correct deliveries before, in and after the suspended step.")
			u.log.append(daysAgo(1).dies(), daysAgo(52).dies(), daysAgo(10).today(1, event.Delivered, ""), daysAgo(25).later(1, event.Dead, "30001"),
				daysAgo(55).today(1, event.Dead, event.ReasonOptedOut), daysAgo(65).today(2, event.Delivered, ""))
			r.reaches(t, u.log.last, time.Minute)
			r.stop()
			checkRows(t, u.conn, queries.Unrolled, "(0,0,0)") // otherwise release 1.5 would start its own rebuild
			for _, statement := range c.meanwhile {
				execute(t, u.conn, statement)
			}
			u.finish(t)
			u.finish(t)
			agree(t, u.conn)
			checkRows(t, u.conn, "SELECT uniqExact(rebuild) FROM rebuild_steps", c.rebuilds)
		})
	}
}

func TestRebuildCountsTheDuplicatesOfTheFirstReleaseAsTheViewDoes(t *testing.T) {
	t.Parallel()
	u := newUpgraded(t, append(tenWeeks(), daysAgo(70).today(1, event.Delivered, ""))...)
	execute(t, u.conn, "INSERT INTO deliveries SELECT * REPLACE (finished_at + 1 AS finished_at, 9 AS log_pos) FROM deliveries WHERE delivery_id = 'day-70'")
	execute(t, u.conn, "ALTER TABLE recorder_batches UPDATE indexed = false, failures = false WHERE 1 SETTINGS mutations_sync = 2")
	u.finish(t)
	agree(t, u.conn)
}

// A full step of results that share no hour or key would exceed the embedded engine's memory.
func TestRebuildTakesSmallerStepsThroughASparseHistory(t *testing.T) {
	t.Parallel()
	for gap, want := range map[time.Duration]string{time.Millisecond: "(1)", time.Hour: "(4)"} {
		var records []*event.Record
		for n := range 400 {
			records = append(records, plan(fmt.Sprint(n), "c1", "email", seasonEnd.AddDate(0, 0, -30).Add(time.Duration(n)*gap)).dies())
		}
		u := newUpgraded(t, records...)
		u.finish(t)
		checkRows(t, u.conn, "SELECT least(uniqExact(number), 4) FROM rebuild_steps WHERE from_us < until_us", want)
		checkRows(t, u.conn, "SELECT sum(dead) FROM slo_hours WHERE dimension = 'overall'", "(400)")
	}
}

func TestRebuildWaitsForTheStatementOfAnEarlierRecorder(t *testing.T) {
	t.Parallel()
	u := newUpgraded(t, tenWeeks()...)
	abandoned := make(chan error, 1)
	go func() { abandoned <- u.conn.Exec(t.Context(), rollUp+" AND sleep(3) = 0") }()
	testkit.Eventually(t, "the statement to begin", func() (n uint64, ok bool) {
		err := u.conn.QueryRow(t.Context(), "SELECT count() FROM system.processes WHERE current_database = currentDatabase() AND query_kind = 'Insert'").Scan(&n)
		return n, err == nil && n > 0 || len(abandoned) > 0
	})
	u.finish(t)
	if err := <-abandoned; err != nil {
		t.Fatal(err)
	}
	agree(t, u.conn)
}

func TestReportsSayWhileTheyAreIncomplete(t *testing.T) {
	t.Parallel()
	u := newUpgraded(t, tenWeeks()...)
	check := func(want string) {
		t.Helper()
		month, quarter := analytics.SLOQuery{Now: time.Now()}, analytics.SLOQuery{Now: time.Now(), Since: seasonEnd.AddDate(0, -3, 0)}
		var incomplete []string
		for name, q := range map[string]analytics.SLOQuery{"month": month, "quarter": quarter, "comparison": {Now: time.Now(), Compare: true}} {
			report, err := u.store.SLO(t.Context(), q)
			if err != nil {
				t.Fatal(err)
			}
			if !report.IncompleteBefore.IsZero() {
				incomplete = append(incomplete, name)
			}
			if series, err := u.store.Series(t.Context(), q, ""); err != nil || !q.Compare && series.IncompleteBefore.IsZero() != report.IncompleteBefore.IsZero() {
				t.Errorf("%s: the series is incomplete before %v, and the report before %v; %v", name, series.IncompleteBefore, report.IncompleteBefore, err)
			}
		}
		if _, err := u.store.Burn(t.Context(), month); err != nil {
			incomplete = append(incomplete, "alerts")
		}
		slices.Sort(incomplete)
		if got := strings.Join(incomplete, " "); got != want {
			t.Errorf("incomplete: %q; want %q", got, want)
		}
		if rows, _, err := u.store.Deliveries(t.Context(), analytics.DeliveryQuery{Counted: true, Outcome: event.Dead}); err != nil || len(rows) != 7 {
			t.Errorf("%d failures are listed, %v; want all 7", len(rows), err)
		}
	}
	check("alerts comparison month quarter")
	_, proceed := u.suspend(t, 3, queries.MinutesHave)
	check("comparison quarter")
	proceed()
	awaitRebuild(t, u.conn)
	check("")
}

func TestRebuildBringsBackNothingErased(t *testing.T) {
	t.Parallel()
	theirs := daysAgo(1)
	theirs.Agency = "rose"
	u := newUpgraded(t, theirs.dies())
	_, proceed := u.suspend(t, 1, queries.MinutesHave)
	erased := make(chan error, 1)
	go func() { erased <- u.store.EraseAgency(t.Context(), "rose") }()
	awaitCount(t, u.conn, "deliveries WHERE agency = 'rose'", 0)
	proceed()
	if err := <-erased; err != nil {
		t.Fatal(err)
	}
	awaitRebuild(t, u.conn)
	checkRows(t, u.conn, "SELECT sumIf(dead, dimension = 'overall'), countIf(dimension || key LIKE '%rose%') FROM slo_hours", "(1,0)")
	checkRows(t, u.conn, "SELECT agency FROM problem_changes WHERE sign = 1", "('')")
}

func TestSlowStatementsHaveNoReadTimeout(t *testing.T) {
	t.Parallel()
	store := openStore(t, engine.MigratedDSN(t)+"&read_timeout=1ns")
	if _, err := store.Counts(t.Context()); !errors.Is(err, os.ErrDeadlineExceeded) {
		t.Errorf("an ordinary query: %v; want a timeout", err)
	}
	if err := store.Query(t.Context(), analytics.AdHoc{SQL: "SELECT 1"}, func([]string) error { return nil }, func([]any) error { return nil }); err != nil {
		t.Errorf("a user's query: %v", err)
	}
	if err := store.DataOf(t.Context(), couple(t, "c1"), func(string, []byte) {}); err != nil {
		t.Errorf("an export: %v", err)
	}
}
