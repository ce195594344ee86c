package admin_test

import (
	"strings"
	"testing"
)

func TestAddingAWeddingStoresItsCeremony(t *testing.T) {
	t.Parallel()
	s := startSeason(t)
	dialog := s.planner.get("/admin/weddings/new", htmx()...)
	for _, name := range []string{"couple", "start", "time", "place", "timeZone"} {
		if n := strings.Count(dialog.body, ` name="`+name+`"`); n != 1 {
			t.Errorf("the dialog has %d fields named %s, want 1", n, name)
		}
	}
	form := formOf("couple", "Ida & Per", "start", s.day.Format("2006-01-02"), "time", "15:40", "place", "Barn", "timeZone", "Europe/Oslo")
	s.planner.post("/admin/weddings/new/w1", form, htmx()...)
	s.planner.await("/admin/wedding/w1", "Barn", "15:40")
}
