package runsheet_test

import (
	"testing"

	"github.com/wedsync/wedsync/actors/wedding/facts"
)

const (
	florist = "supplierId=1"
	dj      = "supplierId=2"
)

func (s *fixture) listFrom(scope, list string) {
	st := s.Values(map[string]string{facts.Schedule: list})
	st.Scope, st.Source = scope, "api:"+scope
	s.merge(st)
}

func (s *fixture) wantClash(want string) {
	s.t.Helper()
	got := ""
	if c := s.schedule().Clash; c != nil {
		got = c.Value + " / " + c.OtherValue
	}
	if got != want {
		s.t.Errorf("the conflict is %q, want %q", got, want)
	}
}

func plannedDay(t *testing.T) *fixture {
	t.Helper()
	return newFixture(t, saturday, items{
		"setup":  {Title: "Set-up", Time: "09:00", Participants: only("florist")},
		"check":  {Title: "Check", Time: "13:00", Roles: only("dj")},
		"dinner": {Title: "Dinner", Time: "19:00"},
	})
}

func TestASuppliersListChangesOnlyOwnItems(t *testing.T) {
	t.Parallel()
	const planned = "09:00+0 0 Set-up, 13:00+0 0 Check, 15:00+0 0 Ceremony, 19:00+0 0 Dinner"
	for name, c := range map[string]struct{ list, items, clash string }{
		"everybody's item": {`["17:00 Dinner"]`, planned, "Dinner, 19:00 / Dinner, 17:00"},
		"its details":      {`[{"title":"Dinner","duration":30,"place":"Bar"}]`, planned, "Dinner, no length, no place / Dinner, 30 minutes, Bar"},
		"the ceremony":     {`["20:00 Ceremony"]`, planned, "Ceremony, 15:00 / Ceremony, 20:00"},
		"another's item":   {`[{"id":"setup","title":"Set-up","time":"11:00"}]`, planned, "Set-up, 09:00 / Set-up, 11:00"},
		"the same times":   {`["15:00 Trauung","19:00 dinner"]`, planned, ""},
		"an own item":      {`["14:00-14:30 Check"]`, "09:00+0 0 Set-up, 14:00+0 30 Check, 15:00+0 0 Ceremony, 19:00+0 0 Dinner", "Check, 14:00 / Check, 13:00"},
		"an own set-up":    {`["21:00 Set-up"]`, planned + ", 21:00+0 0 Set-up", ""},
		"a borrowed ID":    {`[{"id":"dinner","title":"Disco","time":"22:00"}]`, planned + ", 22:00+0 0 Disco", ""},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			s := plannedDay(t)
			if s.listFrom(dj, c.list); s.describe() != c.items {
				t.Errorf("got %s\nwant %s", s.describe(), c.items)
			}
			s.wantClash(c.clash)
		})
	}
}

func TestAnObjectionStaysUntilItsItemIsEdited(t *testing.T) {
	t.Parallel()
	s := plannedDay(t)
	s.listFrom(dj, `["17:00 Dinner"]`)
	s.listFrom(florist, `["14:00 Ceremony"]`)
	s.wantClash("Ceremony, 15:00; Dinner, 19:00 / Ceremony, 14:00; Dinner, 17:00 (dj)")
	s.listFrom(florist, `["15:00 Ceremony"]`)
	s.wantClash("Dinner, 19:00 / Dinner, 17:00")
	s.apply(s.schedule().EditItems(items{"dinner": {Title: "Dinner", Time: "18:00"}}, nil))
	s.wantClash("")
}

func TestASuppliersListDoesNotChangeAnothers(t *testing.T) {
	t.Parallel()
	s := newFixture(t, saturday, nil)
	s.listFrom(florist, `[{"id":"1","time":"09:00","title":"Set-up","note":"Side door"}]`)
	s.listFrom(dj, `[{"id":"1","time":"09:00","title":"Set-up","note":"Power"}]`)
	all := s.view(nil).Items
	if len(all) != 2 || all[0].Note != "Side door" || len(all[0].Participants) != 1 || all[1].Note != "Power" {
		t.Errorf("the items are %+v", all)
	}
}
