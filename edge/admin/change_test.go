package admin_test

import (
	"html"
	"net/http"
	"net/url"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/wedsync/wedsync/loadtest/testkit"
)

// hiddenInputs returns the hidden inputs of a response.
func hiddenInputs(a response) url.Values {
	form := url.Values{}
	for _, m := range regexp.MustCompile(`type="hidden" name="(\w+)" value="([^"]*)"`).FindAllStringSubmatch(a.body, -1) {
		form.Set(m[1], html.UnescapeString(m[2]))
	}
	return form
}

func TestAConcurrentEditIsShownAndNotOverwritten(t *testing.T) {
	t.Parallel()
	s := startSeason(t)
	const page, api = "/admin/wedding/w1", "/api/weddings/w1"
	day := s.day.Format(time.DateOnly)
	s.send(http.MethodPatch, api, `{"couple":"Ida & Bo","start":"`+day+`T15:00:00Z","place":"Barn","guestCount":80}`)
	preview := s.planner.post(page+"/preview", formOf("couple", "Ida & Bo", "start", day, "time", "15:00", "place", "Barn", "guestCount", "90"), htmx()...)
	preview.shows(t, "<del>80</del>")
	preview.hides(t, "Barn")

	s.send(http.MethodPatch, api, `{"place":"Mill","guestCount":85}`)
	again := s.planner.post(page+"/save", hiddenInputs(preview), htmx()...)
	again.shows(t, "Someone else has changed", "Venue Barn → Mill", "Guests 80 → 85", "<del>85</del>")
	again.hides(t, "<del>Mill</del>")
	if saved := s.planner.post(page+"/save", hiddenInputs(again), htmx()...); saved.header.Get("Hx-Redirect") != page {
		t.Fatalf("saving: %d %s", saved.status, saved.body)
	}
	s.planner.await(page, "Guests 85 → 90", "<dd>Mill</dd>")
}

func TestTheFormReadsTimesInTheWeddingsZone(t *testing.T) {
	t.Parallel()
	s := startSeason(t)
	s.send(http.MethodPatch, "/api/weddings/w1", testkit.NextYear(`{"couple":"Ida & Bo","start":"YYYY-06-15T15:00:00+02:00","timeZone":"Europe/Berlin"}`))
	berlin, err := time.LoadLocation("Europe/Berlin")
	must(t, err)
	_, springForward := time.Date(s.day.Year()+1, time.January, 1, 0, 0, 0, 0, berlin).ZoneBounds()
	skipped := "time=02:30&start=" + springForward.Format(time.DateOnly)
	for query, want := range map[string]string{
		"start=YYYY-12-14":          "YYYY-12-14T15:00:00+01:00",
		"end=01:30":                 "YYYY-06-16T01:30:00+02:00",
		"timeZone=America/New_York": "YYYY-06-15T15:00:00-04:00",
		skipped:                     "the clocks skip this time",
		"timeZone=Berlin":           "choose the wedding’s time zone",
		"guestCount=many":           "enter a whole number",
		"couple=":                   "enter the couple",
		"time=15:00":                "nothing to save",
	} {
		query, want = testkit.NextYear(query), testkit.NextYear(want)
		form, _ := url.ParseQuery(query)
		if got := s.planner.post("/admin/wedding/w1/preview", form, htmx()...); !strings.Contains(got.body, want) {
			t.Errorf("%s: got %s, want %q", query, got.body, want)
		}
	}
}

func TestOnlyMappedAddressesStayOnThePage(t *testing.T) {
	t.Parallel()
	s := startSeason(t)
	s.put("/api/mappings/office", `{"pattern":"couple:updates:*","types":["timeline.updated"],"targets":[{"integration":"post","recipients":["office@example.com"]}]}`)
	s.send(http.MethodPatch, "/api/weddings/w1", testkit.NextYear(`{"couple":"Ida & Bo","start":"YYYY-06-15T15:00:00Z"}`))
	s.planner.await("/admin/wedding/w1", "office@example.com", "Up to date")
	s.send(http.MethodPatch, "/api/weddings/w1", testkit.NextYear(`{"start":"YYYY-06-22T15:00:00Z"}`))
	s.planner.await("/admin/wedding/w1", "office@example.com", "22 June", "Up to date") // once told, she is kept up to date
	s.send(http.MethodDelete, "/api/mappings/office", "")
	s.send(http.MethodPatch, "/api/weddings/w1", testkit.NextYear(`{"start":"YYYY-06-29T15:00:00Z"}`))
	s.planner.await("/admin/wedding/w1", "29 June")
	s.planner.get("/admin/wedding/w1").hides(t, "office@example.com")
}

func TestAPostponementRemovesNoItems(t *testing.T) {
	t.Parallel()
	s := startSeason(t)
	s.send(http.MethodPatch, "/api/weddings/w1",
		testkit.NextYear(`{"couple":"Ida & Bo","start":"YYYY-06-15T15:00:00Z","items":{"toasts":{"title":"Toasts","after":"ceremony","offset":90,"info":true}}}`))
	review := s.planner.post("/admin/wedding/w1/preview", formOf("changes", `{"status":"postponed"}`), htmx()...)
	review.shows(t, "postponed")
	review.hides(t, "Toasts")
	s.planner.post("/admin/wedding/w1/preview", formOf("changes", `{"items":{"toasts":null}}`), htmx()...).shows(t, "Toasts", "removed")
}
