package admin_test

import (
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/wedsync/wedsync/actors/wedding/answers"
	"github.com/wedsync/wedsync/cluster/clock"
	"github.com/wedsync/wedsync/loadtest/testkit"
)

func TestAPostponementKeepsItsNewDate(t *testing.T) {
	t.Parallel()
	s := startSeason(t)
	s.send(http.MethodPatch, "/api/weddings/w1", testkit.NextYear(`{"couple":"Ida & Bo","start":"YYYY-06-15T15:00:00+02:00","timeZone":"Europe/Berlin"}`))
	moved := s.planner.post("/admin/wedding/w1/preview", formOf("status", "postponed", "start", testkit.NextYear("YYYY-09-21")), htmx()...)
	moved.shows(t, testkit.NextYear("YYYY-09-21T15:00:00+02:00"))
	moved.hides(t, "To be announced")

	undated := s.planner.post("/admin/wedding/w1/preview", formOf("status", "postponed", "start", ""), htmx()...)
	s.planner.post("/admin/wedding/w1/save", hiddenInputs(undated), htmx()...)
	for _, page := range []string{stored, stored + "?range=all", stored + "?range=undated"} {
		s.planner.await(page, "No date yet", "Ida &amp; Bo", "Postponed")
	}
}

func TestADraftThatChangesDuringItsReviewIsShownAgain(t *testing.T) {
	t.Parallel()
	s := startSeason(t)
	const page, api = "/admin/wedding/w1", "/api/weddings/w1"
	s.send(http.MethodPatch, api, `{"couple":"Ida & Bo","start":"`+s.day.Format(time.DateOnly)+`T15:00:00Z"}`)
	s.send(http.MethodPost, api+"/draft/items", `{"text":"17:00 Drinks <b>"}`)
	s.planner.await(page, "has not been sent")
	preview := s.planner.post(page+"/preview", formOf("draft", "0"), htmx()...)
	preview.shows(t, "Drinks &lt;b&gt;")

	s.send(http.MethodPost, api+"/draft/items", `{"text":"19:00 Dinner"}`)
	again := s.planner.post(page+"/save", hiddenInputs(preview), htmx()...)
	again.shows(t, "The draft has changed", "Dinner")
	s.planner.get(page).hides(t, "Drinks")
	s.planner.post(page+"/save", hiddenInputs(again), htmx()...)
	s.planner.await(page, "Drinks &lt;b&gt;", "Dinner")
	testkit.EventuallyEqual(t, "the draft's banner, which follows the index, to be shown", false, func() bool {
		return strings.Contains(s.planner.get(page).body, "has not been sent")
	})
}

func TestASupplierIsRenamedAndGetsTheItemsOfHerRole(t *testing.T) {
	t.Parallel()
	s := startSeason(t)
	s.book()
	s.send(http.MethodPut, "/api/weddings/w-anna/schedule/harp", `{"title":"Harp music","time":"09:15","roles":["Harpist"]}`)
	s.planner.get(annas).shows(t, "Nobody is hired as Harpist")
	s.planner.get(rosa+"/confirm").hides(t, "Harp music")

	s.planner.post(rosa+"/rename", formOf("name", "Rosa Harfe", "role", "harpist"), htmx()...).shows(t, "Saved")
	page := s.planner.get(annas)
	page.shows(t, "Rosa Harfe", "<strong>09:15</strong>")
	page.hides(t, "Nobody is hired")
	s.planner.get(rosa+"/confirm").shows(t, "Their schedule", "Harp music")
}

func TestAQuestionIsAnsweredInTheWayThatItCame(t *testing.T) {
	t.Parallel()
	s := startSeason(t)
	s.book()
	s.put("/api/mappings/rosa", `{"pattern":"supplier:dashboard:s-17","targets":[{"integration":"post","recipients":["rosa@example.com"]}]}`)
	for via, want := range map[string]string{"link": `href="mailto:rosa@example.com?`, "sms": `href="sms:+`, "whatsapp": `href="https://wa.me/`} {
		s.rosaWrites(answers.Remark{Kind: answers.RemarkQuestion, Via: via, Text: "Gate 1&2, by " + via + "?"})
		s.planner.await(annas, "Question", want)
	}
}

func TestTheReviewNamesTheItemsThatNobodyIsToldAbout(t *testing.T) {
	t.Parallel()
	s := startSeasonWith(t, setup{clock: clock.NewManual(time.Date(2024, time.January, 8, 12, 0, 0, 0, time.UTC))})
	const page, api = "/admin/wedding/w1", "/api/weddings/w1"
	s.send(http.MethodPatch, api, `{"couple":"Ida & Bo","start":"2024-06-15T15:00:00+02:00","timeZone":"Europe/Berlin"}`)
	s.send(http.MethodPut, api+"/participants/kit", `{"name":"Kit","role":"Harpist"}`)
	s.send(http.MethodPost, api+"/draft/items", `{"text":"09:00 Tuning - Kit\n15:00 Ceremony (40 min)\n17:00 Croquet\n21:00 Toasts\n01:00 Loading - Kit"}`)
	const callTimes = "<strong>09:00\nSun 16 Jun"
	preview := s.planner.post(page+"/preview", formOf("draft", "0"), htmx()...)
	preview.shows(t, "No supplier is told about “Croquet”, “Toasts”.", "<strong>15:00–15:40</strong>", callTimes)
	s.planner.post(page+"/save", hiddenInputs(preview), htmx()...)
	s.planner.await(page, callTimes)

	s.planner.post(page+"/preview", formOf("changes", `{"guestCount":70}`), htmx()...).hides(t, "No supplier is told")
	s.send(http.MethodPost, api+"/draft/items", `{"text":"09:30 Tuning\n15:00 Ceremony\n17:30 Croquet\n21:00 Toasts\n01:00 Loading"}`)
	s.planner.post(page+"/preview", formOf("draft", "0"), htmx()...).shows(t, "No supplier is told about “Croquet”.")
}
