package portal_test

import (
	"encoding/json"
	"net/http"
	"net/url"
	"slices"
	"strings"
	"testing"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/edge/eventtypes"
)

func (n *node) declare(t *testing.T, names ...string) {
	t.Helper()
	for _, name := range names {
		must(t, n.types.Put(t.Context(), eventtypes.Type{Name: name, Title: "Title of " + name}))
	}
}

// wantRouted checks which of some event types reach supplier 42. Those that begin with "!" must not.
func (n *node) wantRouted(t *testing.T, types ...string) {
	t.Helper()
	for _, text := range types {
		name, never := strings.CutPrefix(text, "!")
		if got := n.registry.Resolve(&event.Event{Channel: "supplier:dashboard:42", Type: name}); (len(got) == 0) != never || len(got) > 1 {
			t.Errorf("%s has %d matches", text, len(got))
		}
	}
}

func TestSupplierGetsTheTypesThatAreDeclaredLater(t *testing.T) {
	t.Parallel()
	n := start(t)
	mail := n.planner(t)
	n.declare(t, "invoice.paid", "tasting.booked")
	alice, form := n.visitor(t, "42", viaPlanner), wished("alice@example.com")
	form.Add("type", "tasting.booked")
	alice.post("/portal/notify", form)
	alice.post("/portal/notify/confirm", url.Values{"code": {sixDigits.FindString(string(mail.Received()[0].Body))}})
	n.declare(t, "menu.chosen", "invoice.paid")
	n.wantRouted(t, "menu.chosen", "tasting.booked", "timeline.updated", "!invoice.paid", "!setup.changed", "!never.declared")

	page := "/portal/notify/" + n.registry.Mappings()[0].Targets[0].Integration
	alice.get(page).shows(t, `value="menu.chosen" checked`)
	alice.get(page).hides(t, `value="invoice.paid" checked`, `value="setup.changed" checked`)
	n.declare(t, "cake.ordered") // while her page is open
	alice.post(page, url.Values{"type": {"invoice.paid"}, "shown": {"invoice.paid", "menu.chosen", "tasting.booked"}})
	n.wantRouted(t, "cake.ordered", "invoice.paid", "!menu.chosen", "!tasting.booked")
}

func TestChoicesOfEarlierReleasesKeepTheirMeaning(t *testing.T) {
	t.Parallel()
	n := start(t)
	mail := n.planner(t)
	alice := n.visitor(t, "42", viaPlanner)
	alice.post("/portal/notify", wished("alice@example.com"))
	alice.post("/portal/notify/confirm", url.Values{"code": {sixDigits.FindString(string(mail.Received()[0].Body))}})
	old := n.registry.Mappings()[0]
	old.Offered = nil
	admins := event.Mapping{ID: "admins", Pattern: "supplier:other:42", Types: old.Types, Targets: old.Targets}
	for _, m := range []event.Mapping{old, admins} {
		_, err := n.registry.PutMapping(t.Context(), m)
		must(t, err)
	}
	n.declare(t, "invoice.paid")
	must(t, n.engine.Contacts().NoteOffered(t.Context(), n.types.Offered()))
	n.declare(t, "menu.chosen", "setup.changed")
	n.wantRouted(t, "menu.chosen", "timeline.updated", "!invoice.paid", "!setup.changed")
	if m, _ := n.registry.Mapping("admins"); m.Offered != nil || !slices.Equal(m.Types, old.Types) {
		t.Errorf("the admin's mapping has become %+v", m)
	}
}

func TestInternalTypeIsHiddenInThePortal(t *testing.T) {
	t.Parallel()
	n := start(t)
	n.planner(t)
	n.connect(t, "crm", "42")
	must(t, n.types.Put(t.Context(), eventtypes.Type{Name: "risk.flagged", Title: "Flagged", Example: json.RawMessage(`{"score":91}`), Internal: true}))
	alice := n.visitor(t, "42", viaPlanner)
	alice.get("/portal/notify").hides(t, "Flagged", "risk.flagged")
	alice.get("/portal/systems/crm").hides(t, "Flagged", "risk.flagged")
	if a := alice.post("/portal/systems/crm/test", url.Values{"type": {"risk.flagged"}}); len(n.sim.Received()) > 0 || a.status >= http.StatusInternalServerError {
		t.Errorf("her test got %d, and sent %+v", a.status, n.sim.Received())
	}
}
