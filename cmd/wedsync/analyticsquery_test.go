package main

import (
	"context"
	"encoding/json"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/wedsync/wedsync/analytics/embedded"
	"github.com/wedsync/wedsync/loadtest/testkit"
)

func TestAnalystQueriesAndConnects(t *testing.T) {
	t.Parallel()
	testkit.WholeNode(t)
	testkit.Integration(t)
	testkit.Need(t, testkit.ClickHouse)
	dir := t.TempDir()
	data := "--data=" + dir
	if got := wedsync(t, "analytics", "query", data, "SELECT 1"); got.code != exitUsage || !strings.Contains(got.errors, "has no analytics") {
		t.Errorf("on an empty folder: %+v", got)
	}
	if err := os.WriteFile(filepath.Join(dir, "api.key"), nil, 0o600); err != nil {
		t.Fatal(err)
	}
	if got := wedsync(t, "analytics", "query", data, "SELECT 1"); !strings.Contains(got.errors, "install ClickHouse") || strings.Contains(got.errors, "--data") {
		t.Errorf("on the folder of a node without ClickHouse: %+v", got)
	}
	engine, err := embedded.Start(t.Context(), embedded.Config{Dir: dir})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = engine.Stop(context.WithoutCancel(t.Context())) })
	server := "--clickhouse=" + engine.DSN()

	const values = `SELECT '=1+1' AS text, -2 AS n, toDecimal32(-1.5, 2) AS d, toDate('2027-06-12') AS day,
		toDateTime('2027-06-12 15:00:00', 'Europe/Paris') AS at, nullIf(1, 1) AS none, [1, 2] AS list, 0 / 0 AS ratio`
	for _, c := range []struct {
		args []string
		code int
		want string
	}{
		{[]string{data, "SELECT currentUser() AS who, 'Zoë?' AS name"}, exitOK, "who      name\nanalyst  Zoë?\n"},
		{[]string{data, "--csv", values}, exitOK, "text,n,d,day,at,none,list,ratio\n'=1+1,-2,-1.5,2027-06-12,2027-06-12T15:00:00+02:00,,\"[1,2]\",NaN\n"},
		{[]string{data, "--json", values}, exitOK, `{"text":"=1+1","n":-2,"d":"-1.5","day":"2027-06-12","at":"2027-06-12T15:00:00+02:00","none":null,"list":[1,2],"ratio":null}`},
		{[]string{data, "--json", "SELECT 1 WHERE 0"}, exitOK, "[\n]\n"},
		{[]string{data, "--max-rows=3", "SELECT * FROM numbers(3)"}, exitOK, "number\n0\n1\n2\n"},
		{[]string{data, "--max-rows=3", "SELECT * FROM numbers(1e12)"}, exitFailed, "stopped after 3 rows"},
		{[]string{data, "--timeout=200ms", "SELECT count() FROM numbers(1e15)"}, exitFailed, "stopped after 200ms"},
		{[]string{data, "SELECT nope"}, exitFailed, "`nope`"},
		{[]string{data, " "}, exitUsage, "the query is empty"},
		{[]string{data, "CREATE TABLE t (a Int8) ORDER BY a"}, exitFailed, "Not enough privileges"},
		{[]string{server, "SELECT 7"}, exitOK, "7\n7\n"},
		{[]string{server, "CREATE TABLE t (a Int8) ORDER BY a"}, exitFailed, "readonly"},
		{[]string{server, "SELECT 1 SETTINGS readonly = 0"}, exitFailed, "readonly"},
		{[]string{"--set=clickhouse.analystDsn=" + strings.Replace(engine.AnalystDSN(), "clickhouse:", "http:", 1), "SELECT currentUser()"}, exitOK, "analyst"},
	} {
		if got := wedsync(t, append([]string{"analytics", "query"}, c.args...)...); got.code != c.code || !strings.Contains(got.out+got.errors, c.want) {
			t.Errorf("%q: %+v\nwant exit code %d and %q", c.args[1:], got, c.code, c.want)
		}
	}

	var to connection
	got := wedsync(t, "analytics", "connect", data, "--json")
	if err := json.Unmarshal([]byte(got.out), &to); err != nil || to.DSN != engine.AnalystDSN() || !strings.HasPrefix(to.URL, "http://127.0.0.1:") {
		t.Errorf("connect: %+v, %v", got, err)
	}
	got = wedsync(t, "analytics", "connect", "--clickhouse=https://node:hunter2@ch.test:8443/season")
	if got.code != exitUsage || !strings.Contains(got.errors, "GRANT SELECT ON season.*") || strings.Contains(got.out+got.errors, "hunter2") {
		t.Errorf("connect without a read-only user: %+v", got)
	}
}
