package editing_test

import (
	"strings"
	"testing"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/internal/collect"
	"github.com/wedsync/wedsync/actors/wedding/brief/brieftest"
	"github.com/wedsync/wedsync/actors/wedding/editing"
	"github.com/wedsync/wedsync/actors/wedding/facts"
	"github.com/wedsync/wedsync/actors/wedding/runsheet"
)

type items = brieftest.Items

func only(ids ...string) []string { return ids }

// fixture is a wedding with a draft.
type fixture struct {
	*brieftest.Wedding
	t     *testing.T
	draft editing.Draft
}

func newFixture(t *testing.T, all items) *fixture {
	t.Helper()
	return &fixture{Wedding: brieftest.NewPlanned(all), t: t}
}

func (s *fixture) editor() *editing.Editor {
	return &editing.Editor{Draft: s.draft, Snapshot: s.Snapshot(), Facts: s.Facts}
}

func (s *fixture) schedule() *runsheet.Schedule { return s.Snapshot().Schedule() }

// apply merges the events for some changes.
func (s *fixture) apply(changes facts.Changes, err error) {
	s.t.Helper()
	s.must(err)
	announcements, err := s.editor().Announce(changes)
	s.must(err)
	s.Merge(collect.Map(announcements, func(a facts.Announcement) *facts.Statement {
		intent := &event.Intent{Wedding: s.Key(), Repeats: a.Repeats, Items: a.Items, Derived: a.Derived}
		return s.Accept("api", event.Event{Type: a.Type, Payload: a.Payload, Intent: intent})
	})...)
}

func (s *fixture) edit(all items) {
	s.t.Helper()
	s.apply(s.schedule().EditItems(all, nil))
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
	for _, item := range s.schedule().View(nil, runsheet.Exemptions{}).Items {
		_, at, _ := strings.Cut(item.Start, "T")
		all = append(all, item.ID+" "+at[:min(len(at), 5)])
	}
	if got := strings.Join(all, ", "); got != want {
		s.t.Errorf("the items are %s\nwant %s", got, want)
	}
}
