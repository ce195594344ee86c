package editing_test

import (
	"errors"
	"slices"
	"strings"
	"testing"

	"github.com/wedsync/wedsync/actors/wedding/editing"
	"github.com/wedsync/wedsync/actors/wedding/facts"
	"github.com/wedsync/wedsync/actors/wedding/facts/factstest"
	"github.com/wedsync/wedsync/actors/wedding/runsheet"
)

// editDraft saves a change of the draft.
func (s *fixture) editDraft(change func(*editing.DraftEdit)) *editing.DraftView {
	s.t.Helper()
	e := s.editor().ViewDraft().Edit()
	change(&e)
	d, err := s.editor().EditDraft(e)
	s.must(err)
	s.draft.Replace(d, s.Now)
	return s.editor().ViewDraft()
}

func (s *fixture) sendDraft() {
	s.t.Helper()
	s.apply(s.editor().DraftChanges(s.editor().DraftRevision()))
}

func drafted(e *editing.DraftEdit, id string) *runsheet.DraftItem {
	return &e.Items[slices.IndexFunc(e.Items, func(item runsheet.DraftItem) bool { return item.ID == id })]
}

func TestADraftThatMovesOnlyTheCeremonyIsWarnedAbout(t *testing.T) {
	t.Parallel()
	s := newFixture(t, items{"confetti": {Title: "Confetti", After: "ceremony", Offset: 45}})
	v := s.editDraft(func(e *editing.DraftEdit) { drafted(e, "ceremony").Time = "16:30" })
	if len(v.Warnings) != 1 || v.Warnings[0].Kind != runsheet.WarningCrossed {
		t.Errorf("the warnings are %+v", v.Warnings)
	}
	s.sendDraft()
	s.wantTimes("confetti 15:45, ceremony 16:30")
	if got := s.schedule().Warnings(nil, runsheet.Exemptions{}); !slices.Equal(got, v.Warnings) {
		t.Errorf("the wedding's warnings are %+v", got)
	}
}

func TestADraftDoesNotOverwriteANewerValue(t *testing.T) {
	t.Parallel()
	s := newFixture(t, items{"arch": {Title: "Arch", Time: "12:00"}, "cake": {Title: "Cake", Time: "20:00"}})
	stale := s.editDraft(func(e *editing.DraftEdit) { drafted(e, "arch").Time = "11:00" }).Edit()
	s.edit(items{"cake": {Title: "Cake", Time: "21:00"}})
	if _, err := s.editor().EditDraft(stale); !errors.Is(err, facts.ErrChanged) || len(s.editor().ViewDraft().Conflicts) > 0 {
		t.Errorf("after a change of another item: error %v, conflicts %v", err, s.editor().ViewDraft().Conflicts)
	}

	s.edit(items{"arch": {Title: "Arch", Time: "12:30"}})
	v := s.editDraft(func(e *editing.DraftEdit) { drafted(e, "arch").Place = "Lawn" }) // saving again decides nothing
	if len(v.Conflicts) != 1 || v.Conflicts[0].Item.Time != "12:30" {
		t.Fatalf("the conflicts are %+v", v.Conflicts)
	}
	_, err := s.editor().DraftChanges(v.Revision)
	factstest.WantFieldError(t, err, "draft", "item:arch")

	s.editDraft(func(e *editing.DraftEdit) { e.Reviewed = []string{"item:arch"} })
	s.sendDraft()
	s.wantTimes("arch 11:00, ceremony 15:00, cake 21:00")
}

func TestAnUnfinishedItemIsSavedButNotSent(t *testing.T) {
	t.Parallel()
	s := newFixture(t, nil)
	v := s.editDraft(func(e *editing.DraftEdit) { e.Add(runsheet.Item{Title: "Cake"}) })
	_, err := s.editor().DraftChanges(v.Revision)
	factstest.WantFieldError(t, err, "items.cake.time", "is missing")

	e := v.Edit()
	drafted(&e, "cake").Note = strings.Repeat("x", 501)
	_, err = s.editor().EditDraft(e)
	factstest.WantFieldError(t, err, "items.cake.note", "the maximum is 500")
}
