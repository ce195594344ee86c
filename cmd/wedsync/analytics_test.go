package main

import (
	"encoding/json"
	"strings"
	"testing"

	"github.com/ClickHouse/clickhouse-go/v2"

	"github.com/wedsync/wedsync/analytics"
)

// unmigratedDatabase creates a database without tables on the shared ClickHouse, and returns its DSN.
func unmigratedDatabase(t *testing.T) string {
	t.Helper()
	dsn := sharedClickHouse.FreshDSN(t)
	options, err := clickhouse.ParseDSN(dsn)
	if err != nil {
		t.Fatal(err)
	}
	name := options.Auth.Database
	options.Auth.Database = ""
	conn := clickhouse.OpenDB(options)
	defer func() { _ = conn.Close() }()
	if _, err := conn.ExecContext(t.Context(), "CREATE DATABASE "+name); err != nil {
		t.Fatal(err)
	}
	return dsn
}

func TestAnalyticsMigrate(t *testing.T) {
	t.Parallel()
	dsn, down := "--clickhouse="+unmigratedDatabase(t), "--clickhouse=clickhouse://"+downAddr(t)+"/x"
	data := t.TempDir()
	status := func() (s analytics.SchemaStatus) {
		t.Helper()
		got := wedsync(t, "analytics", "status", "--json", dsn)
		if err := json.Unmarshal([]byte(got.out), &s); err != nil || got.code != exitOK {
			t.Fatalf("%+v, %v", got, err)
		}
		return s
	}
	if s := status(); s.Version != 0 || len(s.Pending) != s.Latest || s.Latest < 4 || len(s.Tables) != 0 || !strings.HasPrefix(s.Server, "26.") {
		t.Errorf("before it there is %+v", s)
	}
	for range 2 {
		if got := wedsync(t, "analytics", "migrate", dsn); got.code != exitOK || !strings.Contains(got.out, "is at version") {
			t.Fatalf("%+v", got)
		}
	}
	s := status()
	if s.Version != s.Latest || len(s.Pending) != 0 || len(s.Tables) < 8 {
		t.Errorf("after it there is %+v", s)
	}
	if got := wedsync(t, "analytics", "status", dsn); got.code != exitOK || !strings.Contains(got.out, "\nslo_minutes ") || strings.Contains(got.out, "pending migrations") {
		t.Errorf("%+v", got)
	}
	if got := wedsync(t, "analytics", "status", "--data", data, "--clickhouse=off"); got.code != exitUsage || !strings.Contains(got.errors, "clickhouse.dsn is off") {
		t.Errorf("without one: %+v", got)
	}
	if got := wedsync(t, "analytics", "migrate", "--data", data, down); got.code != exitFailed || got.errors == "" {
		t.Errorf("without a server: %+v", got)
	}
	if got := wedsync(t, "analytics", "status", "--data", data, down, "--set=clickhouse.cluster=a'b"); got.code != exitUsage || !strings.Contains(got.errors, "clickhouse.cluster") {
		t.Errorf("on a cluster of a strange name: %+v", got)
	}
	if got := wedsync(t, "analytics", "status", "--data", data, "--set=clickhouse.cluster=main"); got.code != exitUsage || !strings.Contains(got.errors, "clickhouse.cluster") {
		t.Errorf("a cluster without an address: %+v", got)
	}
}
