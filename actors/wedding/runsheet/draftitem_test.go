package runsheet_test

import (
	"testing"

	"github.com/wedsync/wedsync/actors/event"
)

func TestACopyKeepsRolesAndDistances(t *testing.T) {
	t.Parallel()
	other := newFixture(t, saturday, items{
		"hair":      {Title: "Hair", Time: "09:00", Place: "Hotel Post, room 12", Note: "Anna's mother too", Roles: only("Stylist")},
		"rehearsal": {Title: "Rehearsal", Time: "18:00", Day: -1},
		"arrival":   {Title: "Guests arrive", After: "ceremony", Offset: -30, Info: true},
	})
	s := newFixture(t, "2027-07-03T12:00:00+02:00", nil)
	got, err := event.Encode(s.schedule().CopyItems(other.schedule(), 12*60, true))
	s.must(err)
	const want = `[{"title":"Rehearsal","time":"18:00","day":-1},{"title":"Hair","time":"06:00","roles":["Stylist"]},` +
		`{"title":"Guests arrive","time":"11:30","after":"ceremony","info":true},{"title":"Ceremony"}]`
	if string(got) != want {
		t.Errorf("got  %s\nwant %s", got, want)
	}
}
