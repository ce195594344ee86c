package runsheet_test

import (
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/wedsync/wedsync/actors/wedding/facts"
	"github.com/wedsync/wedsync/actors/wedding/facts/factstest"
	"github.com/wedsync/wedsync/actors/wedding/runsheet"
	"github.com/wedsync/wedsync/actors/wedding/team"
)

const saturday = "2027-06-12T15:00:00+02:00"

type items = map[string]*runsheet.Item

func only(ids ...string) []string { return ids }

// fixture has the inputs of a schedule.
type fixture struct {
	factstest.Log
	t     *testing.T
	facts facts.Set
	team  team.Team
}

// newFixture returns a wedding in Berlin with a florist, a DJ and the given items.
func newFixture(t *testing.T, start string, all items) *fixture {
	t.Helper()
	s := &fixture{t: t, facts: facts.Set{}}
	s.Now = time.Date(2027, 1, 4, 9, 0, 0, 0, time.UTC)
	for i, id := range []string{"florist", "dj"} {
		s.team.Add(&team.Participant{ID: id, Role: id, Owner: facts.Owner{facts.SupplierVar: strconv.Itoa(i + 1)}})
	}
	s.set(facts.TimeZone, "Europe/Berlin")
	s.set(facts.Start, start)
	s.apply(s.schedule().EditItems(all, nil))
	return s
}

func (s *fixture) schedule() *runsheet.Schedule { return runsheet.Derive(s.facts, s.team) }

func (s *fixture) view(owner facts.Owner) runsheet.RunSheet {
	return s.schedule().View(owner, runsheet.Exemptions{})
}

func (s *fixture) merge(st *facts.Statement) {
	s.facts.Merge(st, true, func(c facts.Claim) facts.Claim { return runsheet.KeepDelay(s.facts, c, st) })
}

func (s *fixture) set(name, value string) { s.merge(s.Values(map[string]string{name: value})) }

// apply states the changes of an edit or a delay.
func (s *fixture) apply(changes facts.Changes, err error) {
	s.t.Helper()
	s.must(err)
	values := map[string]string{}
	for name, raw := range changes {
		if facts.IsSchedulePart(name) {
			values[name], err = runsheet.ReadPart(name, raw)
		} else {
			values[name], err = facts.Declared(name).Type.Read(raw)
		}
		s.must(err)
	}
	s.merge(s.Values(values))
}

func (s *fixture) must(err error) {
	s.t.Helper()
	if err != nil {
		s.t.Fatal(err)
	}
}

// wantTimes compares the IDs and the local times of all items, as in "setup 09:00, ceremony 15:00".
func (s *fixture) wantTimes(want string) {
	s.t.Helper()
	var all []string
	for _, item := range s.view(nil).Items {
		_, at, _ := strings.Cut(item.Start, "T")
		all = append(all, item.ID+" "+at[:min(len(at), 5)])
	}
	if got := strings.Join(all, ", "); got != want {
		s.t.Errorf("the items are %s\nwant %s", got, want)
	}
}

func (s *fixture) warnings(owner facts.Owner) string {
	var all []string
	for _, w := range s.view(owner).Warnings {
		all = append(all, w.Kind+": "+w.Message)
	}
	return strings.Join(all, "\n")
}
