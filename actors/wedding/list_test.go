package wedding_test

import (
	"encoding/json"
	"os"
	"strings"
	"testing"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/wedding/facts"
	"github.com/wedsync/wedsync/actors/wedding/facts/factstest"
	"github.com/wedsync/wedsync/actors/wedding/tracking"
)

func TestContradictingList(t *testing.T) {
	t.Parallel()
	s := sheetStage(t, saturday, nil)
	sent := s.set(`{"schedule":[{"time":"14:15","title":"Ceremony"}]}`)
	all := s.Conflicts().All()
	if len(all) != 1 || all[0].Kind != facts.Contradicts || all[0].Value != "Ceremony, 15:00" || all[0].OtherValue != "Ceremony, 14:15" {
		t.Errorf("the conflicts are %+v", all)
	}
	if sum := sent["dj"]; sum.Start != saturday || sum.Sheet.Lines[0].Start != saturday {
		t.Errorf("the message has the start %s and the lines %+v", sum.Start, sum.Sheet.Lines)
	}
	if s.set(`{"start":"2027-06-12T14:15:00+02:00"}`); len(s.Conflicts().All()) > 0 {
		t.Errorf("the start agrees, but the conflicts are %+v", s.Conflicts().All())
	}
}

func TestASuppliersOtherTimeNeedsThePlanner(t *testing.T) {
	t.Parallel()
	s := sheetStage(t, saturday, items{"dinner": {Title: "Dinner", Time: "19:00"}})
	s.answer(florist, false)
	s.listFrom("2", `["17:00 Dinner","21:00 First dance"]`)
	s.wantTimes("ceremony 15:00, dinner 19:00, first-dance 21:00")
	s.wantState("florist", tracking.StateConfirmed)
	all := s.Conflicts().All()
	if len(all) != 1 || all[0].Value != "Dinner, 19:00" || all[0].OtherValue != "Dinner, 17:00" || all[0].OtherSource != "api:supplierId=2" {
		t.Errorf("the conflicts are %+v", all)
	}
	if r := s.Checker().Attention(s.Bind(s), s.now); r == nil || !strings.Contains(r.Problems[0].Detail, "Dinner, 17:00") || !s.MayNeedPlanner() {
		t.Errorf("the planner is shown %+v", r)
	}
	if s.Conflicts().Dismiss(facts.Schedule); s.Checker().Attention(s.Bind(s), s.now) != nil || s.MayNeedPlanner() {
		t.Error("the dismissed conflict still needs the planner")
	}
}

func TestSuppliersListsAreSeparate(t *testing.T) {
	t.Parallel()
	const flowers = `["09:00 Set-up","22:00 Pick-up"]`
	for name, plan := range map[string]func(*stage){
		"her list": func(s *stage) { s.listFrom("1", flowers) },
		"her items": func(s *stage) {
			s.edit(items{
				"a": {Title: "Set-up", Time: "09:00", Participants: only("florist")},
				"b": {Title: "Pick-up", Time: "22:00", Participants: only("florist")},
			})
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			s := sheetStage(t, saturday, nil)
			plan(s)
			s.answer(florist, false)
			s.listFrom("2", `["13:00 Set-up","20:00 First dance"]`)
			s.listFrom("2", `["13:30 Set-up","15:00 Ceremony"]`)
			sheets := map[string]string{florist: "09:00 Set-up, 15:00 Ceremony, 22:00 Pick-up, ", dj: "13:30 Set-up, 15:00 Ceremony, "}
			for key, want := range sheets {
				var got strings.Builder
				for _, l := range s.Snapshot().CallSheet(key).Lines {
					got.WriteString(l.Start[11:16] + " " + l.Title + ", ")
				}
				if got.String() != want {
					t.Errorf("%s has %s want %s", key, &got, want)
				}
			}
			s.wantState("florist", tracking.StateConfirmed)
			s.must(s.Reminder().AskAgain(s.Bind(s), "dj", s.now))
			s.runUntil(s.now)
			s.answer(dj, false)
			s.listFrom("1", strings.Replace(flowers, "22:00", "23:00", 1))
			s.wantState("dj", tracking.StateConfirmed)
			s.set(`{"start":"2027-06-12T16:00:00+02:00"}`)
			if s.Book().Question(florist, s.now).Answer != nil {
				t.Error("the ceremony no longer concerns the florist")
			}
		})
	}
}

// The stored wedding is from the release before run sheets. Both suppliers have received and confirmed its list.
func TestEarlierStoredWeddingStaysConfirmed(t *testing.T) {
	t.Parallel()
	s := sheetStage(t, saturday, nil)
	record, err := os.ReadFile("testdata/list.json")
	s.must(err)
	s.Wedding, s.seq, s.now = nil, 10, s.now.AddDate(0, 0, 1)
	s.must(event.Decode(record, &s.Wedding))
	s.SetPolicy(s)
	s.wantState("florist", tracking.StateConfirmed)
	s.wantState("dj", tracking.StateConfirmed)
	s.wantTimes("ceremony 15:00, dinner 19:00")
	sent := s.edit(items{"check": {Title: "Sound check", Time: "13:00", Participants: only("dj")}})
	if len(sent) != 1 || sent["dj"].Sheet.Lines[0].Change != event.LineAdded {
		t.Errorf("the DJ's item sends %+v", sent)
	}
	s.wantState("florist", tracking.StateConfirmed)
	s.wantState("dj", tracking.Delivered)
	if sent := s.edit(items{"dinner": {Title: "Dinner", Time: "19:30"}}); len(sent) != 2 {
		t.Errorf("everybody's item sends %+v", sent)
	}
	s.wantState("florist", tracking.Delivered)
}

