package api_test

import (
	"context"
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/keeper/suppression"
	"github.com/wedsync/wedsync/actors/planning/weddings"
	"github.com/wedsync/wedsync/actors/wedding/messaging"
	"github.com/wedsync/wedsync/actors/wedding/readiness"
	"github.com/wedsync/wedsync/actors/wedding/tracking"
	"github.com/wedsync/wedsync/edge/access"
	"github.com/wedsync/wedsync/edge/api"
	"github.com/wedsync/wedsync/edge/problem"
	"github.com/wedsync/wedsync/edge/service/participants"
	service "github.com/wedsync/wedsync/edge/service/weddings"
	"github.com/wedsync/wedsync/loadtest/testkit"
	"github.com/wedsync/wedsync/loadtest/vendors"
)

// plannerDesk is a node that delivers, with the accounts "mail" and "sms" and a key that has only the wedding scopes.
type plannerDesk struct {
	*node
	t        *testing.T
	vendors  *vendors.Set
	weddings *weddings.Client
	planner  []string // the header
}

func startPlannerDesk(t *testing.T) *plannerDesk {
	t.Helper()
	d := &plannerDesk{t: t, vendors: simulators(t)}
	d.node = start(t, func(cfg *api.Config) {
		withWeddings(t, true)(cfg)
		cfg.Portal.Accounts, d.weddings = []string{"mail", "sms"}, cfg.Weddings
	})
	d.connect(t, d.vendors.Lookup("email"), "mail", "office:news", nil)
	d.connect(t, d.vendors.Lookup("sms"), "sms", "office:news", nil)
	key, _ := d.key(t, access.Key{Name: "paula", Scopes: []access.Scope{access.WeddingsRead, access.WeddingsWrite}})
	d.planner = as(key)
	return d
}

// inDays returns the afternoon of a later date.
func inDays(days int) string {
	return time.Now().UTC().AddDate(0, 0, days).Format(time.DateOnly) + "T15:00:00Z"
}

func (d *plannerDesk) act(method, path, body string) answer {
	d.t.Helper()
	return d.do(d.t, method, "/api/"+path, body, d.planner...)
}

func (d *plannerDesk) awaitRow(id, row string, state tracking.State) messaging.Row {
	d.t.Helper()
	var found messaging.Row
	testkit.Eventually(d.t, row+" to be "+string(state), func() (messaging.Row, bool) {
		for _, r := range into[participants.Recipients](d.t, d.act("GET", "weddings/"+id+"/recipients", "")).Items {
			if r.ID == row {
				found = r
			}
		}
		return found, found.State == state
	})
	return found
}

func contactsOf(row messaging.Row) string {
	var all []string
	for _, m := range row.Methods {
		all = append(all, m.Contact+m.Unreachable)
	}
	return strings.Join(all, " ")
}

