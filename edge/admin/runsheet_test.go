package admin_test

import (
	"fmt"
	"net/http"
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
