package runsheet_test

import (
	"strings"
	"testing"

	"github.com/wedsync/wedsync/actors/wedding/facts"
)

// store adds a list as release 1.7 has stored it.
func (s *fixture) store(name, list string) {
	s.facts.Add(name, facts.Claim{Value: list, Stamp: s.Values(nil).Stamp, Source: "api:" + name})
}

func TestAStoredListKeepsItsMeaning(t *testing.T) {
	t.Parallel()
	s := plannedDay(t)
	s.store(facts.Schedule, `["3:30 Vows","3.30 Tea",{"time":"1730","title":"Photos"},`+
		`{"time":"19:00","end":"21:00","title":"Dinner","duration":"90 min","note":"`+strings.Repeat("x", 300)+`"}]`)
	s.store(facts.ListPrefix+dj, `["17:00 Dinner"]`)
	const want = "03:30+0 0 Vows, +0 0 3.30 Tea, +0 0 Photos, 15:00+0 0 Ceremony, 17:00+0 0 Dinner"
	if s.describe() != want {
		t.Errorf("got %s\nwant %s", s.describe(), want)
	}
	if dinner, _ := s.schedule().Item("dinner"); dinner.Note != strings.Repeat("x", 199)+"…" {
		t.Errorf("the note is %q", dinner.Note)
	}
}

func TestItemsThatAStoredListHasRemovedStayRemoved(t *testing.T) {
	t.Parallel()
	s := plannedDay(t)
	s.store(facts.Schedule, `["13:00 Check","22:00 Disco"]`)
	for _, list := range []string{`["20:00 Cake"]`, `["20:10 Cake"]`, `["20:20 Cake"]`} {
		s.set(facts.Schedule, list)
	}
	s.wantTimes("check 13:00, ceremony 15:00, cake 20:20")
}
