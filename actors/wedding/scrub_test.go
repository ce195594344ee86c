package wedding_test

import (
	"slices"
	"strings"
	"testing"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/wedding/editing"
	"github.com/wedsync/wedsync/actors/wedding/runsheet"
	"github.com/wedsync/wedsync/actors/wedding/tracking"
)

func TestErasureKeepsItems(t *testing.T) {
	t.Parallel()
	for _, published := range []bool{false, true} {
		s := sheetStage(t, saturday, items{
			"setup": {Title: "Set-up", Time: "09:00", Note: "Ring +4915112345678 at the gate", Participants: only("florist")},
			"check": {Title: "Sound check", After: "setup", Offset: 60, Note: "Bring a cable", Participants: only("dj")},
		})
		if published {
			s.set(`{"schedule":` + strings.Replace(s.Snapshot().List(), "Set-up", "Flowers", 1) + `}`)
		}
		s.answer(dj, false)
		who, err := event.Person("+4915112345678")
		s.must(err)
		found := s.Privacy().Scrub(who, s.now)
		record, err := event.Encode(s.Wedding)
		if s.must(err); len(found) == 0 || strings.Contains(string(record)+s.Snapshot().List(), "12345678") {
			t.Errorf("found %v, and kept %s", found, record)
		}
		s.wantTimes("setup 09:00, check 10:00, ceremony 15:00")
		s.wantState("dj", tracking.StateConfirmed)
	}
}

func TestErasureReachesTheDraft(t *testing.T) {
	t.Parallel()
	s := sheetStage(t, saturday, nil)
	s.editDraft(func(e *editing.DraftEdit) {
		e.Add(runsheet.Item{Title: "Arch", Time: "12:00", Note: "Ring +4915112345678"})
	})
	who, err := event.Person("+4915112345678")
	s.must(err)
	found := s.Privacy().Scrub(who, s.now)
	record, err := event.Encode(s.Wedding)
	if s.must(err); len(found) == 0 || strings.Contains(string(record), "12345678") {
		t.Errorf("found %v, and kept %s", found, record)
	}
	if !slices.Equal(s.Editor().ViewDraft().Changed, []string{"arch"}) {
		t.Errorf("the draft is %+v", s.Editor().ViewDraft())
	}
}

func TestErasureKeepsTheRestOfAList(t *testing.T) {
	t.Parallel()
	s := sheetStage(t, saturday, nil)
	const dinner = `{"title":"Dinner","time":"7:00","table":12345678901234567890}`
	s.set(`{"schedule":[{"time":"1pm","title":"Pick-up","note":"Ask kit@cars.test","kit@cars.test":true},"3:30 Meet kit@cars.test",` + dinner + `]}`)
	who, err := event.Person("kit@cars.test")
	s.must(err)
	found := s.Privacy().Scrub(who, s.now)
	record, err := event.Encode(s.Wedding)
	if s.must(err); len(found) == 0 || strings.Contains(string(record), "cars.test") || !strings.Contains(s.Snapshot().List(), dinner) {
		t.Errorf("found %v, and kept %s", found, record)
	}
	s.wantTimes("pick-up 13:00, erased 15:30, dinner 19:00")
}
