package admin_test

import (
	"encoding/json"
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/wedsync/wedsync/cluster/journal/layout"
	"github.com/wedsync/wedsync/edge/access"
)

func TestPlannerReviewsWeddingsAfterARestore(t *testing.T) {
	t.Parallel()
	s := startSeason(t)
	// The gap ends in the future, so every event of this test counts as restored.
	gaps, err := json.Marshal([]layout.Gap{{From: time.Now(), To: time.Now().Add(time.Hour)}})
	must(t, err)
	config, err := s.journal.KV(t.Context(), "config")
	must(t, err)
	_, err = config.Put(t.Context(), "restores", gaps)
	must(t, err)
	s.book()
	s.state("w-far", "api", `"coupleName":"Lou & <Sam>",`+s.ceremony(120, "12:00"))
	s.planner.await(stored, "2 upcoming weddings need a review", "Needs review", "Recent changes and answers may be missing", "Mark all as reviewed")
	page := s.planner.get(annas)
	page.shows(t, "This page may be out of date", "Needs review", "Mark as reviewed")
	page.text().hides(t, "could not be read", "unreviewed", "w-anna")

	reader := s.signedIn(t, s.key(t, access.Key{Name: "reader", Scopes: []access.Scope{access.WeddingsRead}}))
	reader.get(stored).hides(t, "Mark all as reviewed")
	for _, path := range []string{annas + "/review", stored + "/review"} {
		if got := reader.post(path, nil, htmx()...); got.status != http.StatusForbidden {
			t.Errorf("%s without the scope: %d", path, got.status)
		}
	}

	s.planner.post(annas+"/review", nil, htmx()...).shows(t, "Marked as reviewed")
	s.planner.get(annas).hides(t, "out of date", "Needs review")
	s.planner.get(stored).shows(t, "1 upcoming wedding needs a review", "Lou &amp;")
	s.planner.get(stored+"/review", htmx()...).shows(t, "Mark 1 wedding as reviewed?")
	s.planner.post(stored+"/review", nil, htmx()...).shows(t, "1 wedding marked as reviewed")
	s.planner.get(stored).hides(t, "a review")
	if got := s.audited(); !strings.Contains(got, "wedding.review ok, weddings.review ok") {
		t.Errorf("the audit log has %s", got)
	}
}
