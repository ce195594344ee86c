package admin_test

import (
	"fmt"
	"net/http"
	"regexp"
	"strings"
	"testing"
	"time"
)

func TestRunningLateIsOnePress(t *testing.T) {
	t.Parallel()
	s := startSeason(t)
	s.book()
	s.planner.get(annas).hides(t, "Running late?")
	now := time.Now().UTC()
	atNoon := fmt.Sprintf("Etc/GMT%+d", now.Hour()-12) // a delay must not cross midnight
	start := now.Add(3 * time.Hour).Truncate(time.Minute)
	s.send(http.MethodPatch, "/api/weddings/w-anna", fmt.Sprintf(`{"start":%q,"timeZone":%q}`, start.Format(time.RFC3339), atNoon))
	s.send(http.MethodPatch, "/api/weddings/w-anna/schedule", fmt.Sprintf(
		`{"items":{"portraits":{"title":"Portraits","after":"ceremony","offset":60,"duration":30},"sunset":{"title":"Sunset","start":%q}}}`,
		start.Add(100*time.Minute).Format(time.RFC3339)))
	s.planner.get(annas).shows(t, "Running late?", "Portraits", "Everybody")

	s.planner.post(annas+"/late", formOf("minutes", "20"), htmx()...).shows(t, "Running 20 minutes late", "after Sunset at")
	s.planner.get(annas).shows(t, "20 min late", "On time", "Running 20 minutes late")
	if got := s.planner.post(annas+"/late", formOf("minutes", "soon"), htmx()...); got.status != http.StatusUnprocessableEntity {
		t.Errorf("a delay that is no number: %d %s", got.status, got.body)
	}
	s.planner.post(annas+"/late", formOf("minutes", "0"), htmx()...).shows(t, "Back on time")
	s.planner.get(annas).hides(t, "min late", "after Sunset at")
}

func TestTheCeremonyIsLateOnlyIfItIsChosen(t *testing.T) {
	t.Parallel()
	s := startSeason(t)
	s.send(http.MethodPatch, "/api/weddings/w1", `{"couple":"Ida & Bo","start":"`+s.day.Format(time.DateOnly)+`T14:00:00Z","items":{
		"hair":{"title":"Hair","after":"ceremony","offset":-255},"papers":{"title":"Registrar arrives","after":"ceremony","offset":-30},
		"dinner":{"title":"Dinner","after":"ceremony","offset":240},"dance":{"title":"Dance","after":"ceremony","offset":360}}}`)
	for _, step := range []struct{ from, minutes, want string }{
		{"hair", "20", "10:05 13:30 14:00 18:00 20:00"},
		{"ceremony", "10", "10:05 13:30 14:10 18:10 20:10"},
		{"hair", "30", "10:15 13:30 14:10 18:10 20:10"},
		{"dinner", "45", "10:15 13:30 14:10 18:45 20:45"},
		{"hair", "0", "09:45 13:30 14:00 18:00 20:00"},
	} {
		s.planner.post("/admin/wedding/w1/late", formOf("minutes", step.minutes, "from", step.from), htmx()...)
		_, sheet, _ := strings.Cut(s.planner.get("/admin/wedding/w1").body, `<table class="sheet"`)
		if got := strings.Join(regexp.MustCompile(`\d\d:\d\d`).FindAllString(sheet, 5), " "); got != step.want {
			t.Errorf("%s is %s minutes late: the times are %s, want %s", step.from, step.minutes, got, step.want)
		}
	}
}
