package admin_test

import (
	"net/http"
	"net/url"
	"slices"
	"strconv"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/wedsync/wedsync/edge/access"
	"github.com/wedsync/wedsync/edge/api"
	"github.com/wedsync/wedsync/loadtest/testkit"
	"github.com/wedsync/wedsync/loadtest/vendors"
)

// While a vendor is down, every page shows a banner that links to the pending deliveries. The banner disappears
// when the vendor recovers.
func TestIncidentBannerAppearsOnEveryPage(t *testing.T) {
	t.Parallel()
	n := start(t)
	n.connect(t, "a", nil)
	n.mapTo(t, "a")
	b := n.signedIn(t, adminKey)
	ctx := timeout(t)
	s := b.listen(ctx, "/admin/audit/live")
	if calm := s.next("incident", ""); strings.Contains(calm, "since") {
		t.Fatalf("the banner shows an incident before the outage: %s", calm)
	}
	n.sim.Faults().Add(vendors.Fault{Status: http.StatusServiceUnavailable})
	n.happen(t, "c:1", testkit.NextYear(`{"coupleId":"c1","coupleName":"Amélie & Jonas","ceremonyTime":"YYYY-07-04T15:00:00+02:00"}`))
	n.happen(t, "c:2", testkit.NextYear(`{"coupleId":"c2","coupleName":"Ada & Bo","ceremonyTime":"YYYY-06-06T15:00:00+02:00"}`))
	n.happen(t, "c:3", `{"coupleId":"c2","guestCount":90}`)
	s.next("incident", "down</strong> since")
	const waiting = "/admin/deliveries?integration=a&amp;outcome=waiting&amp;vendor=webhook"
	b.await("/admin/mappings", "<strong>The &lt;b&gt;a&lt;/b&gt; has been down", waiting, "Show affected weddings")
	b.await("/admin/deliveries?outcome=waiting&vendor=webhook&wedding=jonas", "Amélie &amp; Jonas")
	testkit.Eventually(t, "the affected weddings, soonest first", func() (string, bool) {
		body := b.get("/admin/deliveries?outcome=waiting").body
		_, weddings, _ := strings.Cut(body, "2 weddings affected")
		ada, jonas := strings.Index(weddings, "Ada &amp; Bo"), strings.Index(weddings, "Amélie &amp; Jonas")
		return body, ada > 0 && jonas > ada && strings.Contains(weddings, testkit.NextYear(" 6 June YYYY"))
	})
	b.get("/admin/deliveries?outcome=waiting&wedding=nobody").shows(t, "No pending deliveries.")
	n.sim.Faults().Clear()
	b.post("/admin/integration/a/reset-breaker", url.Values{}, htmx()...).shows(t, "Retrying pending deliveries")
	for strings.Contains(s.next("incident", ""), "since") { // read until the incident is resolved
	}
}

// A replay reports its outcome. A delivery that is rejected again does not count as delivered.
func TestReplayReportsItsOutcome(t *testing.T) {
	t.Parallel()
	n, letters := refusing(t, 2)
	b := n.signedIn(t, adminKey)
	var last url.Values
	replay := func() {
		last = url.Values{}
		for _, l := range n.dead(t, 2) {
			addHidden(last, b.post("/admin/dead-letters/"+strconv.FormatUint(l.Seq, 10)+"/replay", url.Values{}, htmx()...))
		}
	}
	n.sim.Faults().Add(vendors.Fault{Status: http.StatusUnprocessableEntity})
	replay()
	ended := func(want string) {
		t.Helper()
		testkit.Eventually(t, want, func() (string, bool) {
			body := b.post("/admin/dead-letters/end", last, htmx()...).body
			return body, strings.Contains(body, want)
		})
	}
	ended("0 delivered, 2 failed again: HTTP 422.")
	n.sim.Faults().Clear()
	replay()
	ended("All 2 were delivered.")
	if !slices.Contains(last["sent"], letters[0].Letter.Delivery.ID) { // they fail again in any order
		t.Errorf("another delivery was replayed: %v", last)
	}
}

