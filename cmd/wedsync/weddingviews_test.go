package main

import (
	"fmt"
	"os"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/ClickHouse/clickhouse-go/v2"

	"github.com/wedsync/wedsync/cmd/wedsync/node"
	api "github.com/wedsync/wedsync/edge/client"
	"github.com/wedsync/wedsync/loadtest/testkit"
)

// The views follow a wedding through its life, and question 10 of docs/analytics.md names the people whom the preflight names.
func TestViewsOfWeddings(t *testing.T) {
	t.Parallel()
	testkit.Integration(t)
	data, dsn := t.TempDir(), newDatabase(t)
	must := func(_ any, err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	o := newWeddingOffice(t, func(c *node.Config) { c.Data = data })
	start := time.Now().UTC().AddDate(0, 0, 3).Format(time.DateOnly) + "T15:00:00Z"
	must(o.PatchWedding(t.Context(), "wed_1", api.WeddingChanges{Couple: "Ida & Ben", Start: start, Place: "Orangery"}, api.PatchOptions{}))
	for id, name := range map[string]string{"41": "Rosa", "42": "Uwe", "43": "Gone"} {
		must(o.SetParticipant(t.Context(), "wed_1", api.Participant{ID: id, Name: name}))
	}
	must(nil, o.node.Close())
	o = newWeddingOffice(t, func(c *node.Config) { c.Data, c.ClickHouse.DSN = data, dsn })
	waitComponent(t, o.node.URL(), "clickhouse", "")

	options, err := clickhouse.ParseDSN(dsn)
	must(nil, err)
	conn, err := clickhouse.Open(options)
	must(nil, err)
	defer func() { _ = conn.Close() }()
	rows := func(query string) (all string) {
		must(nil, conn.QueryRow(t.Context(), "SELECT arrayStringConcat(arraySort(groupArray(toString(tuple(*)))), ' ') FROM ("+query+")").Scan(&all))
		return all
	}
	await := func(query, want string) {
		t.Helper()
		testkit.EventuallyEqual(t, query, want, func() string { return rows(query) })
	}
	page, err := os.ReadFile("../../docs/analytics.md")
	must(nil, err)
	unconfirmed := "SELECT name, state FROM (" + string(regexp.MustCompile("(?s)### 10\\..*?```sql\n(.*?)```").FindSubmatch(page)[1]) + ")"
	agree := func(want string) {
		t.Helper()
		await(unconfirmed, want)
		p, err := o.Preflight(t.Context(), 7)
		must(nil, err)
		for _, f := range p.Weddings[0].Problems {
			if !strings.Contains(want, fmt.Sprintf("('%s','%s')", f.Subject, f.State)) {
				t.Errorf("the preflight has %+v, but the view has %s", f, want)
			}
		}
		await("SELECT participants, confirmed FROM weddings", fmt.Sprintf("(%d,%d)", p.Weddings[0].People, p.Weddings[0].Confirmed))
	}

	t.Log("A wedding that was stored without ClickHouse appears.")
	agree("('Gone','unreachable') ('Rosa','unreachable') ('Uwe','unreachable')")
	o.expect("", "weddings confirm wed_1 41", exitOK)
	must(nil, o.node.System.Weddings().RemoveParticipant(t.Context(), "wed_1", "43"))
	agree("('Uwe','unreachable')")

	t.Log("A merged duplicate disappears.")
	must(o.PatchWedding(t.Context(), "cpl_1", api.WeddingChanges{Couple: "Ida & Ben"}, api.PatchOptions{}))
	await("SELECT count() FROM weddings", "(2)")
	o.expect("", `publish couple:updates:cpl_1 timeline.updated {"weddingId":"wed_1","coupleId":"cpl_1","guestCount":80}`, exitOK)
	await("SELECT arraySort(ids), venue, guests FROM weddings", "(['cpl_1','wed_1'],'Orangery',80)")

	t.Log("An erasure removes the wedding before it returns.")
	o.expect("", "erase wed_1 --yes", exitOK)
	if left := rows("SELECT key FROM wedding_copies"); left != "" {
		t.Errorf("after the erasure, ClickHouse has %s", left)
	}
}