func TestPlannerAddsAndCorrectsAddresses(t *testing.T) {
	t.Parallel()
	d := startPlannerDesk(t)
	d.patch(t, "c1", `{"couple":"Ida & Ben","start":"`+inDays(3)+`"}`)
	d.join(t, "c1", "florist", `{}`)
	if p := d.act("POST", "weddings/c1/recipients/florist/ask", "").problem(t); p.Code != problem.ParticipantUnreachable {
		t.Errorf("asking without an address: %+v", p)
	}
	const path = "weddings/c1/recipients/florist/address"
	into[messaging.Row](t, d.act("PUT", path, `{"address":"rosa@flowers.exmaple"}`))
	d.awaitRow("c1", "florist", tracking.Delivered)
	for _, address := range []string{"rosa@flowers.exmaple", "rosa@flowers.example"} {
		must(t, d.weddings.Suppressions().Add(t.Context(), suppression.Address{Kind: "email", To: address}, "bounced"))
	}
	d.awaitRow("c1", "florist", tracking.Unreachable)

	d.audited()
	into[messaging.Row](t, d.act("PUT", path, `{"address":" rosa@flowers.example "}`))
	if row := d.awaitRow("c1", "florist", tracking.Delivered); contactsOf(row) != "rosa@flowers.example" || d.vendors.Lookup("email").Counts().Distinct != 2 {
		t.Errorf("after the correction: %+v, %+v", row, d.vendors.Lookup("email").Counts())
	}
	if audits := d.audited(); len(audits) != 2 || audits[0].Action != "integration.put" || audits[1].Action != "wedding.address" || strings.Contains(fmt.Sprint(audits), "rosa") {
		t.Errorf("audited %+v", audits)
	}
	into[messaging.Row](t, d.act("PUT", path, `{"address":"+4917100001","kind":"sms"}`))
	if row := into[messaging.Row](t, d.act("PUT", path, `{"address":"+4917100002"}`)); contactsOf(row) != "rosa@flowers.example +4917100002" || row.Phone != "+4917100002" {
		t.Errorf("with a number: %+v", row)
	}
	testkit.Eventually(t, "a message to the new number", func() (int, bool) {
		all := d.vendors.Lookup("sms").Received()
		return len(all), slices.ContainsFunc(all, func(r vendors.Receipt) bool { return strings.Contains(string(r.Body), "4917100002") })
	})
	if integrations, mappings := len(d.registry.Integrations()), len(d.registry.Mappings()); integrations != 4 || mappings != 4 {
		t.Errorf("%d integrations and %d mappings", integrations, mappings)
	}
}

func TestAddressesChangeOnlyForOneParticipant(t *testing.T) {
	t.Parallel()
	d := startPlannerDesk(t)
	d.connect(t, d.vendors.Lookup("email"), "private-mail", "office:alerts", nil)
	for id, m := range map[string]string{
		"s1": `"supplier:dashboard:s1","targets":[{"integration":"mail","recipients":["a@one.example","b@one.example"]}]`,
		"s2": `"supplier:dashboard:s2","targets":[{"integration":"mail"}]`,
		"s3": `"supplier:*:s3","targets":[{"integration":"mail","recipients":["a@three.example"]}]`,
	} {
		into[event.Mapping](t, d.do(t, "PUT", "/api/mappings/"+id, `{"pattern":`+m+`}`))
		d.join(t, "c1", id, `{}`)
	}
	d.join(t, "c1", "office", `{"owner":{"supplierId":"alerts"},"channels":["office:alerts"]}`)
	d.patch(t, "c1", `{"start":"`+inDays(3)+`"}`)
	configuration := func() string { return fmt.Sprint(d.registry.Integrations(), d.registry.Mappings()) }
	before, integrations := configuration(), fmt.Sprint(d.registry.Integrations())
	for _, c := range []struct{ row, body, says string }{
		{"s1", `{"address":"c@one.example"}`, "set kind or previous"},
		{"s1", `{"address":"c@one.example","previous":"z@one.example"}`, "no such contact method"},
		{"s2", `{"address":"a@two.example, b@two.example"}`, "exactly one address"},
		{"s2", `{"address":"0171 234","kind":"sms"}`, "exactly one address"},
		{"s2", `{"address":"+4917100001","kind":"whatsapp"}`, "portal.accounts"},
		{"s2", `{"address":"a@two.example","integration":"private-mail"}`, "portal.accounts"},
		{"s2", `{"address":"a@two.example","integration":"nothing"}`, "portal.accounts"},
		{"s3", `{"address":"b@three.example"}`, "not this participant's alone"},
		{"office", `{"address":"me@planner.example"}`, "no channel of their own"},
		{"office", `{"address":"+4917100001"}`, "no channel of their own"},
		{"nobody", `{"address":"me@planner.example"}`, "has no participant"},
	} {
		if p := d.act("PUT", "weddings/c1/recipients/"+c.row+"/address", c.body).problem(t); !strings.Contains(p.Detail, c.says) || configuration() != before {
			t.Fatalf("%s %s: %s", c.row, c.body, p.Detail)
		}
	}
	one := into[messaging.Row](t, d.act("PUT", "weddings/c1/recipients/s1/address", `{"address":"c@one.example","previous":"b@one.example"}`))
	two := into[messaging.Row](t, d.act("PUT", "weddings/c1/recipients/s2/address", `{"address":"a@two.example","previous":"amelie@couple.test"}`))
	if got := contactsOf(one) + " " + contactsOf(two); got != "a@one.example c@one.example a@two.example jonas@couple.test" || fmt.Sprint(d.registry.Integrations()) != integrations {
		t.Errorf("the contacts are %s, or a shared integration has changed", got)
	}
	for _, path := range []string{"integrations", "integrations/mail", "mappings"} {
		if a := d.act("GET", path, ""); a.code(t) != problem.ScopeMissing {
			t.Errorf("%s: %s", path, a.body)
		}
	}
}

