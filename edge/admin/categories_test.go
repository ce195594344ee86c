package admin_test

import (
	"net/http"
	"net/url"
	"strings"
	"testing"

	"github.com/wedsync/wedsync/loadtest/testkit"
)

func TestCustomCategoryIsSavedAndSuggested(t *testing.T) {
	t.Parallel()
	n := start(t)
	b := n.signedIn(t, adminKey)
	_, secrets := n.sim.Integration("x")
	form := url.Values{
		"owner": {"42"}, "category": {"Cake maker"},
		"settings.url": {"https://cakes.example.com/hook"}, "secrets.signing": {secrets.Current("signing").Reveal()},
	}
	got := b.post("/admin/connect/vendor/webhook/create", form, htmx()...)
	if got.status != http.StatusUnprocessableEntity || !strings.Contains(got.body, "is not a valid category") {
		t.Errorf("an invalid name: %d %s", got.status, got.body)
	}
	form.Set("category", " cake-maker ")
	got = b.post("/admin/connect/vendor/webhook/create", form, htmx()...)
	if all := n.registry.Integrations(); len(all) != 1 || all[0].Category != "cake-maker" {
		t.Fatalf("stored %+v: %d %s", all, got.status, got.body)
	}
	for _, path := range []string{"/admin/connect?vendor=webhook", "/admin/mappings/new"} {
		testkit.Eventually(t, path+" to suggest the category", func() (string, bool) {
			page := b.get(path).body
			return page, strings.Contains(page, `<option value="cake-maker">`) && strings.Contains(page, `<option value="photography-crm">`)
		})
	}
}
