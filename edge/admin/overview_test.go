package admin_test

import (
	"testing"

	"github.com/wedsync/wedsync/actors/event"
)

// The count on each filter matches the rows that the filter shows.
func TestOverviewCountsMatchSearch(t *testing.T) {
	t.Parallel()
	n := start(t)
	b := n.signedIn(t, adminKey)
	b.get(home).shows(t, "No integrations yet", `href="/admin/connect">Connect a vendor`)
	n.connect(t, "mill", nil)
	n.connect(t, "barn", nil)
	bare, _ := n.sim.Integration("bare") // and no secrets
	bare.V = event.Version
	_, err := n.registry.Put(t.Context(), bare)
	must(t, err)
	_, err = n.registry.PutMapping(t.Context(), event.Mapping{ID: "m", Pattern: "a:*", Targets: []event.Target{{Integration: "mill"}, {Integration: "barn"}}})
	must(t, err)
	b.await(home, "3 integrations", "Working <span>2</span>")

	b.get(home).shows(t, "All <span>3</span>", "Needs attention <span>1</span>", "Paused or disabled <span>0</span>", "Signing secret")
	b.get(home+"?q=ba").shows(t, "All <span>2</span>", "Needs attention <span>1</span>", "Working <span>1</span>", "2 integrations")
	idle := b.get(home + "?state=working&q=ba")
	idle.shows(t, "row-barn", "1 integration<")
	idle.hides(t, "row-bare", "row-mill")
	b.get(home+"?state=incomplete").shows(t, "row-bare", "Incomplete <span>1</span>", "1 integration<")
	b.get(home+"?q=BÄRN").shows(t, "row-barn", "1 integration<")
	const kept = "leave empty to keep the current value"
	page := b.get("/admin/integration/bare")
	page.shows(t, "Incomplete", "Signing secret", "Nothing is sent until you complete the settings.")
	page.hides(t, kept)
	b.get("/admin/integration/mill?tab=settings").shows(t, kept)
}