func TestAnswersByPhoneAreOnlyForThePlanner(t *testing.T) {
	t.Parallel()
	d := startPlannerDesk(t)
	d.connect(t, d.vendors.Lookup("studiocloud"), "crm", "supplier:dashboard:s1", map[string]string{"supplierId": "s1"})
	d.join(t, "c1", "s1", `{"phone":"+49 171 555"}`)
	d.join(t, "c1", "s2", `{}`)
	old := d.patch(t, "c1", `{"couple":"Ida & Ben","start":"`+inDays(3)+`"}`).Version
	d.patch(t, "c1", `{"start":"`+inDays(4)+`"}`)
	d.patch(t, "past", `{"start":"`+inDays(-5)+`"}`)
	d.join(t, "past", "s1", `{}`)
	for _, c := range [][4]string{
		{"POST", "c1/recipients/s1/confirm", fmt.Sprintf(`{"version":%d}`, old), problem.PreconditionFailed},
		{"POST", "c1/recipients/s1/confirm", `{"comment":"` + strings.Repeat("é", 1001) + `"}`, problem.FieldInvalid},
		{"POST", "c1/recipients/crm/confirm", ``, problem.FieldInvalid},
		{"POST", "c1/recipients/s9/confirm", ``, problem.ParticipantUnknown},
		{"POST", "c9/recipients/s1/ask", ``, problem.WeddingUnknown},
		{"POST", "past/recipients/s1/confirm", ``, problem.WeddingOver},
		{"PUT", "past/recipients/s1/address", `{"address":"a@one.example"}`, problem.WeddingOver},
		{"PUT", "c1/participants/s3", `{"phone":"=1+1"}`, problem.FieldInvalid},
	} {
		if a := d.act(c[0], "weddings/"+c[1], c[2]); a.code(t) != c[3] {
			t.Errorf("%s: %s", c[1], a.body)
		}
	}
	d.audited()
	row := into[messaging.Row](t, d.act("POST", "weddings/c1/recipients/s1/confirm", `{"declined":true,"comment":"broken <b>arm</b>"}`))
	if row.State != tracking.Declined || row.Phone != "+49 171 555" || row.Answer.Comment != "broken arm" || row.Answer.Via != "phone" || !strings.Contains(row.Answer.By, "paula") {
		t.Errorf("%+v %+v", row, row.Answer)
	}
	if audits := d.audited(); len(audits) != 1 || audits[0].Action != "wedding.decline" || audits[0].Target != "c1" || len(audits[0].Owner) > 0 {
		t.Errorf("audited %+v", audits)
	}
	for _, c := range []struct{ name, id, want, hidden string }{
		{"supplierId", "s1", `"id":"crm"`, "s2 arm 555"}, {"supplierId", "s2", `"id":"s2"`, "s1 declined arm 555"}, {"coupleId", "c1", problem.OwnerBound, "declined arm 555"},
	} {
		key, _ := d.key(t, access.Key{Name: c.id, Scopes: []access.Scope{access.WeddingsRead}, Owner: map[string]string{c.name: c.id}})
		rows := d.do(t, "GET", "/api/weddings/c1/recipients", "", as(key)...)
		seen := said(t, rows, "") + said(t, d.do(t, "GET", "/api/weddings/c1/participants", "", as(key)...), "")
		if !strings.Contains(rows.body, c.want) || slices.ContainsFunc(strings.Fields(c.hidden), func(word string) bool { return strings.Contains(seen, word) }) {
			t.Errorf("%s sees %s", c.id, seen)
		}
	}
	if row := into[messaging.Row](t, d.act("POST", "weddings/c1/recipients/s1/confirm", "")); row.State != tracking.StateConfirmed {
		t.Errorf("after another call: %+v", row)
	}
	if last := into[list[participants.ChangedFact]](t, d.act("GET", "weddings/c1/history", "")).Items[0]; last.Fact != "start" || last.Previous == "" || last.Version != old+1 {
		t.Errorf("the last change is %+v", last)
	}
}

