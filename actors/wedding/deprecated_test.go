package wedding_test

import (
	"encoding/json"
	"slices"
	"testing"
	"time"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/wedding"
)

func TestRestatedChangesReachEachRecipient(t *testing.T) {
	t.Parallel()
	const three, four = "2031-05-10T15:00:00Z", "2031-05-10T16:00:00Z"
	var w wedding.Wedding
	publish := func(second int64, start string) *wedding.Statement {
		var s wedding.Statement
		s.Read(&event.Event{
			Seq:        uint64(second),
			Type:       "timeline.updated",
			AcceptedAt: time.Unix(second, 0),
			Payload:    json.RawMessage(`{"ceremonyTime":"` + start + `","venue":"Mill"}`),
		}, nil)
		w.Merge(time.Unix(second, 0), &s)
		return &s
	}
	florist, band, cook := wedding.Address{Integration: "florist"}, wedding.Address{Integration: "band"}, wedding.Address{Integration: "cook"}
	first := publish(2, three)
	w.Recipient(band).Delivered(first.Content(""), time.Unix(2, 0))
	moved := publish(3, four)
	w.Recipient(florist).Delivered(moved.Content(""), time.Unix(3, 0))
	repeated, late := publish(4, four), publish(1, three)
	for name, c := range map[string]struct {
		statement *wedding.Statement
		to        wedding.Address
		want      []event.FactChange
	}{
		"holds the old time": {repeated, band, []event.FactChange{{Fact: "start", Value: four, Previous: three}}},
		"holds nothing":      {repeated, cook, []event.FactChange{{Fact: "start", Value: four}}},
		"holds the new time": {repeated, florist, nil},
		"the change itself":  {moved, band, nil},
		"an outdated event":  {late, florist, nil},
	} {
		if got := w.Restated(c.statement, []wedding.Address{c.to}); !slices.Equal(got, c.want) {
			t.Errorf("%s: got %v, want %v", name, got, c.want)
		}
	}
}

func TestDeprecatedNamesFollowTheRule(t *testing.T) {
	t.Parallel()
	s := sheetStage(t, saturday, nil)
	st := s.apply(s.EditItems(items{"setup": {Title: "Set-up", Time: "09:00", Participants: only("florist")}}, nil))[0]
	hers, his := s.Peek(s.methods["florist"][0].Address), s.Peek(s.methods["dj"][0].Address)
	if s.Unaffected(hers, st) || !s.Unaffected(his, st) {
		t.Error("the item must affect only the florist")
	}
	sum := s.Summary(st)
	_, listed := s.Tells(hers, st, st.Content("w"))
	s.Address(sum, hers, listed)
	if !sum.Sheet.Listed || !slices.Equal(sum.Changes, []event.FactChange{{Fact: wedding.FactSchedule}}) {
		t.Errorf("her summary is %+v", sum)
	}
	if wedding.Urgent(sum, s.now, s.now) || !wedding.Urgent(sum, ceremony, s.now) {
		t.Error("only a hold until the wedding must be too long")
	}
	changes := []event.FactChange{{Fact: wedding.FactStart}}
	s.Rebase(changes, hers.Address, nil, s.now)
	if changes[0].Previous != saturday {
		t.Errorf("the changes are %v, want the start that she was told", changes)
	}
	if reminder, c := s.Reminder(florist, s.now); reminder.Token == "" || len(c.Facts) == 0 {
		t.Errorf("the reminder is %+v with %+v", reminder, c)
	}
}
