package e2e_test

import (
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"testing"
	"time"

	"github.com/ClickHouse/clickhouse-go/v2/lib/driver"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/loadtest/history"
	"github.com/wedsync/wedsync/loadtest/rig"
	"github.com/wedsync/wedsync/loadtest/testkit"
)

// newDatabase starts a ClickHouse that survives when the node is killed. If the engine is not installed, the test fails with
// installation instructions.
func newDatabase(t *testing.T) *rig.ClickHouse {
	t.Helper()
	testkit.Integration(t)
	testkit.Need(t, testkit.ClickHouse)
	db, err := rig.StartClickHouse(within(t, 2*time.Minute), t.TempDir())
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		if err := db.Close(); err != nil {
			t.Error(err)
		}
	})
	return db
}

// openClickHouse opens a connection that is closed when the test finishes.
func openClickHouse(t *testing.T, dsn string) driver.Conn {
	t.Helper()
	conn, err := history.Open(dsn)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = conn.Close() })
	return conn
}

// deliveryCounts summarizes an integration's rows in the deliveries table.
type deliveryCounts struct {
	Rows      uint64 `ch:"rows"`      // finished deliveries
	Distinct  uint64 `ch:"different"` // distinct deliveries
	Delivered uint64 `ch:"delivered"`
	Events    uint64 `ch:"events"` // distinct events
}

func countDeliveries(ctx context.Context, conn driver.Conn, integration string) (deliveryCounts, error) {
	var r deliveryCounts
	err := conn.QueryRow(ctx, `
		SELECT count() AS rows, uniqExact(delivery_id, replay) AS different, countIf(outcome = 'delivered') AS delivered, uniqExact(event_id) AS events
		FROM deliveries WHERE integration = $1`, integration).ScanStruct(&r)
	return r, err
}

// checkRecords waits until ClickHouse has one delivery per accepted event for each sink. It then checks that every
// delivery and every attempt is stored exactly once, and that every delivery has the expected ID and succeeded.
func checkRecords(ctx context.Context, t *testing.T, dsn string, accepted []int, sinks ...*sink) {
	t.Helper()
	total := uint64(0)
	for _, n := range accepted {
		total += uint64(n)
	}
	conn := openClickHouse(t, dsn)
	attemptsOf := func(ctx context.Context, id string) (all, places, successes uint64, err error) {
		err = conn.QueryRow(ctx, `
			SELECT count(), uniqExact(log_epoch, log_generation, log_seq, log_pos), uniqExactIf(delivery_id, verdict = 'delivered')
			FROM attempts WHERE integration = $1`, id).Scan(&all, &places, &successes)
		return all, places, successes, err
	}
	for _, s := range sinks { // the two tables are written concurrently, so wait for both
		testkit.Eventually(t, "the records of "+s.id, func() (string, bool) {
			r, err := countDeliveries(ctx, conn, s.id)
			_, _, successes, failed := attemptsOf(ctx, s.id)
			return fmt.Sprintf("%+v and %d successful attempts, want %d: %v", r, successes, total, errors.Join(err, failed)),
				err == nil && failed == nil && r.Rows >= total && successes >= total
		})
	}
	for _, s := range sinks {
		r, err := countDeliveries(ctx, conn, s.id)
		if want := (deliveryCounts{total, total, total, total}); err != nil || r != want {
			t.Errorf("%s: ClickHouse has %+v, want %+v: %v", s.id, r, want, err)
		}
		attempts, places, successes, err := attemptsOf(ctx, s.id)
		if err != nil || attempts != places || successes != total {
			t.Errorf("%s: ClickHouse has %d attempts (%d distinct) for %d successful deliveries; want %d: %v", s.id, attempts, places, successes, total, err)
		}
		checkIDs(ctx, t, conn, s, accepted)
	}
}

// checkIDs checks that ClickHouse has the delivery ID of every accepted event.
func checkIDs(ctx context.Context, t *testing.T, conn driver.Conn, s *sink, accepted []int) {
	t.Helper()
	rows, err := conn.Query(ctx, `SELECT delivery_id FROM deliveries WHERE integration = $1`, s.id)
	if err != nil {
		t.Error(err)
		return
	}
	defer func() { _ = rows.Close() }()
	stored := map[string]bool{}
	for rows.Next() {
		var id string
		if err := rows.Scan(&id); err != nil {
			t.Error(err)
			return
		}
		stored[id] = true
	}
	if err := rows.Err(); err != nil {
		t.Error(err)
		return
	}
	missing := 0
	for channel, last := range accepted {
		for n := 1; n <= last; n++ {
			if !stored[event.DeliveryID(channelName(channel), eventID(channel, n), s.id)] {
				missing++
			}
		}
	}
	if missing > 0 {
		t.Errorf("%s: ClickHouse lacks %d deliveries", s.id, missing)
	}
}

// engineFlags returns the flags that make a node run its own embedded ClickHouse.
func engineFlags(t *testing.T) []string {
	t.Helper()
	if _, err := exec.LookPath("clickhouse"); err == nil {
		return []string{"--clickhouse", "embedded"}
	}
	library, err := filepath.Abs(filepath.Join("..", "js", "node_modules", "@chdb", "lib-linux-x64-gnu", "libchdb.so"))
	if err == nil {
		_, err = os.Stat(library)
	}
	if err != nil {
		t.Fatalf("the embedded ClickHouse is missing (%v); run: make deps", err)
	}
	return []string{"--clickhouse", "embedded", "--set", "clickhouse.library=" + library}
}
