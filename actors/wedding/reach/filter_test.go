package reach_test

import (
	"testing"

	"github.com/wedsync/wedsync/actors/wedding/brief/brieftest"
	"github.com/wedsync/wedsync/actors/wedding/facts"
	"github.com/wedsync/wedsync/actors/wedding/reach"
	"github.com/wedsync/wedsync/actors/wedding/team"
	"github.com/wedsync/wedsync/actors/wedding/tracking"
)

// policy routes events of one type to the florist, and rewrites their venue.
type policy struct {
	eventType string
}

func (p policy) Passes(to *team.Participant, _ tracking.Address, a facts.Announcement) bool {
	return to.ID == "florist" && a.Type == p.eventType
}

func (policy) Rewrites(_ *team.Participant, _ tracking.Address, _ facts.Announcement, field string) bool {
	return field == "venue"
}

func (policy) HasCalendar(string) bool { return false }
func (policy) MinorFacts() []string    { return nil }

func newFilter(p reach.Policy) *reach.Filter {
	w := brieftest.NewPlanned(nil)
	w.HasPolicy = p != nil
	w.Set(facts.GuestCount, "80")
	return &reach.Filter{Policy: p, Snapshot: w.Snapshot(), Facts: w.Facts, Team: w.Team}
}

func TestKeeps(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		policy reach.Policy
		roles  []*team.Participant
		want   bool
	}{
		"turned on":                      {policy{}, team.Team{{Notify: new(true)}}, true},
		"turned off":                     {policy{}, team.Team{{Notify: new(false)}}, false},
		"turned on for one role":         {policy{}, team.Team{{Notify: new(false)}, {Notify: new(true)}}, true},
		"left out by an earlier release": {policy{}, team.Team{{}}, false},
		"not a participant":              {policy{}, nil, false},
		"no policy":                      {nil, team.Team{{Notify: new(true)}}, false},
	} {
		if got := newFilter(c.policy).Keeps(c.roles...); got != c.want {
			t.Errorf("%s: got %t, want %t", name, got, c.want)
		}
	}
}

func TestAFactPassesIfItsUsualEventWould(t *testing.T) {
	t.Parallel()
	const sameDay, otherDay = "2027-06-12T11:00:00+02:00", "2027-06-05T15:00:00+02:00"
	for _, c := range []struct {
		routed, person, fact, known string
		want                        bool
	}{
		{"guest_count.changed", brieftest.Florist, facts.GuestCount, "", true},
		{"guest_count.changed", brieftest.DJ, facts.GuestCount, "", false},
		{"timeline.updated", brieftest.Florist, facts.GuestCount, "", false},
		{"timeline.updated", brieftest.Florist, facts.Start, sameDay, true},
		{"timeline.updated", brieftest.Florist, facts.Start, otherDay, false},
		{"wedding.date_changed", brieftest.Florist, facts.Start, otherDay, true},
	} {
		f := newFilter(policy{eventType: c.routed})
		if got := f.Passes(f.Team.ParticipantsOf(c.person), tracking.Address{}, c.fact, c.known); got != c.want {
			t.Errorf("%+v: got %t", c, got)
		}
	}
}

func TestRewritesAsksAboutTheFactsField(t *testing.T) {
	t.Parallel()
	f := newFilter(policy{})
	for name, want := range map[string]bool{facts.Place: true, facts.Start: false} {
		if got := f.Rewrites(f.Team, tracking.Address{}, name, ""); got != want {
			t.Errorf("%s: got %t, want %t", name, got, want)
		}
	}
}
