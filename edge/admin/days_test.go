package admin_test

import (
	"fmt"
	"net/http"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/wedsync/wedsync/cluster/clock"
)

func TestRangesCountFromTodayAtTheWedding(t *testing.T) {
	t.Parallel()
	for _, moment := range []string{
		// Each line has both sides of the wedding's midnight, and then both sides of UTC's.
		"2027-06-11T23:30:00+12:00", "2027-06-12T00:30:00+12:00", "2027-06-12T11:30:00+12:00", "2027-06-12T12:30:00+12:00",
		"2027-06-11T23:30:00-10:00", "2027-06-12T00:30:00-10:00", "2027-06-12T13:30:00-10:00", "2027-06-12T14:30:00-10:00",
	} {
		t.Run(moment, func(t *testing.T) {
			t.Parallel()
			now, err := time.Parse(time.RFC3339, moment)
			must(t, err)
			_, offset := now.Zone()
			s := startSeasonWith(t, setup{clock: clock.NewManual(now.UTC())})
			add := func(couple, start, status string) {
				s.send(http.MethodPatch, "/api/weddings/"+couple,
					fmt.Sprintf(`{"couple":%q,"start":%q,"status":%q,"timeZone":"Etc/GMT%+d"}`, couple, start, status, -offset/3600))
			}
			yesterday, tomorrow := now.AddDate(0, 0, -1), now.AddDate(0, 0, 1)
			add("Tonight", now.Format(time.DateOnly)+"T23:45:00"+now.Format("Z07:00"), "planned")
			add("Untimed", now.Format(time.DateOnly), "planned")
			add("Gone", yesterday.Format(time.DateOnly), "planned")
			add("Dropped", tomorrow.Format(time.DateOnly), "cancelled")

			const heading = "2 January 2006"
			for _, span := range []string{"all", "month"} {
				s.planner.await(stored+"?range="+span, "Tonight", "Untimed", "Today, "+now.Format(heading))
				s.planner.get(stored+"?range="+span).hides(t, "Gone")
			}
			s.planner.await(stored+"?q=Dropped", "Tomorrow, "+tomorrow.Format(heading))
			s.planner.await(stored+"?range=past", "Gone", yesterday.Format(heading))
			s.planner.get(stored+"?range=past").hides(t, "Tonight", "Untimed", "Today, ")
		})
	}
}

func TestAPostponedWeddingKeepsItsDays(t *testing.T) {
	t.Parallel()
	s := startSeason(t)
	s.staff(`"up":{"title":"Set-up","after":"ceremony","offset":-300},"taxis":{"title":"Taxis","after":"ceremony","offset":600},
		"tent":{"title":"Tent up","time":"11:00","day":-1},"lights":{"title":"Lights","after":"tent","offset":60},
		"shift":{"title":"Night shift","after":"up","offset":-720},"brunch":{"title":"Brunch","after":"ceremony","offset":1200},"down":{"title":"Tent down","time":"10:00","day":1}`)
	s.send(http.MethodPatch, "/api/weddings/w1", `{"status":"postponed"}`)
	_, sheet, _ := strings.Cut(s.planner.get(idas).body, `<table class="sheet"`)
	sheet, _, _ = strings.Cut(sheet, "</section>")
	got := strings.Join(regexp.MustCompile(`1 day \w+|Wedding day|Tent \w+|Set-up|Ceremony|Taxis|Lights|Night shift|Brunch`).FindAllString(sheet, -1), ", ")
	if want := "1 day before, Tent up, Lights, Night shift, Wedding day, Set-up, Ceremony, Taxis, 1 day after, Tent down, Brunch"; got != want {
		t.Errorf("the sheet has %s\nwant %s", got, want)
	}

	past := formOf("start", time.Now().AddDate(0, 0, -20).Format(time.DateOnly), "status", "planned", "timeZone", "Europe/Berlin")
	s.planner.post(idas+"/preview", past, htmx()...).shows(t, "in the past")
	s.planner.post(idas+"/preview", formOf("start", s.day.Format(time.DateOnly), "status", "planned", "timeZone", "Europe/Berlin"), htmx()...).hides(t, "in the past")
}

func TestHistoryLeavesOutTheItemsThatKeepTheirTimes(t *testing.T) {
	t.Parallel()
	s := startSeason(t)
	s.staff(`"up":{"title":"Set-up","after":"ceremony","offset":-300},"cake":{"title":"Cake","after":"ceremony","offset":60}`)
	day := s.day.AddDate(0, 0, 40)
	s.send(http.MethodPatch, "/api/weddings/w1", `{"start":"`+day.Format(time.DateOnly)+`T15:30:00Z","items":{
		"up":{"title":"Set-up","after":"ceremony","offset":-330},"cake":{"title":"Cake","after":"ceremony","offset":30,"note":"Vegan"},
		"tent":{"title":"Tent up","time":"11:00","day":-1}}}`)
	page := s.planner.get(idas)
	page.shows(t, "New details for Cake, 16:00", "Tent up, "+day.AddDate(0, 0, -1).Format("Mon 2 Jan")+" 11:00", "Undo")
	page.hides(t, "New details for Set-up")
}

func TestTheDelayStartsWithTheItemOfTheLastAdjustment(t *testing.T) {
	t.Parallel()
	s := startSeason(t)
	tomorrow := time.Now().UTC().Add(24 * time.Hour)
	s.send(http.MethodPatch, "/api/weddings/w1", fmt.Sprintf(`{"couple":"Ida & Bo","start":%q,"timeZone":"Etc/GMT%+d","items":{
		"drinks":{"title":"Drinks","after":"ceremony","offset":60},"dinner":{"title":"Dinner","after":"ceremony","offset":180}}}`,
		tomorrow.Truncate(time.Minute).Format(time.RFC3339), tomorrow.Hour()-12))
	for _, step := range [][2]string{{"drinks", "20"}, {"dinner", "45"}, {"dinner", "20"}} {
		s.planner.post(idas+"/late", formOf("from", step[0], "minutes", step[1]), htmx()...).shows(t, "Running")
		s.planner.get(idas).shows(t, `value="`+step[0]+`" selected`)
	}
}

func TestOnlyWholeNamesMakeADuplicate(t *testing.T) {
	t.Parallel()
	s := startSeason(t)
	add := func(id, couple string) int {
		return s.planner.post("/admin/weddings/new/"+id, formOf("couple", couple, "start", s.day.Format(time.DateOnly)), htmx()...).status
	}
	add("w1", "Anna & Bob Meyer")
	s.planner.await(stored+"?q=Meyer", "Bob Meyer")
	if got := add("w2", "bob and anna"); got != http.StatusUnprocessableEntity {
		t.Errorf("adding the same couple: %d", got)
	}
	if got := add("w3", "Ann & Bo"); got >= http.StatusBadRequest {
		t.Errorf("adding another couple: %d", got)
	}
}
