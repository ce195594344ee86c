package upgrade_test

import (
	"fmt"
	"net/http"
	"strings"
	"testing"
	"time"
)

// TestOldListsAndCommentsAreConverted checks a wedding that comes directly from the third release, and one that the fourth has
// changed in between.
func TestOldListsAndCommentsAreConverted(t *testing.T) {
	needOlderReleases(t)
	t.Parallel()
	ctx := within(t, 5*time.Minute)
	s := newFixture(ctx, t)
	start := func(program string) {
		s.begin(program, "--clickhouse", "off")
		s.ready(ctx)
	}
	list := func(id, title string) {
		s.call(ctx, http.MethodPost, "/api/channels/supplier:dashboard:"+id+"-band/publish",
			fmt.Sprintf(`{"type":"timeline.updated","payload":{"coupleId":%q,"schedule":[{"time":"21:15","title":%q}]}}`, id, title))
		s.await(ctx, "/api/weddings/"+id, title)
	}
	start(thirdRelease.program)
	for _, id := range []string{"direct", "through"} {
		s.invite(ctx, id, time.Now().AddDate(0, 4, 0), id+"-band")
		list(id, "Waltz")
		s.answer(ctx, s.awaitLink(id+"-band", 2), "confirm", "Wir brauchen Starkstrom")
	}
	s.invite(ctx, "whole", time.Now().AddDate(0, 4, 0), "whole-band")
	s.call(ctx, http.MethodPatch, "/api/weddings/whole", `{"schedule":[{"time":"19:00","title":"Speeches"}]}`)
	s.routed(ctx)
	s.stop(ctx)

	start(fourthRelease.program)
	list("through", "Tango")
	s.routed(ctx)
	s.stop(ctx)

	start(current)
	list("direct", "Tango")
	s.call(ctx, http.MethodPatch, "/api/weddings/through", `{"guestCount":64}`)
	for _, id := range []string{"direct", "through"} {
		if got := s.call(ctx, http.MethodGet, "/api/weddings/"+id+"/schedule", ""); strings.Contains(got, "Waltz") || !strings.Contains(got, "Tango") {
			t.Errorf("the schedule of %s is %s", id, got)
		}
		if got := s.call(ctx, http.MethodGet, "/api/weddings/"+id+"/remarks", ""); strings.Count(got, "Starkstrom") != 1 {
			t.Errorf("the remarks of %s are %s", id, got)
		}
	}
	list("whole", "Tango")
	s.await(ctx, "/api/weddings/whole/schedule", "Speeches", "Tango")
	s.stop(ctx)
}
