package analytics_test

import (
	"context"
	"fmt"
	"net"
	"os"
	"path/filepath"
	"sync"
	"testing"
	"time"

	"github.com/ClickHouse/clickhouse-go/v2"
	"github.com/ClickHouse/clickhouse-go/v2/lib/driver"
	"go.uber.org/goleak"

	"github.com/wedsync/wedsync/analytics"
	"github.com/wedsync/wedsync/analytics/embedded"
	"github.com/wedsync/wedsync/loadtest/chtest"
	"github.com/wedsync/wedsync/loadtest/testkit"
)

func TestMain(m *testing.M) {
	embedded.MaybeRunChild()
	maybeRecord()
	code := m.Run()
	_ = engine.Stop()
	if code == 0 {
		if err := goleak.Find(); err != nil {
			fmt.Fprintln(os.Stderr, err)
			code = 1
		}
	}
	os.Exit(code)
}

// engine is the ClickHouse that the tests share. No two tests use the same database at the same time.
var engine chtest.Engine

// ownEngine starts an engine that the test may kill.
func ownEngine(t *testing.T) *embedded.Server {
	t.Helper()
	testkit.WholeNode(t)
	testkit.Integration(t)
	testkit.Need(t, testkit.ClickHouse)
	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	defer cancel()
	s, err := embedded.Start(ctx, embedded.Config{Dir: filepath.Join(t.TempDir(), "data")})
	if err != nil {
		t.Fatalf("this test needs a ClickHouse: %v", err)
	}
	t.Cleanup(func() {
		ctx, cancel := context.WithTimeout(context.Background(), 2*time.Minute)
		defer cancel()
		_ = s.Stop(ctx)
	})
	return s
}

// unavailableDSN returns the DSN of a server that closes every connection immediately.
func unavailableDSN(t *testing.T) string {
	t.Helper()
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	var accepting sync.WaitGroup
	accepting.Go(func() {
		for {
			conn, err := l.Accept()
			if err != nil {
				return
			}
			_ = conn.Close()
		}
	})
	t.Cleanup(func() {
		_ = l.Close()
		accepting.Wait()
	})
	return "clickhouse://" + l.Addr().String() + "/x"
}

func openStore(t testing.TB, dsn string) *analytics.Store {
	t.Helper()
	s, err := analytics.Open(dsn, "")
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = s.Close() })
	return s
}

// newStore returns a store on a migrated, empty database, and a plain connection to that database.
func newStore(t testing.TB) (*analytics.Store, driver.Conn) {
	t.Helper()
	dsn := engine.MigratedDSN(t)
	return openStore(t, dsn), connect(t, dsn)
}

func connect(t testing.TB, dsn string) driver.Conn {
	t.Helper()
	options, err := clickhouse.ParseDSN(dsn)
	if err != nil {
		t.Fatal(err)
	}
	conn, err := clickhouse.Open(options)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = conn.Close() })
	return conn
}
