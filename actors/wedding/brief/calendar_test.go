package brief_test

import (
	"testing"

	"github.com/wedsync/wedsync/actors/wedding/brief"
	"github.com/wedsync/wedsync/actors/wedding/brief/brieftest"
	"github.com/wedsync/wedsync/actors/wedding/facts"
	"github.com/wedsync/wedsync/actors/wedding/runsheet"
)

func TestAnEntryInARoomFollowsTheVenue(t *testing.T) {
	t.Parallel()
	w := brieftest.NewPlanned(brieftest.Items{"arch": {Title: "Arch", Time: "09:00", Place: "Cloister", Roles: []string{"florist"}}})
	w.Set(facts.Place, "")
	roomOnly := w.Snapshot().Brief(brieftest.Florist).CalendarValue()
	w.Set(facts.Place, "Abbey")
	former := w.Snapshot().Brief(brieftest.Florist).CalendarValue()
	w.Set(facts.Place, "Priory")
	b := w.Snapshot().Brief(brieftest.Florist)
	if got := b.Entries()[0].Place; got != "Cloister (Priory)" {
		t.Errorf("the location is %q", got)
	}
	if b.CalendarIsCurrent(former) {
		t.Error("an entry with the former venue is not replaced")
	}
	if !b.CalendarIsCurrent(roomOnly) {
		t.Error("an entry with only the room, as earlier releases sent it, causes a message")
	}
}

func TestAnEntryHasThePlaceOfTheCall(t *testing.T) {
	t.Parallel()
	items := func(church, kitchen string) brieftest.Items {
		return brieftest.Items{
			"ceremony": {Title: "Ceremony", Place: church},
			"unload":   {Title: "Unload", Time: "15:00", Place: kitchen, Roles: []string{"florist"}},
		}
	}
	briefOf := func(person string, items brieftest.Items) (*brief.Brief, *runsheet.Sheet) {
		w := brieftest.NewPlanned(items)
		w.Set(facts.Place, "Elm Barn")
		return w.Snapshot().Brief(person), w.Snapshot().SheetOf(person)
	}
	for person, c := range map[string]struct {
		want   string
		legacy brieftest.Items // they give the entry that release 1.5 has sent
	}{
		brieftest.DJ:      {"St Anne's (Elm Barn)", items("", "")},
		brieftest.Florist: {"Kitchen (Elm Barn)", items("St Anne's", "St Anne's")},
	} {
		b, sheet := briefOf(person, items("St Anne's", "Kitchen"))
		if mailed, listed := b.Entries()[0].Place, b.Listing().Calendar()[0].Place; mailed != c.want || listed != c.want {
			t.Errorf("%s: the invitation has %q and the feed %q, want %q", person, mailed, listed, c.want)
		}
		former, _ := briefOf(person, c.legacy)
		if b.CalendarIsCurrent(former.CalendarValue()) {
			t.Errorf("%s: a new place does not replace the entry", person)
		}
		sheet.Revised = false
		if !b.CalendarIsCurrent(former.CalendarValue()) {
			t.Errorf("%s: an upgrade causes a message", person)
		}
	}
	if couple, _ := briefOf("", items("St Anne's", "Kitchen")); couple.Entries()[0].Place != "Elm Barn" {
		t.Errorf("the couple's entry is at %q", couple.Entries()[0].Place)
	}
}
