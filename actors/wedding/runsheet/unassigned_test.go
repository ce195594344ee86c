package runsheet_test

import (
	"testing"

	"github.com/wedsync/wedsync/actors/wedding/facts"
	"github.com/wedsync/wedsync/actors/wedding/runsheet"
)

func TestTitleNames(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		title, role string
		want        bool
	}{
		{"BAND loads in", "band", true},
		{"Meal for the DJ’s crew", "DJ", true},
		{"Caterers leave", "Caterer", true},
		{"Arrivee du patissier", "Pâtissier", true},
		{"Make-up artist packs up", "Make up artist", true},
		{"Husband’s speech", "Band", false},
		{"Bandstand opens", "Band", false},
		{"Lunch", "", false},
	} {
		if got := (&runsheet.Item{Title: c.title}).TitleNames(c.role); got != c.want {
			t.Errorf("%q names %q: got %t", c.title, c.role, got)
		}
	}
}

func TestASupplierWithoutAnItemIsWarnedAbout(t *testing.T) {
	t.Parallel()
	s := newFixture(t, saturday, items{"doors": {Title: "Doors", Time: "14:00"}})
	if got := s.view(nil).Unassigned; len(got) > 0 {
		t.Errorf("while every item is for everybody, the warnings are %+v", got)
	}
	s.apply(s.schedule().EditItems(items{
		"arch": {Title: "Arch", Time: "10:00", Roles: only("Florist")},
		"rig":  {Title: "DJ unloads", Time: "12:00", Info: true},
	}, nil))
	got := s.view(nil).Unassigned
	if len(got) != 1 || got[0].Participant != "dj" || got[0].Item != "rig" {
		t.Fatalf("the warnings are %+v", got)
	}
	for name, left := range map[string][]runsheet.ScheduleWarning{
		"dismissed":               s.schedule().Unassigned(runsheet.Exemptions{Dismissed: only(got[0].ID)}),
		"withdrawn":               s.schedule().Unassigned(runsheet.Exemptions{Withdrawn: func(facts.Owner) bool { return true }}),
		"another supplier's view": s.view(s.team[0].Owner).Unassigned,
	} {
		if len(left) > 0 {
			t.Errorf("%s: the warnings are %+v", name, left)
		}
	}
}
