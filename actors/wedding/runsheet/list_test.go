package runsheet_test

import (
	"strings"
	"testing"

	"github.com/wedsync/wedsync/actors/wedding/facts"
)

func TestListIsReturnedAsPublished(t *testing.T) {
	t.Parallel()
	for _, list := range []string{
		`[{"title":"Dinner","time":"7 pm","table":{"shape":"<round>"}},{"name":"Trauung","time":"15:00"},{"title":"Dinner","time":"01:00"}]`,
		`["15:00 – Ceremony","cake, at some point",7,null,{"time":"after dark"}]`,
		`[{"id":12,"time":"2027-06-11T08:00:00Z","title":"Registry office"},{"id":12,"time":"11:00","date":"2027-06-13"}]`,
		`[]`,
	} {
		s := newFixture(t, saturday, nil)
		s.set(facts.Schedule, list)
		if s.schedule().Render() != list || s.schedule().Clash != nil {
			t.Errorf("published %s\ngot %s and the conflict %v", list, s.schedule().Render(), s.schedule().Clash)
		}
	}
}

func TestListIsMatchedToItems(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		edit func(list string) string
		want string // after the ceremony has moved by an hour
	}{
		"a round trip": {
			func(l string) string { return strings.Replace(l, `"id"`, `"seen":true,"id"`, 1) },
			"setup 09:00, check 10:00, ceremony 16:00, photos 17:00",
		},
		"by ID": {strings.NewReplacer("Portraits", "Group photos").Replace, "setup 09:00, check 10:00, ceremony 16:00, photos 17:00"},
		"by title": {
			func(string) string {
				return `["16:00 PORTRAITS","09:00 set up","15:00 The ceremony","10:00 Sound check"]`
			},
			"setup 09:00, check 10:00, ceremony 16:00, photos 17:00",
		},
		"a moved follower is fixed": {strings.NewReplacer("16:00", "16:20").Replace, "setup 09:00, check 10:00, ceremony 16:00, photos 16:20"},
		"a follower is left behind": {strings.NewReplacer("09:00", "08:00").Replace, "setup 08:00, check 10:00, ceremony 16:00, photos 17:00"},
		"a missing item stays": {
			func(string) string { return `["10:00 Sound check","16:00 Portraits"]` },
			"setup 09:00, check 10:00, ceremony 16:00, photos 17:00",
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			s := newFixture(t, saturday, items{
				"setup":  {Title: "Set-up", Time: "09:00", Participants: only("florist")},
				"check":  {Title: "Sound check", After: "setup", Offset: 60, Participants: only("dj")},
				"photos": {Title: "Portraits", After: "ceremony", Offset: 60},
			})
			s.set(facts.Schedule, c.edit(s.schedule().Render()))
			s.set(facts.Start, "2027-06-12T16:00:00+02:00")
			s.wantTimes(c.want)
			if check, _ := s.schedule().Item("check"); len(check.Participants) != 1 || s.schedule().Clash != nil {
				t.Errorf("the sound check is %+v, and the conflict is %v", check, s.schedule().Clash)
			}
		})
	}
}

func TestOnlyClearingRemovesThePlannersItems(t *testing.T) {
	t.Parallel()
	s := newFixture(t, saturday, items{"dinner": {Title: "Dinner", Time: "19:00"}})
	s.set(facts.Schedule, `["20:00 Cake","22:00 Disco"]`)
	s.set(facts.Schedule, `["22:00 Disco"]`)
	s.wantTimes("ceremony 15:00, dinner 19:00, disco 22:00")
	s.set(facts.Schedule, `[]`)
	s.wantTimes("ceremony 15:00, dinner 19:00")
	s.set(facts.Schedule, "")
	s.wantTimes("")
	s.apply(s.schedule().EditItems(items{"toast": {Title: "Toast", Time: "18:00"}}, nil))
	for _, list := range []string{`["20:00 Cake"]`, `["20:10 Cake"]`, `["20:20 Cake"]`} {
		s.set(facts.Schedule, list)
	}
	s.wantTimes("ceremony 15:00, toast 18:00, cake 20:20")
}

func TestAMovedEntryHasNoOutdatedEnd(t *testing.T) {
	t.Parallel()
	s := newFixture(t, saturday, items{"photos": {Title: "Photos", After: "ceremony", Offset: 60}})
	s.set(facts.Schedule, `[{"title":"Photos","time":"16:00","end":"16:45"}]`)
	s.set(facts.Start, "2027-06-12T16:00:00+02:00")
	if got := s.schedule().Render(); !strings.Contains(got, `{"duration":45,"time":"17:00","title":"Photos"}`) {
		t.Errorf("the list is %s", got)
	}
}

func TestListKeepsALinkIfBothItemsMove(t *testing.T) {
	t.Parallel()
	s := newFixture(t, saturday, items{"setup": {Title: "Set-up", Time: "09:00"}, "check": {Title: "Check", After: "setup", Offset: 60}})
	s.set(facts.Schedule, `["09:00 Check","08:00 Set-up"]`)
	if check, _ := s.schedule().Item("check"); check.After != "setup" {
		t.Errorf("the check is %+v, want it to follow the set-up", check)
	}
}
