package wedding_test

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/wedsync/wedsync/actors/wedding"
)

func TestHerHoursCoverEveryItemThatIsHers(t *testing.T) {
	t.Parallel()
	late := &wedding.Item{Title: "Photos", Time: "16:15", Duration: 30, Participants: only("florist")}
	for name, c := range map[string]struct {
		all  items
		want string
	}{
		"the ceremony is for everybody": {items{"photos": late}, "15:00–16:45"},
		"the ceremony is for others":    {items{"photos": late, "ceremony": {Title: "Ceremony", Participants: only("dj")}}, "16:15–16:45"},
		"she arrives before it":         {items{"arrival": {Title: "Arrival", Time: "14:00", Duration: 30, Participants: only("florist")}}, "14:00–16:00"},
		"a briefing for everybody":      {items{"photos": late, "briefing": {Title: "Briefing", Time: "13:00"}}, "13:00–16:45"},
		"an item for information":       {items{"photos": late, "hair": {Title: "Hair", Time: "08:00", Info: true}}, "15:00–16:45"},
		"an item for another role":      {items{"photos": late, "harp": {Title: "Harp", Time: "08:00", Roles: only("Harpist")}}, "15:00–16:45"},
	} {
		s := sheetStage(t, saturday, c.all)
		days := s.Brief("supplierId=1").Sheet("").Days
		if len(days) != 1 || days[0].Start[11:16]+"–"+days[0].End[11:16] != c.want {
			t.Errorf("%s: her days are %+v, want %s", name, days, c.want)
		}
		if calls := s.CallTimes(s.ParticipantByID("florist")); len(calls) != 1 || calls[0][11:16] != c.want[:5] {
			t.Errorf("%s: her call times are %v, want %.5s", name, calls, c.want)
		}
	}
}

func TestWhoeverIsHiredForARoleGetsItsItems(t *testing.T) {
	t.Parallel()
	s := sheetStage(t, saturday, items{"harp": {Title: "Harp", Time: "13:00", Roles: only("Harpiste", "Bride")}})
	if got, want := s.warnings(nil), "unfilled: Nobody is hired as Harpiste yet, for Harp."; got != want {
		t.Errorf("the warnings are %q, want %q", got, want)
	}
	if invalid := s.SetParticipant(wedding.Participant{ID: "ida", Role: "HARPISTÉ", Owner: wedding.Owner{"supplierId": "9"}}, s.now); invalid != nil {
		t.Fatal(invalid)
	}
	if calls := s.CallTimes(s.ParticipantByID("ida")); len(calls) != 1 || !strings.Contains(calls[0], "13:00") || s.warnings(nil) != "" {
		t.Errorf("her call times are %v, and the warnings %q", calls, s.warnings(nil))
	}
}

func TestAWarningLastsUntilItIsSettled(t *testing.T) {
	t.Parallel()
	s := sheetStage(t, saturday, items{"flowers": {Title: "Flowers", Time: "12:00", Duration: 60}, "cake": {Title: "Cake", After: "ceremony", Offset: 300}})
	s.set(`{"start":"2027-06-12T14:00:00+02:00"}`)
	if got := s.warnings(nil); got != "" {
		t.Errorf("a move that passes nothing warns %q", got)
	}
	const passing, crossed = `{"start":"2027-06-12T11:00:00+02:00"}`, "crossed: Flowers at 12:00 is now after the ceremony at 11:00. It was before it."
	for name, settle := range map[string]func(){
		"moving back": func() { s.set(`{"start":"2027-06-12T14:30:00+02:00"}`) },
		"dismissing":  func() { s.DismissConflict(s.RunSheet(nil).Warnings[0].ID) },
	} {
		if s.set(passing); s.warnings(nil) != crossed {
			t.Fatalf("before %s, the warnings are %q", name, s.warnings(nil))
		}
		if settle(); s.warnings(nil) != "" {
			t.Errorf("after %s, the warnings are %q", name, s.warnings(nil))
		}
		s.set(`{"start":"2027-06-12T14:00:00+02:00"}`)
	}
}

func TestAWarningOutlastsManyMoves(t *testing.T) {
	t.Parallel()
	s := sheetStage(t, saturday, items{"flowers": {Title: "Flowers", Time: "13:00"}})
	for minute := range 40 {
		s.set(fmt.Sprintf(`{"start":"2027-06-12T11:%02d:00+02:00"}`, minute))
	}
	if got, kept := s.warnings(nil), len(s.Facts[wedding.FactStart].Claims); !strings.HasPrefix(got, "crossed: Flowers") || kept > 20 {
		t.Errorf("the warnings are %q, and the start has %d claims", got, kept)
	}
}

func TestThePlanAndTheDelayAreApart(t *testing.T) {
	t.Parallel()
	noon := time.Date(2027, time.June, 12, 10, 0, 0, 0, time.UTC)
	for name, c := range map[string]struct{ start, late, onTime string }{
		"the plan is restated": {saturday, "ceremony 15:20, photos 16:20", "ceremony 15:00, photos 16:00"},
		"there is a new start": {"2027-06-12T16:00:00+02:00", "ceremony 16:00, photos 17:00", "ceremony 16:00, photos 17:00"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			s := sheetStage(t, saturday, items{"photos": {Title: "Photos", After: "ceremony", Offset: 60}})
			s.patch(s.RunLate(wedding.Delay{Minutes: 20}, noon))
			s.set(`{"start":"` + c.start + `"}`)
			s.wantTimes(c.late)
			s.patch(s.RunLate(wedding.Delay{}, noon))
			s.wantTimes(c.onTime)
		})
	}
}

func TestAnOverdueCeremonyCanRunLate(t *testing.T) {
	t.Parallel()
	fivePast := time.Date(2027, time.June, 12, 13, 5, 0, 0, time.UTC)
	for want, d := range map[string]wedding.Delay{
		"ceremony 15:20, photos 16:20": {Minutes: 20},
		"ceremony 15:00, photos 16:20": {Minutes: 20, KeepCeremony: true},
	} {
		s := sheetStage(t, saturday, items{"photos": {Title: "Photos", After: "ceremony", Offset: 60}})
		s.patch(s.RunLate(d, fivePast))
		s.wantTimes(want)
	}
}

func TestPreflightCoversEveryDayOfWork(t *testing.T) {
	t.Parallel()
	s := sheetStage(t, saturday, items{"tent": {Title: "Tent", Time: "09:00", Day: -7, Participants: only("dj")}})
	nineDaysBefore := time.Date(2027, time.June, 3, 10, 0, 0, 0, time.UTC)
	if !s.Upcoming(nineDaysBefore, 2) || !s.Entry().MayBeUpcoming(nineDaysBefore, 2) || s.Upcoming(nineDaysBefore, 1) {
		t.Errorf("upcoming in 2 days: %t; in 1: %t", s.Upcoming(nineDaysBefore, 2), s.Upcoming(nineDaysBefore, 1))
	}
}
