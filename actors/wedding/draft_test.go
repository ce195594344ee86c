package wedding_test

import (
	"encoding/json"
	"slices"
	"testing"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/wedding/editing"
	"github.com/wedsync/wedsync/actors/wedding/runsheet"
)

// editDraft saves a change of the draft.
func (s *stage) editDraft(change func(*editing.DraftEdit)) *editing.DraftView {
	s.t.Helper()
	e := s.Editor().ViewDraft().Edit()
	change(&e)
	d, err := s.Editor().EditDraft(e)
	s.must(err)
	s.Draft.Replace(d, s.now)
	return s.Editor().ViewDraft()
}

func (s *stage) sendDraft() map[string]*event.WeddingSummary {
	s.t.Helper()
	return s.patch(s.Editor().DraftChanges(s.Editor().DraftRevision()))
}

func TestADraftChangesNothingUntilItIsSent(t *testing.T) {
	t.Parallel()
	s := sheetStage(t, saturday, items{"photos": {Title: "Photos", After: "ceremony", Offset: 60, Participants: only("dj")}})
	version := s.Version
	v := s.editDraft(func(e *editing.DraftEdit) {
		e.Add(runsheet.Item{Title: "Arch", Time: "12:00", After: "ceremony", Participants: only("florist")})
		e.Facts["guestCount"] = json.RawMessage("80")
	})
	if !v.Unsent || !slices.Equal(v.Changed, []string{"arch"}) || s.Version != version || !s.Entry().Drafted {
		t.Errorf("the draft is %+v, and the wedding has version %d", v, s.Version)
	}
	s.wantTimes("ceremony 15:00, photos 16:00")

	s.sendDraft()
	s.set(`{"start":"2027-06-12T16:00:00+02:00"}`)
	s.wantTimes("arch 13:00, ceremony 16:00, photos 17:00")
	if v := s.Editor().ViewDraft(); v.Unsent || len(v.Conflicts) > 0 {
		t.Errorf("after sending, the draft is %+v", v)
	}
}