func TestPreflightAsksOnlyForTheHealthOfPendingSystems(t *testing.T) {
	t.Parallel()
	d := startPlannerDesk(t)
	d.connect(t, d.vendors.Lookup("studiocloud"), "crm", "supplier:dashboard:s1", map[string]string{"supplierId": "s1"})
	must(t, d.registry.Pause(t.Context(), "crm", event.Pause{Reason: "moving", By: "admin:x"}))
	d.join(t, "soon", "s1", `{}`)
	d.patch(t, "soon", `{"couple":"Ida & Ben","start":"`+inDays(3)+`"}`)
	d.awaitRow("soon", "crm", tracking.StatePending)
	var asked []string
	p, err := d.weddings.Checker().Check(t.Context(), 7, func(ctx context.Context, ids []string) []event.Health {
		asked = append(asked, ids...)
		must(t, d.registry.Resume(ctx, "crm")) // the pause has kept the delivery pending, but it would hide the state
		return []event.Health{{Integration: "crm", State: event.Open}}
	})
	must(t, err)
	if !slices.Equal(slices.Compact(asked), []string{"crm"}) {
		t.Errorf("asked for the health of %q", asked)
	}
	isDown := func(f readiness.Finding) bool { return f.Row == "crm" && strings.HasSuffix(f.Detail, "is down.") }
	if !slices.ContainsFunc(p.Weddings[0].Problems, isDown) {
		t.Errorf("the problems are %+v", p.Weddings[0].Problems)
	}
}

func TestPreflightNamesPendingSystemsAndIsPublished(t *testing.T) {
	t.Parallel()
	d := startPlannerDesk(t)
	d.connect(t, d.vendors.Lookup("studiocloud"), "crm", "supplier:dashboard:s1", map[string]string{"supplierId": "s1"})
	must(t, d.registry.Pause(t.Context(), "crm", event.Pause{Reason: "moving", By: "admin:x"}))
	for id, days := range map[string]int{"soon": 3, "later": 20, "past": -3} {
		d.join(t, id, "s1", `{}`)
		d.patch(t, id, `{"couple":"Ida & Ben","start":"`+inDays(days)+`"}`)
	}
	d.awaitRow("soon", "crm", tracking.StatePending)
	p := into[service.PublishedPreflight](t, d.act("POST", "preflight", ""))
	if len(p.Weddings) != 1 || p.Routed || !slices.ContainsFunc(p.Weddings[0].Problems, func(f readiness.Finding) bool {
		return f.Row == "crm" && f.Kind == readiness.FindingFailing && strings.Contains(f.Detail, "is paused")
	}) {
		t.Fatalf("%+v", p.Weddings[0])
	}
	entries, err := d.journal.HistoryLast(t.Context(), event.PreflightChannel, 1)
	must(t, err)
	var ev struct{ Payload json.RawMessage }
	must(t, json.Unmarshal(entries[0].Data, &ev))
	if couple, _ := event.Couple("soon"); !couple.InJSON(ev.Payload) {
		t.Errorf("an erasure would miss %s", ev.Payload)
	}
	if p := into[readiness.Preflight](t, d.act("GET", "preflight?days=30", "")); len(p.Dates) != 2 {
		t.Errorf("in 30 days: %+v", p.Dates)
	}
	for _, days := range []string{"-1", "91", "week"} {
		if a := d.act("GET", "preflight?days="+days, ""); a.code(t) != problem.FieldInvalid {
			t.Errorf("%s days: %s", days, a.body)
		}
	}
}