// Submitting a form twice creates one object, and going back to the form redirects to that object.
func TestResubmittedFormCreatesOneObject(t *testing.T) {
	t.Parallel()
	n := start(t)
	b := n.signedIn(t, adminKey)
	form := url.Values{"formToken": {"token-1"}, "everybody": {"true"}, "category": {"project-management"}, "settings.signature": {"none"}, "settings.url": {"https://x.example"}}
	first := b.post("/admin/connect/vendor/webhook/create", form, htmx()...).header.Get("Hx-Redirect")
	second := b.post("/admin/connect/vendor/webhook/create", form, htmx()...).header.Get("Hx-Redirect")
	back := b.get("/admin/connect?vendor=webhook&form=token-1").header.Get("Location")
	if first == "" || second != first || back != first || len(n.registry.Integrations()) != 1 {
		t.Errorf("it leads to %q, %q and %q; there are %d", first, second, back, len(n.registry.Integrations()))
	}
	for range 2 {
		b.post(first+"/map", url.Values{"pattern": {"c:*"}}, htmx()...).shows(t, "Mapped: All events to")
	}
	mapping := mappingForm(map[string]string{"formToken": "token-2", "pattern": "d:{who}"})
	mapping["to"][0] = strings.TrimPrefix(first, "/admin/connect/")
	made := b.post("/admin/mappings/save", mapping, htmx()...).header.Get("Hx-Redirect")
	if again := b.post("/admin/mappings/save", mapping, htmx()...).header.Get("Hx-Redirect"); made == "" || again != made || len(n.registry.Mappings()) != 2 {
		t.Errorf("mappings: %q and %q, in all %d", made, again, len(n.registry.Mappings()))
	}
	if back := b.get("/admin/mappings/new?form=token-2").header.Get("Location"); back != made {
		t.Errorf("going back leads to %q", back)
	}
	if got := b.post("/admin/integration/"+mapping["to"][0]+"/delete", url.Values{}, htmx()...); got.header.Get("Hx-Redirect") != home || len(n.registry.Integrations()) != 0 {
		t.Errorf("deleted: %d %s", got.status, got.body)
	}
}

func TestCreateAndRevokeKey(t *testing.T) {
	t.Parallel()
	n := start(t)
	b := n.signedIn(t, adminKey)
	b.get("/admin/keys").shows(t, "No keys yet", "Create key")
	for field, form := range map[string]url.Values{"name": {"scope": {"status:read"}}, "scope": {"name": {"alice"}}, "owner": {"name": {"alice"}, "scope": {"status:read"}, "owner": {"supplierId="}}} {
		if got := b.post("/admin/keys/create", form, htmx()...); got.status != http.StatusUnprocessableEntity || !strings.Contains(got.body, `data-field="`+field+`"`) {
			t.Errorf("without %s: %d %s", field, got.status, got.body)
		}
	}
	b.post("/admin/keys/create", url.Values{"name": {"alice"}, "scope": {"integrations:read"}, "owner": {"42"}, "lasts": {"2160h"}}, htmx()...).shows(t, "wsk_", "will not be shown again")
	all := n.keys.Keys(access.Everybody("x"))
	if len(all) != 1 || all[0].Owner["supplierId"] != "42" || all[0].ExpiresAt.IsZero() {
		t.Fatalf("made: %+v", all)
	}
	b.get("/admin/keys").shows(t, "alice", "supplier 42")
	b.post("/admin/keys/"+all[0].ID+"/revoke", url.Values{}, htmx()...).shows(t, "revoked")
	if left := n.keys.Keys(access.Everybody("x")); len(left) != 0 {
		t.Errorf("left: %+v", left)
	}
}

// An admin can open a supplier's portal and sign the supplier out. A key without the scope can do neither.
func TestOpenSupplierPortalAndSignOut(t *testing.T) {
	t.Parallel()
	revoked := &atomic.Int32{}
	n := start(t, func(c *api.Config) { c.Portal.Calendars = calendars{ended: revoked} })
	b := n.signedIn(t, adminKey)
	b.get("/admin/supplier?owner=42").shows(t, "View as supplier", `value="supplierId=42"`, "Also revoke their calendar link")
	for _, owner := range []string{"", "Alice's CRM"} {
		if got := b.post("/admin/portal/open", url.Values{"owner": {owner}}, htmx()...); got.status != http.StatusUnprocessableEntity || !strings.Contains(got.body, `data-field="owner"`) {
			t.Errorf("of %q: %d %s", owner, got.status, got.body)
		}
	}
	b.post("/admin/portal/open", url.Values{"owner": {"supplierId=42"}}, htmx()...).shows(t, "Open the portal of supplier 42", n.url+"/portal/enter?link=")
	b.post("/admin/portal/end", url.Values{"owner": {"supplierId=42"}}, htmx()...).shows(t, "Signed out supplier 42: revoked 1 session or link")
	if revoked.Load() != 0 {
		t.Error("ending the sessions revoked the calendar")
	}
	b.post("/admin/portal/end", formOf("owner", "42", "calendar", "revoke"), htmx()...).shows(t, "had no open session", "calendar link no longer works")
	if revoked.Load() != 1 {
		t.Error("the calendar was not revoked")
	}
	viewer := n.signedIn(t, n.key(t, access.Key{Name: "viewer", Scopes: []access.Scope{access.IntegrationsRead}}))
	viewer.get("/admin/supplier?owner=42").hides(t, "View as supplier")
	if got := viewer.post("/admin/portal/open", url.Values{"owner": {"supplierId=42"}}, htmx()...); got.status != http.StatusForbidden {
		t.Errorf("without the scope: %d", got.status)
	}
}
