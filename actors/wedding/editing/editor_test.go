package editing_test

import (
	"encoding/json"
	"fmt"
	"strings"
	"testing"

	"github.com/wedsync/wedsync/actors/internal/collect"
	"github.com/wedsync/wedsync/actors/wedding/facts"
	"github.com/wedsync/wedsync/actors/wedding/facts/factstest"
	"github.com/wedsync/wedsync/actors/wedding/runsheet"
)

func TestAnnounceChoosesTheUsualEvents(t *testing.T) {
	t.Parallel()
	for object, want := range map[string]string{
		`{"start":"2027-06-12T13:00:00Z"}`:      "",
		`{"start":"2027-06-12T14:00:00Z"}`:      "timeline.updated",
		`{"start":"2027-06-19T13:00:00Z"}`:      "wedding.date_changed",
		`{"status":"postponed"}`:                "wedding.date_changed",
		`{"status":"cancelled","guestCount":2}`: "guest_count.changed wedding.cancelled",
	} {
		s := newFixture(t, nil)
		var changes facts.Changes
		s.must(json.Unmarshal([]byte(object), &changes))
		all, err := s.editor().Announce(changes)
		s.must(err)
		if got := strings.Join(collect.Map(all, func(a facts.Announcement) string { return a.Type }), " "); got != want {
			t.Errorf("%s: the events are %q, want %q", object, got, want)
		}
	}
}

func TestRefusedItems(t *testing.T) {
	t.Parallel()
	many := items{}
	for i := range facts.MaxItems {
		many[fmt.Sprintf("n%03d", i)] = &runsheet.Item{Title: "X", Time: "08:00"}
	}
	for name, c := range map[string]struct {
		edits         items
		author        facts.Owner
		field, reason string
	}{
		"a cycle": {
			edits:  items{"setup": {Title: "X", After: "check"}},
			field:  "items.setup.after",
			reason: "setup → check → setup",
		},
		"it follows itself":    {edits: items{"x": {Title: "X", After: "x"}}, field: "items.x.after", reason: "cycle"},
		"an unknown anchor":    {edits: items{"x": {Title: "X", After: "lunch"}}, field: "items.x.after", reason: `"lunch"`},
		"an anchor is removed": {edits: items{"setup": nil}, field: "items.setup", reason: "check follows it"},
		"no ceremony":          {edits: items{"ceremony": nil}, field: "items.ceremony", reason: "postpone"},
		"the ceremony follows": {edits: items{"ceremony": {Title: "X", After: "setup"}}, field: "items.ceremony.after", reason: "give a time"},
		"a blank title":        {edits: items{"x": {Title: " \t", Time: "09:00"}}, field: "items.x.title", reason: "missing"},
		"no start":             {edits: items{"x": {Title: "X"}}, field: "items.x.time", reason: "missing"},
		"an ambiguous time":    {edits: items{"x": {Title: "X", Time: "3:30"}}, field: "items.x.time", reason: "write 03:30 or 15:30"},
		"two starts":           {edits: items{"x": {Title: "X", Time: "09:00", After: "setup"}}, field: "items.x.time", reason: "combined"},
		"25 o'clock":           {edits: items{"x": {Title: "X", Time: "25:00"}}, field: "items.x.time", reason: `"25:00"`},
		"a negative duration":  {edits: items{"x": {Title: "X", Time: "09:00", Duration: -5}}, field: "items.x.duration", reason: "-5"},
		"a distant day":        {edits: items{"x": {Title: "X", Time: "09:00", Day: -8}}, field: "items.x.day", reason: "7 days"},
		"a slash in the ID":    {edits: items{"a/b": {Title: "X", Time: "09:00"}}, field: "items.a/b.id", reason: "letters"},
		"a stranger": {
			edits:  items{"x": {Title: "X", Time: "09:00", Participants: only("baker")}},
			field:  "items.x.participants",
			reason: `"baker"`,
		},
		"another's item": {edits: items{"check": nil}, author: facts.Owner{"supplierId": "1"}, field: "items.check", reason: "not yours"},
		"too many":       {edits: many, field: "items.n000", reason: "maximum is 250"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			s := newFixture(t, items{
				"setup": {Title: "Set-up", Time: "09:00"},
				"check": {Title: "Sound check", After: "setup", Offset: 60, Participants: only("dj")},
			})
			changes, err := s.schedule().EditItems(c.edits, c.author)
			if err == nil {
				_, err = s.editor().Announce(changes)
			}
			factstest.WantFieldError(t, err, c.field, c.reason)
			s.wantTimes("setup 09:00, check 10:00, ceremony 15:00")
		})
	}
}

func TestUndoRestoresOnlyWhatHasNotChangedAgain(t *testing.T) {
	t.Parallel()
	s := newFixture(t, items{"arch": {Title: "Arch", Time: "12:00"}})
	s.edit(items{"arch": {Title: "Arch", Time: "10:00"}})
	edited := s.Version
	s.Set(facts.Start, "2027-06-12T16:00:00+02:00")
	s.apply(s.editor().Undo(edited))
	s.wantTimes("arch 12:00, ceremony 16:00")

	_, err := s.editor().Undo(edited)
	factstest.WantFieldError(t, err, "undo", "item:arch has changed again")
}
