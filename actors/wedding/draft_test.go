package wedding_test

import (
	"encoding/json"
	"errors"
	"slices"
	"strings"
	"testing"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/wedding"
)

// editDraft saves a change of the draft.
func (s *stage) editDraft(change func(*wedding.DraftEdit)) *wedding.DraftView {
	s.t.Helper()
	e := s.ViewDraft().Edit()
	change(&e)
	d, err := s.EditDraft(e)
	s.must(err)
	s.Draft.Replace(d, s.now)
	return s.ViewDraft()
}

func (s *stage) sendDraft() map[string]*event.WeddingSummary {
	s.t.Helper()
	return s.patch(s.DraftChanges(s.DraftRevision()))
}

func drafted(e *wedding.DraftEdit, id string) *wedding.DraftItem {
	return &e.Items[slices.IndexFunc(e.Items, func(item wedding.DraftItem) bool { return item.ID == id })]
}

func TestADraftChangesNothingUntilItIsSent(t *testing.T) {
	t.Parallel()
	s := sheetStage(t, saturday, items{"photos": {Title: "Photos", After: "ceremony", Offset: 60, Participants: only("dj")}})
	version := s.Version
	v := s.editDraft(func(e *wedding.DraftEdit) {
		e.Add(wedding.Item{Title: "Arch", Time: "12:00", After: "ceremony", Participants: only("florist")})
		e.Facts["guestCount"] = json.RawMessage("80")
	})
	if !v.Unsent || !slices.Equal(v.Changed, []string{"arch"}) || s.Version != version || !s.Entry().Drafted {
		t.Errorf("the draft is %+v, and the wedding has version %d", v, s.Version)
	}
	s.wantTimes("ceremony 15:00, photos 16:00")

	s.sendDraft()
	s.set(`{"start":"2027-06-12T16:00:00+02:00"}`)
	s.wantTimes("arch 13:00, ceremony 16:00, photos 17:00")
	if v := s.ViewDraft(); v.Unsent || len(v.Conflicts) > 0 {
		t.Errorf("after sending, the draft is %+v", v)
	}
}

func TestADraftThatMovesOnlyTheCeremonyIsWarnedAbout(t *testing.T) {
	t.Parallel()
	s := sheetStage(t, saturday, items{"confetti": {Title: "Confetti", After: "ceremony", Offset: 45}})
	v := s.editDraft(func(e *wedding.DraftEdit) { drafted(e, "ceremony").Time = "16:30" })
	if len(v.Warnings) != 1 || v.Warnings[0].Kind != wedding.WarningCrossed {
		t.Errorf("the warnings are %+v", v.Warnings)
	}
	s.sendDraft()
	s.wantTimes("confetti 15:45, ceremony 16:30")
	if got := s.warnings(nil); !strings.HasPrefix(got, "crossed: Confetti") {
		t.Errorf("the wedding's warnings are %q", got)
	}
}

func TestADraftDoesNotOverwriteANewerValue(t *testing.T) {
	t.Parallel()
	s := sheetStage(t, saturday, items{"arch": {Title: "Arch", Time: "12:00"}, "cake": {Title: "Cake", Time: "20:00"}})
	stale := s.editDraft(func(e *wedding.DraftEdit) { drafted(e, "arch").Time = "11:00" }).Edit()
	s.edit(items{"cake": {Title: "Cake", Time: "21:00"}})
	if _, err := s.EditDraft(stale); !errors.Is(err, wedding.ErrChanged) || len(s.ViewDraft().Conflicts) > 0 {
		t.Errorf("after a change of another item: error %v, conflicts %v", err, s.ViewDraft().Conflicts)
	}

	s.edit(items{"arch": {Title: "Arch", Time: "12:30"}})
	v := s.editDraft(func(e *wedding.DraftEdit) { drafted(e, "arch").Place = "Lawn" }) // saving again decides nothing
	if len(v.Conflicts) != 1 || v.Conflicts[0].Item.Time != "12:30" {
		t.Fatalf("the conflicts are %+v", v.Conflicts)
	}
	_, err := s.DraftChanges(v.Revision)
	wantFieldError(t, err, "draft", "item:arch")

	s.editDraft(func(e *wedding.DraftEdit) { e.Reviewed = []string{"item:arch"} })
	s.sendDraft()
	s.wantTimes("arch 11:00, ceremony 15:00, cake 21:00")
}

func TestAnUnfinishedItemIsSavedButNotSent(t *testing.T) {
	t.Parallel()
	s := sheetStage(t, saturday, nil)
	v := s.editDraft(func(e *wedding.DraftEdit) { e.Add(wedding.Item{Title: "Cake"}) })
	_, err := s.DraftChanges(v.Revision)
	wantFieldError(t, err, "items.cake.time", "is missing")

	e := v.Edit()
	drafted(&e, "cake").Note = strings.Repeat("x", 501)
	_, err = s.EditDraft(e)
	wantFieldError(t, err, "items.cake.note", "the maximum is 500")
}

func TestErasureReachesTheDraft(t *testing.T) {
	t.Parallel()
	s := sheetStage(t, saturday, nil)
	s.editDraft(func(e *wedding.DraftEdit) {
		e.Add(wedding.Item{Title: "Arch", Time: "12:00", Note: "Ring +4915112345678"})
	})
	who, err := event.Person("+4915112345678")
	s.must(err)
	found := s.Scrub(who, s.now)
	record, err := event.Encode(s.Wedding)
	if s.must(err); len(found) == 0 || strings.Contains(string(record), "12345678") {
		t.Errorf("found %v, and kept %s", found, record)
	}
	if !slices.Equal(s.ViewDraft().Changed, []string{"arch"}) {
		t.Errorf("the draft is %+v", s.ViewDraft())
	}
}

func TestACopyKeepsRolesAndDistances(t *testing.T) {
	t.Parallel()
	other := sheetStage(t, saturday, items{
		"hair":      {Title: "Hair", Time: "09:00", Place: "Hotel Post, room 12", Note: "Anna's mother too", Roles: only("Stylist")},
		"rehearsal": {Title: "Rehearsal", Time: "18:00", Day: -1},
		"arrival":   {Title: "Guests arrive", After: "ceremony", Offset: -30, Info: true},
	})
	s := sheetStage(t, "2027-07-03T12:00:00+02:00", nil)
	got, err := event.Encode(s.CopyItems(other.Wedding, 12*60, true))
	s.must(err)
	const want = `[{"title":"Rehearsal","time":"18:00","day":-1},{"title":"Hair","time":"06:00","roles":["Stylist"]},` +
		`{"title":"Guests arrive","time":"11:30","after":"ceremony","info":true},{"title":"Ceremony"}]`
	if string(got) != want {
		t.Errorf("got  %s\nwant %s", got, want)
	}
}
