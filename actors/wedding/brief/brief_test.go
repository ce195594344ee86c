package brief_test

import (
	"testing"

	"github.com/wedsync/wedsync/actors/wedding/brief"
	"github.com/wedsync/wedsync/actors/wedding/brief/brieftest"
	"github.com/wedsync/wedsync/actors/wedding/facts"
	"github.com/wedsync/wedsync/actors/wedding/runsheet"
)

type items = brieftest.Items

func only(ids ...string) []string { return ids }

func rehearsal() *runsheet.Item {
	return &runsheet.Item{Title: "Rehearsal", Time: "11:00", Day: -1, Participants: only("florist")}
}

func TestBriefSaysWhetherAPersonIsNeeded(t *testing.T) {
	t.Parallel()
	const booking = facts.BookingPrefix + "flowers"
	for want, change := range map[brief.Need]func(*brieftest.Wedding){
		brief.Needed:        func(*brieftest.Wedding) {},
		brief.NeedPostponed: func(w *brieftest.Wedding) { w.Set(facts.Start, "") },
		brief.NeedWithdrawn: func(w *brieftest.Wedding) { w.Set(booking, facts.Cancelled) },
		brief.NeedCancelled: func(w *brieftest.Wedding) { w.Set(facts.Status, facts.Cancelled) },
		brief.NeedRemoved:   func(w *brieftest.Wedding) { w.Team.Remove("florist", w.Now) },
	} {
		w := brieftest.NewPlanned(items{"rehearsal": rehearsal()})
		w.Team.ParticipantByID("florist").Bookings = []string{booking}
		change(w)
		b := w.Snapshot().Brief(brieftest.Florist)
		seesDetails := len(b.Facts)+len(b.Sheet("").Lines) > 0
		if b.Need != want || seesDetails == (want == brief.NeedRemoved) {
			t.Errorf("want %s, got %s with %v and %+v", want, b.Need, b.Facts, b.Sheet(""))
		}
	}
}

func TestBriefIgnoresTheTimeOfACeremonyForOthers(t *testing.T) {
	t.Parallel()
	w := brieftest.NewPlanned(items{"rehearsal": rehearsal(), "ceremony": {Title: "Vows", Participants: only("dj")}})
	before := w.Snapshot().Brief(brieftest.Florist).CalendarValue()
	w.Set(facts.Start, "2027-06-12T16:00:00+02:00")
	w.Set(facts.GuestCount, "90")
	for person, want := range map[string]bool{brieftest.Florist: true, brieftest.DJ: false, "the couple": false} {
		if got := w.Snapshot().Brief(person).Matches(facts.Start, brieftest.Saturday); got != want {
			t.Errorf("%s: the old start matches: %t, want %t", person, got, want)
		}
	}
	if w.Snapshot().Brief(brieftest.Florist).CalendarValue() != before {
		t.Error("the florist's calendar counts as outdated")
	}
}

func TestHoursCoverEveryItemThatConcernsAPerson(t *testing.T) {
	t.Parallel()
	late := &runsheet.Item{Title: "Photos", Time: "16:15", Duration: 30, Participants: only("florist")}
	for name, c := range map[string]struct {
		all  items
		want string
	}{
		"the ceremony is for everybody": {items{"photos": late}, "15:00–16:45"},
		"the ceremony is for others":    {items{"photos": late, "ceremony": {Title: "Ceremony", Participants: only("dj")}}, "16:15–16:45"},
		"an arrival before it": {
			items{"arrival": {Title: "Arrival", Time: "14:00", Duration: 30, Participants: only("florist")}}, "14:00–16:00",
		},
		"a briefing for everybody": {items{"photos": late, "briefing": {Title: "Briefing", Time: "13:00"}}, "13:00–16:45"},
		"an item for information":  {items{"photos": late, "hair": {Title: "Hair", Time: "08:00", Info: true}}, "15:00–16:45"},
		"an item for another role": {items{"photos": late, "harp": {Title: "Harp", Time: "08:00", Roles: only("Harpist")}}, "15:00–16:45"},
	} {
		s := brieftest.NewPlanned(c.all).Snapshot()
		days := s.Brief(brieftest.Florist).Sheet("").Days
		if len(days) != 1 || days[0].Start[11:16]+"–"+days[0].End[11:16] != c.want {
			t.Errorf("%s: the days are %+v, want %s", name, days, c.want)
		}
		if calls := s.CallTimes(s.Team.ParticipantByID("florist")); len(calls) != 1 || calls[0][11:16] != c.want[:5] {
			t.Errorf("%s: the call times are %v, want %.5s", name, calls, c.want)
		}
	}
}
