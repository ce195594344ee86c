package facts_test

import (
	"testing"
	"time"

	"github.com/wedsync/wedsync/actors/wedding/facts"
)

func TestOverAt(t *testing.T) {
	t.Parallel()
	for _, c := range []struct{ start, end, zone, want string }{
		{"2027-06-12", "", "America/Los_Angeles", "2027-06-13T07:00:00Z"},
		{"2027-06-12", "", "Pacific/Auckland", "2027-06-12T12:00:00Z"},
		{"2027-10-31", "", "Europe/Berlin", "2027-10-31T23:00:00Z"}, // a day of 25 hours
		{"2027-06-12", "", "", "2027-06-13T12:00:00Z"},
		{"2027-06-12", "2027-06-13T03:00:00+02:00", "Europe/Berlin", "2027-06-13T01:00:00Z"},
		{"2027-06-12T15:00:00-07:00", "", "America/Los_Angeles", "2027-06-13T04:00:00Z"},
	} {
		over := facts.OverAt(facts.ParseMoment(c.start), facts.ParseMoment(c.end), c.zone)
		if got := over.UTC().Format(time.RFC3339); got != c.want {
			t.Errorf("a wedding from %q to %q in %q is over at %s, want %s", c.start, c.end, c.zone, got, c.want)
		}
	}
}