func FuzzList(f *testing.F) {
	f.Add(`[{"id":"check","time":"25:00","duration":-1},"9.30pm – Cake",{"title":"Ceremony","time":"0001-01-01T00:00:00Z"},[]]`, false)
	f.Add(`[{"id":"ceremony","title":"Vows","time":"3pm","date":"9999-12-31"},{"title":"ceremony"},{"name":"Set-up","time":"1:00"}]`, true)
	f.Add(`["9:00 a","9:00 a",0]`, true)
	f.Fuzz(func(t *testing.T, list string, bySupplier bool) {
		if list = strings.ToValidUTF8(list, ""); !json.Valid([]byte(list)) { // ingest refuses it
			return
		}
		checkAnyList(t, list, bySupplier)
	})
}

// This list is not a seed, because its variants would take most of the fuzzer's time.
func TestAListOfManyEqualEntries(t *testing.T) {
	t.Parallel()
	checkAnyList(t, `[`+strings.Repeat(`"9:00 a",`, 900)+`0]`, true)
}

// checkAnyList checks that a list gives items with distinct IDs, and that saving does not change them.
func checkAnyList(t *testing.T, list string, bySupplier bool) {
	t.Helper()
	s := sheetStage(t, saturday, items{
		"setup": {Title: "Set-up", Time: "09:00", Participants: only("florist")},
		"check": {Title: "Check", After: "setup"},
	})
	if bySupplier {
		s.listFrom("2", list)
	} else {
		s.state("timeline.updated", `{"schedule":`+list+`}`)
	}
	s.move(ceremony)
	seen := map[string]bool{}
	for _, item := range s.RunSheet(nil).Items {
		if seen[item.ID] || item.ID == "" {
			t.Errorf("the ID %q is empty or repeated", item.ID)
		}
		seen[item.ID] = true
	}
	s.Book().Question(dj, s.now)
	if want := outcome(t, s.Wedding); outcome(t, stored(t, s.Wedding)) != want { // outcome requires valid JSON
		t.Errorf("saving changed %s", want)
	}
}

func TestEditsAfterAListDoNotBringItsEntriesBack(t *testing.T) {
	t.Parallel()
	s := sheetStage(t, saturday, items{
		"dance": {Title: "Dance", Time: "21:00", Participants: only("dj")},
		"van":   {Title: "Load-in", Time: "09:00", Participants: only("florist")},
	})
	dance := func(time string) items {
		return items{"dance": {Title: "First dance", Time: time, Participants: only("dj")}}
	}
	s.edit(dance("21:30"))
	s.set(`{"schedule":["09:00 Load-in","15:00 Ceremony","21:30 First dance"]}`)
	for _, time := range []string{"22:00", "22:10", "22:20"} {
		if sent := s.edit(dance(time)); len(sent) != 1 {
			t.Errorf("the move to %s is sent to %d people, want only the DJ", time, len(sent))
		}
		s.wantTimes("van 09:00, ceremony 15:00, dance " + time)
	}
	s.edit(items{"dance": nil})
	s.wantTimes("van 09:00, ceremony 15:00")

	s.edit(items{"truck": {Title: "Ceremony flowers", Time: "10:00"}, "gear": {Title: "Load-in", Time: "12:00", Participants: only("dj")}})
	s.wantTimes("van 09:00, truck 10:00, gear 12:00, ceremony 15:00")
	_, err := s.Schedule().EditItems(items{"cermony": {Title: "Ceremony", Time: "16:00"}}, nil)
	factstest.WantFieldError(t, err, "items.cermony.title", "use that id")
}

func TestSuppliersOwnListSetsTheCallTime(t *testing.T) {
	t.Parallel()
	s := sheetStage(t, saturday, items{"dance": {Title: "First dance", Time: "21:30", Participants: only("dj")}})
	s.listFrom("2", `["14:00 Sound check"]`)
	if call := s.Snapshot().CallSheet("supplierId=2").Call; call != "2027-06-12T14:00:00+02:00" {
		t.Errorf("his call time is %s, want that of the sound check", call)
	}
	lines := s.Book().Question("supplierId=2", s.now).Sheet.Lines
	s.answer("supplierId=2", false)
	s.set(`{"schedule":["21:30 First dance"]}`)
	after := s.Book().Question("supplierId=2", s.now).Sheet.Lines
	if after[len(after)-1].Title != lines[0].Title || after[len(after)-1].Change != event.LineRemoved {
		t.Errorf("after the planner's list, his lines are %+v; want the sound check removed", after)
	}
}
