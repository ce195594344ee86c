package runsheet_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/wedsync/wedsync/actors/wedding/facts"
	"github.com/wedsync/wedsync/actors/wedding/runsheet"
)

func TestOverlaps(t *testing.T) {
	t.Parallel()
	const nightWarning = "night_before: Teardown at 00:15 is in the night before the wedding. " +
		"If it follows the evening, move it to the next day."
	for name, c := range map[string]struct {
		second runsheet.Item
		want   string
	}{
		"one supplier": {
			runsheet.Item{Time: "00:15", Day: 1, Participants: only("florist", "dj")},
			"overlap: dj has Party until 00:30, but Teardown starts at 00:15.",
		},
		"back to back":       {runsheet.Item{Time: "00:30", Day: 1, Participants: only("dj")}, ""},
		"the night before":   {runsheet.Item{Time: "00:15", Participants: only("dj")}, nightWarning},
		"another supplier":   {runsheet.Item{Time: "23:00", Participants: only("florist")}, ""},
		"everybody has both": {runsheet.Item{Time: "23:00"}, ""},
	} {
		c.second.Title = "Teardown"
		s := newFixture(t, saturday, items{
			"party": {Title: "Party", Time: "22:00", Duration: 150, Participants: only("dj")}, "teardown": &c.second,
		})
		if got, others := s.warnings(nil), s.warnings(facts.Owner{"supplierId": "1"}); got != c.want || others != "" {
			t.Errorf("%s: the warnings are %q, and the florist's %q; want %q and none", name, got, others, c.want)
		}
	}
}

func TestAWarningOutlastsManyMoves(t *testing.T) {
	t.Parallel()
	s := newFixture(t, saturday, items{"flowers": {Title: "Flowers", Time: "13:00"}})
	for minute := range 40 {
		s.set(facts.Start, fmt.Sprintf("2027-06-12T11:%02d:00+02:00", minute))
	}
	if got, kept := s.warnings(nil), len(s.facts[facts.Start].Claims); !strings.HasPrefix(got, "crossed: Flowers") || kept > 20 {
		t.Errorf("the warnings are %q, and the start has %d claims", got, kept)
	}
}
