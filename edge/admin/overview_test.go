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
	b.await(home, "3 integrations")

	idleChip := event.Idle.Words()[1:] + " <span>" // the page capitalizes the first letter
	b.get(home).shows(t, "All <span>3</span>", "Not working <span>1</span>", "Incomplete <span>1</span>", idleChip+"2</span>", "Signing secret")
	b.get(home+"?q=ba").shows(t, "All <span>2</span>", "Not working <span>1</span>", "Incomplete <span>1</span>", idleChip+"1</span>", "2 integrations")
	idle := b.get(home + "?state=idle&q=ba")
	idle.shows(t, "row-barn", "1 integration<")
	idle.hides(t, "row-bare", "row-mill")
	b.get(home+"?state=incomplete").shows(t, "row-bare", "1 integration<")
	const kept = "leave empty to keep the current value"
	page := b.get("/admin/integration/bare")
	page.shows(t, "Incomplete", "Signing secret", "Nothing is sent until you complete the settings.")
	page.hides(t, kept)
	b.get("/admin/integration/mill?tab=settings").shows(t, kept)
}
