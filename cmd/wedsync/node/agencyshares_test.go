package node_test

import (
	"fmt"
	"net/http"
	"strings"
	"testing"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/wedding"
	"github.com/wedsync/wedsync/actors/wedding/tracking"
	"github.com/wedsync/wedsync/cmd/wedsync/internal/testnode"
	"github.com/wedsync/wedsync/cmd/wedsync/node"
)

func (a agency) limitMail(limits event.Limits) {
	a.t.Helper()
	entry, _ := a.Registry.Lookup("email")
	in := entry.Copy()
	in.Limits = limits
	_, err := a.Registry.Put(a.t.Context(), in)
	a.must(err)
}

func (a agency) awaitDeadLetters(count int, text string) {
	a.t.Helper()
	testnode.ExpectEqual(a.Node, "the dead letters with "+text, count, func() int { return strings.Count(a.get("dead-letters").text, text) })
}

func TestAnAgencyUsesOnlyItsShareOfACeiling(t *testing.T) {
	t.Parallel()
	product, rose, lily := openAgencies(t)
	product.limitMail(event.Limits{PerDay: 8})
	for id, a := range map[string]agency{"r1": rose, "l1": lily} {
		a.call("PUT /api/weddings/"+id+"/participants/1", `{"name":"Ida","email":"ida@%s.test"}`, id)
		product.awaitRowOf(id, tracking.Delivered)
	}
	for range 8 {
		rose.try("POST /api/preflight", "")
	}
	product.awaitDeadLetters(5, "the agency has used up its 4 messages")
	rose.call("PATCH /api/weddings/r1", `{"start":%q}`, rose.day(3))
	product.awaitRowOf("r1", tracking.Failed)
	_, visit := product.colleague("pia", "planner", "rose")
	_, page := visit("/admin/wedding/r1")
	_, list := visit("/admin/weddings")
	_, preflight := rose.try("GET /api/preflight", "")
	for _, text := range []string{page, list, preflight} {
		if !strings.Contains(text, "messages were used up") || strings.Contains(text, "Check the address") {
			t.Errorf("rose reads %s", text)
		}
	}
	lily.call("PATCH /api/weddings/l1", `{"place":"Orangery"}`)
	product.awaitMail("ida@l1.test", "Orangery")

	product.limitMail(event.Limits{PerDay: 1, PerSecond: 0.001})
	product.colleague("uma", "planner", "lily")
	for _, address := range []string{"pia@lindenhof.test", "uma@lindenhof.test"} {
		product.visitor()("/admin/sign-in/email", "email", address)
		product.nthCode(address, 1)
	}
}

func TestASpentBudgetStopsPreflightsButNotAPlannersAlerts(t *testing.T) {
	t.Parallel()
	product, rose, _ := openAgencies(t)
	product.call("PATCH /api/agencies/rose", `{"messagesPerDay":2}`)
	rose.call("PUT /api/weddings/r1/participants/1", `{"name":"Ida","mobile":%q}`, rosaPhone)
	product.awaitRowOf("r1", tracking.Delivered)
	for range 3 {
		rose.try("POST /api/preflight", "")
	}
	product.awaitDeadLetters(2, "agencyId=rose has reached the limit owners.messagesPerDay")
	product.text(rosaPhone, "My van has broken down")
	product.awaitMail("pia@rose.test", "My van has broken down")
}

const weddingShare = "owners.weddingPercent"

// withSmallShares gives each agency room for about 20 small weddings.
func withSmallShares(c *node.Config) { c.Log.WeddingBytes, c.Owners.WeddingPercent = 16<<20, 1 }

func TestAnAgencyUsesOnlyItsShareOfTheWeddings(t *testing.T) {
	t.Parallel()
	product, rose, lily := openAgencies(t, withSmallShares)
	for i := range 16 {
		rose.call(fmt.Sprint("PATCH /api/weddings/", i), `{"couple":"Ola & Per"}`)
	}
	rose.wantError(weddingShare, "PATCH /api/weddings/extra", `{"couple":"Ola & Per"}`)
	rose.wantError(weddingShare, "PATCH /api/weddings/r1", `{"items":{"cake":{"title":"Cake","time":"17:00"}}}`)
	product.wantError(weddingShare, "PUT /api/weddings/w1/agency", `{"agency":"rose"}`)
	if events := product.published("agency.rose.extra"); len(events) > 0 {
		t.Errorf("the refused requests have published %s", events)
	}
	for id, a := range map[string]agency{"r1": rose, "l1": lily, "l2": lily, "w2": product} {
		if got := a.call("PATCH /api/weddings/"+id, `{"couple":"Eli & Max","status":"cancelled"}`); got.status != http.StatusOK {
			t.Errorf("cancelling %s: %d %s", id, got.status, got.text)
		}
	}
	rose.call("DELETE /api/weddings/0", "")
	rose.call("PATCH /api/weddings/extra", `{"couple":"Ola & Per"}`)
}

func TestAnAgencysEventsCannotExceedItsShareOfTheWeddings(t *testing.T) {
	t.Parallel()
	product, rose, lily := openAgencies(t, withSmallShares)
	for i := range 25 { // each starts a private record
		product.reportAs("agency.rose.4", `"coupleId":"x%d","ceremonyTime":%q`, i, rose.day(9))
	}
	private, err := product.System.Weddings().Find(t.Context(), wedding.Query{AllPrivate: true, Match: func(e *wedding.Entry) bool { return e.Private != "" }})
	if len(private) != 20 || err != nil {
		t.Errorf("there are %d private records (%v), want 20", len(private), err)
	}
	rose.wantError(weddingShare, "PATCH /api/weddings/r1", `{"place":"Barn"}`)
	product.emit("couple:updates:l1", "timeline.updated", 0, `"coupleId":"l1","venue":"Barn","ceremonyTime":%q`, lily.day(50))
	lily.awaitWedding("l1", func(w reply) bool { return w.Place == "Barn" })
}
