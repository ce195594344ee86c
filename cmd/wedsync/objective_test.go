package main

import (
	"encoding/json"
	"fmt"
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/cmd/wedsync/internal/cli"
	"github.com/wedsync/wedsync/cmd/wedsync/node"
	api "github.com/wedsync/wedsync/edge/client"
	"github.com/wedsync/wedsync/loadtest/testkit"
	"github.com/wedsync/wedsync/loadtest/vendors"
)

// analystsQuestion returns a query for some columns of a numbered question in docs/measure/questions.sql.
func analystsQuestion(t *testing.T, number, columns string) string {
	t.Helper()
	questions, err := os.ReadFile("../../docs/measure/questions.sql")
	if err != nil {
		t.Fatal(err)
	}
	query := regexp.MustCompile(`(?ms)^-- ` + number + `\..*?^(SELECT .*?);$`).FindSubmatch(questions)[1]
	return "SELECT " + columns + " FROM (" + string(query) + ")"
}

// New dates are published on the couples' channels, and the mail server refuses most of the updates. The events' status, the
// objective, the incidents and the analysts' questions must all say so. Each request goes to the next node.
func TestSceneThreeNodesCountUpdatesEverywhere(t *testing.T) {
	t.Parallel()
	dsn := newDatabase(t)
	must := func(_ any, err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	configs := cores(t, quickAlerts, func(c *node.Config) {
		c.Delivery.AllowPrivate, c.ClickHouse.DSN, c.Portal.Accounts = []string{"127.0.0.0/8"}, dsn, []string{"sim-email"}
	})
	nodes := startAll(t, configs[:]...)
	sims, err := vendors.StartAll(t.Context(), vendors.Config{})
	must(nil, err)
	t.Cleanup(func() { _ = sims.Close() })
	d := &desk{t, nodes[0], sims}
	account, secrets := sims.Email.Integration("sim-email")
	must(d.node.Registry.Put(t.Context(), account))
	must(nil, d.node.Registry.SetSecrets(t.Context(), account.ID, map[string]event.Secret{"password": secrets.Current("password")}))
	turn := 0
	next := func() *api.Client {
		turn++
		n := nodes[turn%len(nodes)]
		c, err := cli.NodeFlags{Addr: n.URL(), Data: n.Config().Data}.Client()
		must(nil, err)
		return c.API
	}
	rows := rowsIn(t, dsn)
	await := func(query, want string) {
		t.Helper()
		testkit.EventuallyEqual(t, query, want, func() string { return rows(query) })
	}
	const totals = "SELECT sum(delivered), sum(dead) FROM hourly_figures WHERE dimension = 'overall'"
	day := func(n int) string { return time.Now().UTC().AddDate(0, 0, n).Format(time.DateOnly) + "T15:00:00Z" }
	domains := append(slices.Repeat([]string{"closed"}, 5), "open")
	for i, domain := range domains {
		id := fmt.Sprint("w", i)
		must(next().PatchWedding(t.Context(), id, api.WeddingChanges{Couple: "Ida & Ben", Start: day(30 + i)}, api.PatchOptions{}))
		must(next().SetParticipant(t.Context(), id, api.Participant{ID: fmt.Sprint("s", i), Email: fmt.Sprintf("s%d@%s.test", i, domain)}))
	}
	await(totals, "(6,0)")

	// The reply must blame the address. Three refusals in other words would pause the account.
	sims.Email.Faults().Add(vendors.Fault{Stage: "rcpt", Status: 550, Code: "No such user here", Contains: "@closed.test"})
	for i := range domains {
		must(next().Publish(t.Context(), api.Event{
			ID: fmt.Sprint("date", i), Channels: []string{fmt.Sprint("couple:updates:w", i)}, Type: "wedding.date_changed",
			Payload: json.RawMessage(`{"ceremonyTime":"` + day(60+i) + `"}`),
		}))
	}
	for i, domain := range domains {
		want := map[string]string{"closed": "dead", "open": "delivered"}[domain]
		p, err := next().Progress(t.Context(), fmt.Sprint("date", i), testkit.Timeout)
		must(nil, err)
		if !p.Settled || len(p.Deliveries) != 1 || p.Deliveries[0].Outcome != want {
			t.Errorf("the status of date %d is %+v, want one update that is %s", i, p, want)
		}
	}
	must(next().AskAgain(t.Context(), "w5", "s5"))
	await("SELECT count() FROM deliveries WHERE excluded = 'reminder'", "(1)")
	await(totals, "(7,5)")
	await(analystsQuestion(t, "2", "wedding_id, undelivered, seconds_until_all_had_it >= 0"),
		"('w0',1,NULL) ('w1',1,NULL) ('w2',1,NULL) ('w3',1,NULL) ('w4',1,NULL) ('w5',0,1)")
	await(analystsQuestion(t, "5", "sum(deliveries)"), "(5)")
	if out := d.do("slo"); !strings.Contains(out, "58.33 %") {
		t.Errorf("the report does not say that 7 of 12 messages arrived:\n%s", out)
	}
	testkit.Eventually(t, "an incident", func() (string, bool) {
		out := d.do("incidents")
		return out, strings.Contains(out, "failing")
	})

	// A form that is published on every node reaches the participant's mailbox once.
	must(nodes[0].Registry.PutMapping(t.Context(), event.Mapping{ID: "forms", Pattern: "form:*", Targets: []event.Target{{Participants: true}}}))
	for range nodes {
		must(next().Publish(t.Context(), api.Event{ID: "form", Channels: []string{"form:menu"}, Type: "form.submitted", Payload: json.RawMessage(`{"coupleId":"w5"}`)}))
	}
	await("SELECT channel, count() FROM deliveries WHERE event_type = 'form.submitted' AND outcome = 'delivered' GROUP BY channel ORDER BY channel",
		"('form:menu',1) ('supplier:dashboard:s5',1)")
}
