// Package chtest shares one embedded ClickHouse, and its migrated databases, between the tests of a package.
package chtest

import (
	"context"
	"crypto/rand"
	"errors"
	"net/url"
	"os"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/ClickHouse/clickhouse-go/v2"
	"github.com/ClickHouse/clickhouse-go/v2/lib/driver"

	"github.com/wedsync/wedsync/analytics"
	"github.com/wedsync/wedsync/analytics/embedded"
	"github.com/wedsync/wedsync/loadtest/testkit"
)

// Engine is started by the first test that needs it. TestMain must call embedded.MaybeRunChild before the tests, and Stop
// after them. The zero value is ready for use, and is safe for concurrent use.
type Engine struct {
	once   sync.Once
	dir    string
	server *embedded.Server
	err    error

	mu   sync.Mutex
	idle []string // DSNs of migrated databases that no test is using
}

// Server returns the running engine.
func (e *Engine) Server(tb testing.TB) *embedded.Server {
	tb.Helper()
	testkit.WholeNode(tb)
	testkit.Integration(tb)
	testkit.Need(tb, testkit.ClickHouse)
	e.once.Do(func() { e.err = e.start() })
	if e.err != nil {
		tb.Fatalf("this test needs ClickHouse: %v", e.err)
	}
	return e.server
}

func (e *Engine) start() (err error) {
	if e.dir, err = os.MkdirTemp("", "wedsync-clickhouse-"); err != nil {
		return err
	}
	ctx, cancel := context.WithTimeout(context.Background(), testkit.Timeout)
	defer cancel()
	e.server, err = embedded.Start(ctx, embedded.Config{Dir: e.dir})
	return err
}

// Dir returns the directory with the engine's files. Call Server first.
func (e *Engine) Dir() string { return e.dir }

// Stop stops the engine if it was started, and removes its files.
func (e *Engine) Stop() (err error) {
	if e.server != nil {
		ctx, cancel := context.WithTimeout(context.Background(), 2*time.Minute)
		defer cancel()
		err = e.server.Stop(ctx)
	}
	return errors.Join(err, os.RemoveAll(e.dir))
}

// FreshDSN returns the DSN of a database that does not exist yet.
func (e *Engine) FreshDSN(tb testing.TB) string {
	tb.Helper()
	dsn, err := url.Parse(e.Server(tb).DSN())
	must(tb, err)
	dsn.Path = "/t_" + strings.ToLower(rand.Text())
	query := dsn.Query()
	query.Set("dial_timeout", testkit.Timeout.String()) // a busy engine may need more than the store's default
	dsn.RawQuery = query.Encode()
	return dsn.String()
}

// MigratedDSN returns the DSN of a migrated, empty database. Migrating is expensive, so the database is reused after the
// test, which must not change its schema.
func (e *Engine) MigratedDSN(tb testing.TB) string {
	tb.Helper()
	e.Server(tb)
	dsn := e.takeIdle()
	if dsn == "" {
		dsn = e.FreshDSN(tb)
		migrate(tb, dsn)
	} else {
		truncateTables(tb, dsn)
	}
	tb.Cleanup(func() {
		e.mu.Lock()
		defer e.mu.Unlock()
		if !tb.Failed() {
			e.idle = append(e.idle, dsn)
		}
	})
	return dsn
}

// takeIdle returns "" if all databases are in use.
func (e *Engine) takeIdle() string {
	e.mu.Lock()
	defer e.mu.Unlock()
	if len(e.idle) == 0 {
		return ""
	}
	dsn := e.idle[0]
	e.idle = e.idle[1:]
	return dsn
}

func migrate(tb testing.TB, dsn string) {
	tb.Helper()
	store, err := analytics.Open(dsn, "")
	must(tb, err)
	must(tb, errors.Join(store.Migrate(tb.Context()), store.Close()))
}

// truncateTables removes an earlier test's rows. It first waits for any inserts that the test has abandoned.
func truncateTables(tb testing.TB, dsn string) {
	tb.Helper()
	const (
		writes = "SELECT groupArray(query) FROM system.processes WHERE current_database = currentDatabase() AND query_kind != 'Select'"
		tables = "SELECT groupUniqArray(table) FROM system.parts WHERE database = currentDatabase() AND active AND table != 'schema_versions'"
	)
	options, err := clickhouse.ParseDSN(dsn)
	must(tb, err)
	conn, err := clickhouse.Open(options)
	must(tb, err)
	defer func() { _ = conn.Close() }()
	testkit.Eventually(tb, "the previous test's statements to finish", func() ([]string, bool) {
		running := queryArray(tb, conn, writes)
		return running, len(running) == 0
	})
	for _, table := range queryArray(tb, conn, tables) {
		must(tb, conn.Exec(tb.Context(), "TRUNCATE TABLE "+table))
	}
}

func queryArray(tb testing.TB, conn driver.Conn, query string) (all []string) {
	tb.Helper()
	must(tb, conn.QueryRow(tb.Context(), query).Scan(&all))
	return all
}

func must(tb testing.TB, err error) {
	tb.Helper()
	if err != nil {
		tb.Fatal(err)
	}
}
