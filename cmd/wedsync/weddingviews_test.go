package main

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"time"

	"github.com/ClickHouse/clickhouse-go/v2"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/cmd/wedsync/node"
	api "github.com/wedsync/wedsync/edge/client"
	"github.com/wedsync/wedsync/loadtest/testkit"
)

// rowsIn returns a function that runs a query in a database, and formats its sorted rows.
func rowsIn(t *testing.T, dsn string) func(query string) string {
	t.Helper()
	options, err := clickhouse.ParseDSN(dsn)
	if err != nil {
		t.Fatal(err)
	}
	conn := clickhouse.OpenDB(options)
	t.Cleanup(func() { _ = conn.Close() })
	return func(query string) (all string) {
		t.Helper()
		if err := conn.QueryRowContext(t.Context(), "SELECT arrayStringConcat(arraySort(groupArray(toString(tuple(*)))), ' ') FROM ("+query+")").Scan(&all); err != nil {
			t.Fatal(err)
		}
		return all
	}
}

// The views follow a wedding through its life, and questions 2 and 8 of docs/measure/questions.sql agree with the preflight.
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
	o := newWeddingOffice(t, clickHouseTime, func(c *node.Config) { c.Data = data })
	day := func(n int) string { return time.Now().UTC().AddDate(0, 0, n).Format(time.DateOnly) + "T15:00:00Z" }
	must(o.PatchWedding(t.Context(), "wed_1", api.WeddingChanges{Couple: "Ida & Ben", Start: day(3), Place: "Orangery"}, api.PatchOptions{}))
	for id, name := range map[string]string{"41": "Rosa", "42": "Uwe", "43": "Gone"} {
		must(o.SetParticipant(t.Context(), "wed_1", api.Participant{ID: id, Name: name}))
	}
	must(nil, o.node.Close())
	o = newWeddingOffice(t, clickHouseTime, func(c *node.Config) {
		c.Data, c.ClickHouse.DSN, c.Portal.Accounts = data, dsn, []string{"mail"}
	})
	waitComponent(t, o.node.URL(), "clickhouse", "")

	rows := rowsIn(t, dsn)
	await := func(query, want string) {
		t.Helper()
		testkit.EventuallyEqual(t, query, want, func() string { return rows(query) })
	}
	agree := func(want string) {
		t.Helper()
		await(analystsQuestion(t, "8", "name, state"), want)
		p, err := o.Preflight(t.Context(), 7)
		must(nil, err)
		for _, f := range p.Weddings[0].Problems {
			if strings.HasPrefix(f.Detail, "May not know that the booking is cancelled") { // its state is that of the message
				f.State = "booking_cancelled"
			}
			if !strings.Contains(want, fmt.Sprintf("('%s','%s')", f.Subject, f.State)) {
				t.Errorf("the preflight has %+v, but the view has %s", f, want)
			}
		}
		await("SELECT participants, confirmed FROM weddings", fmt.Sprintf("(%d,%d)", p.Weddings[0].People, p.Weddings[0].Confirmed))
		await(analystsQuestion(t, "2", "wedding_id, unconfirmed"), fmt.Sprintf("('wed_1',%d)", p.Weddings[0].People-p.Weddings[0].Confirmed))
	}

	t.Log("A wedding that was stored without ClickHouse appears.")
	await("SELECT wedding_id FROM weddings", "('wed_1')")
	vendor := httptest.NewServer(http.HandlerFunc(func(http.ResponseWriter, *http.Request) {}))
	defer vendor.Close()
	must(o.node.Registry.Put(t.Context(), event.Integration{
		ID: "archive", Vendor: "webhook", Category: event.VenueManagement, Everybody: true, Settings: fmt.Appendf(nil, `{"url":%q,"signature":"none"}`, vendor.URL),
	}))
	must(o.node.Registry.PutMapping(t.Context(), event.Mapping{ID: "archive", Pattern: "couple:updates:*", Targets: []event.Target{{Integration: "archive"}}}))
	must(o.PatchWedding(t.Context(), "wed_1", api.WeddingChanges{Start: day(4)}, api.PatchOptions{}))
	agree("('Gone','unreachable') ('Rosa','unreachable') ('Uwe','unreachable')")
	o.expect("", "weddings confirm wed_1 41", exitOK)
	must(nil, o.node.System.Weddings().Dismiss(t.Context(), "wed_1", "43", nil))
	agree("('Uwe','unreachable')")

	t.Log("A supplier who has cancelled her booking is not confirmed, even after she has acknowledged that.")
	account, secrets := o.node.StartVendors().Email.Integration("mail")
	must(o.node.Registry.Put(t.Context(), account))
	must(nil, o.node.Registry.SetSecrets(t.Context(), account.ID, map[string]event.Secret{"password": secrets.Current("password")}))
	must(o.SetParticipant(t.Context(), "wed_1", api.Participant{ID: "44", Name: "Pia", Email: "pia@studio.test"}))
	const question = "SELECT state, confirmed_at IS NOT NULL FROM questions WHERE person = '44' AND latest"
	await(question, "('unanswered',0)")
	o.expect("", "weddings confirm wed_1 44", exitOK)
	await(question, "('confirmed',1)")
	agree("('Uwe','unreachable')")
	key, err := o.Operations().CreateKey(t.Context(), api.Key{
		Name: "Pia", Owner: map[string]string{"supplierId": "44"}, Channels: []string{"supplier:dashboard:44"}, Scopes: []string{"channels:publish"},
	}, nil)
	must(nil, err)
	pia, err := api.New(api.Config{URL: o.node.URL(), Key: key.Key, HTTP: o.node.Client()})
	must(nil, err)
	must(pia.Publish(t.Context(), api.Event{Channels: []string{"supplier:dashboard:44"}, Type: "booking.cancelled", Payload: map[string]string{"weddingId": "wed_1"}}))
	agree("('Pia','booking_cancelled') ('Uwe','unreachable')")
	await(question, "('unanswered',0)")
	o.expect("", "weddings confirm wed_1 44", exitOK)
	await(question, "('declined',0)")
	await("SELECT state FROM confirmations WHERE kind = 'declined'", "('booking_cancelled')")
	await("SELECT state, confirmed FROM participants WHERE person = '44' AND answered_at IS NOT NULL", "('booking_cancelled',false)")
	agree("('Pia','booking_cancelled') ('Uwe','unreachable')")

	t.Log("A supplier who knows that the planner has cancelled her booking is not counted.")
	o.expect("", `publish supplier:dashboard:41 booking.cancelled {"weddingId":"wed_1"}`, exitOK)
	agree("('Pia','booking_cancelled') ('Rosa','booking_cancelled') ('Uwe','unreachable')")
	o.expect("", "weddings confirm wed_1 41", exitOK)
	await("SELECT participants, confirmed FROM weddings", "(2,0)")
	agree("('Pia','booking_cancelled') ('Uwe','unreachable')")

	t.Log("A merged duplicate disappears.")
	must(o.PatchWedding(t.Context(), "cpl_1", api.WeddingChanges{Couple: "Ida & Ben"}, api.PatchOptions{}))
	await("SELECT count() FROM weddings", "(2)")
	o.expect("", `publish couple:updates:cpl_1 timeline.updated {"weddingId":"wed_1","coupleId":"cpl_1","guestCount":80}`, exitOK)
	await("SELECT arraySort(ids), venue, guests FROM weddings", "(['cpl_1','wed_1'],'Orangery',80)")
	await(analystsQuestion(t, "9", "*"), "('Orangery',1,80,0)")

	t.Log("An erasure removes the wedding before it returns.")
	o.expect("", "erase wed_1 --yes", exitOK)
	if left := rows("SELECT key FROM wedding_copies"); left != "" {
		t.Errorf("after the erasure, ClickHouse has %s", left)
	}
}
