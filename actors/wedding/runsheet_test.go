package wedding_test

import (
	"errors"
	"fmt"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/wedding/brief"
	"github.com/wedsync/wedsync/actors/wedding/facts"
	"github.com/wedsync/wedsync/actors/wedding/facts/factstest"
	"github.com/wedsync/wedsync/actors/wedding/messaging"
	"github.com/wedsync/wedsync/actors/wedding/runsheet"
	"github.com/wedsync/wedsync/actors/wedding/team"
	"github.com/wedsync/wedsync/actors/wedding/tracking"
)

const (
	dj       = "supplierId=2"
	saturday = "2027-06-12T15:00:00+02:00"
)

func TestRepeatedHour(t *testing.T) {
	t.Parallel()
	teardown := func(offset int) items {
		return items{"teardown": {Title: "Teardown", After: "ceremony", Offset: offset, Participants: only("dj")}}
	}
	s := sheetStage(t, "2027-10-30T20:00:00+02:00", teardown(390))
	if sent := s.edit(teardown(450)); sent["dj"] == nil {
		t.Error("the DJ is not told of a move from the first 02:30 to the second")
	}
	var item runsheet.Item
	err := errors.Join(runsheet.FixAt(s.Facts, &item, "2027-10-31T02:30:00+02:00"), runsheet.FixAt(s.Facts, &item, "2027-10-31T02:30:00+01:00"))
	factstest.WantFieldError(t, err, "start", "clocks repeat")
	if s.must(runsheet.FixAt(s.Facts, &item, "2027-10-28T22:30:00Z")); item.Day != -1 || item.Time != "00:30" {
		t.Errorf("the item is fixed at %s on day %d, want 00:30 on day -1", item.Time, item.Day)
	}
}

func TestOnlyThoseConcernedAreAsked(t *testing.T) {
	t.Parallel()
	s := sheetStage(t, saturday, items{
		"ceremony": {Title: "Vows", Participants: only("dj")},
		"setup":    {Title: "Set-up", Time: "11:00", Participants: only("florist")},
		"check":    {Title: "Sound check", After: "ceremony", Offset: -60, Participants: only("dj")},
	})
	s.answer(florist, false)
	s.answer(dj, false)
	sent := s.set(`{"start":"2027-06-12T16:30:00+02:00"}`)
	if len(sent) != 1 || sent["dj"].Sheet.Call != "2027-06-12T15:30:00+02:00" || sent["dj"].Sheet.Lines[0].Was != "2027-06-12T14:00:00+02:00" {
		t.Errorf("a later ceremony sends %+v, want only the DJ's new call time", sent)
	}
	s.wantState("florist", tracking.StateConfirmed)
	s.wantState("dj", tracking.Delivered)

	// A message with another date is still on its way when the wedding returns to Saturday.
	s.route(s.apply(facts.Changes{"start": []byte(`"2027-06-19T16:30:00+02:00"`)}, nil)[0].Content("w"), "email1")
	s.wantState("florist", tracking.StatePending)
	if c := s.state("timeline.updated", `{"ceremonyTime":"`+saturday+`"}`); s.offer("florist", &facts.Statement{Facts: c.Facts}).Skip != "" {
		t.Error("the florist is left with the other date")
	}
}

func TestItemIsAskedAboutWithoutAMessage(t *testing.T) {
	t.Parallel()
	s := sheetStage(t, saturday, nil)
	s.SetPolicy(nil)
	s.join("baker", "3")
	for _, at := range []string{"12:00", "12:30"} {
		s.answer("supplierId=3", false)
		s.wantState("baker", tracking.StateConfirmed)
		s.edit(items{"cake": {Title: "Cake", Time: at, Participants: only("baker")}})
		s.wantState("baker", tracking.Unreachable)
	}
}

func TestEarlyItemIsUrgent(t *testing.T) {
	t.Parallel()
	s := sheetStage(t, "2027-06-12T20:00:00+02:00", nil)
	s.now = time.Date(2027, 6, 11, 20, 30, 0, 0, time.UTC)
	sent := s.edit(items{
		"load-in": {Title: "Load-in", Time: "06:00", Participants: only("florist")},
		"check":   {Title: "Sound check", Time: "19:30", Participants: only("dj")},
	})
	morning := time.Date(2027, 6, 12, 5, 0, 0, 0, time.UTC) // 07:00 in Berlin
	early, late := morning.After(brief.Deadline(sent["florist"], s.now)), morning.After(brief.Deadline(sent["dj"], s.now))
	if !early || late {
		t.Errorf("urgent for the florist: %v, for the DJ: %v; want only the florist", early, late)
	}
}

func TestRemindersCountFromCallTime(t *testing.T) {
	t.Parallel()
	s := sheetStage(t, saturday, nil)
	s.policy.MinWait, s.policy.MaxWait, s.now = week, week, ceremony.Add(-4*24*time.Hour)
	s.edit(items{"arch": {Title: "Arch", Time: "08:00", Day: -1, Participants: only("florist")}})
	s.runUntil(ceremony)
	want := map[string]time.Time{florist: time.Date(2027, 6, 11, 6, 0, 0, 0, time.UTC), dj: time.Date(2027, 6, 12, 13, 0, 0, 0, time.UTC)}
	for _, n := range s.log {
		if n.Kind == messaging.NoticeCall && n.At.Equal(want[n.Person].Add(-messaging.CallBefore)) {
			delete(want, n.Person)
		}
	}
	if len(want) > 0 {
		t.Errorf("the planner is not asked to call a day before %v: %+v", want, s.reminded())
	}
}

// largeStage returns a wedding with 50 participants and a full run sheet.
func largeStage(tb testing.TB) *stage {
	tb.Helper()
	s, all := sheetStage(tb, saturday, nil), items{}
	for i := 3; i <= 50; i++ {
		s.join("p"+strconv.Itoa(i), strconv.Itoa(i), "email")
	}
	for i := range facts.MaxItems - 1 {
		all["i"+strconv.Itoa(i)] = &runsheet.Item{
			Title: "Item " + strconv.Itoa(i), After: "ceremony", Offset: 2*i - 200,
			Duration: 20, Participants: only(s.Participants.Active()[i%50].ID),
		}
	}
	st := s.apply(s.Schedule().EditItems(all, nil))[0]
	for _, p := range s.Participants.Active() {
		s.write(s.methods[p.ID][0].Address, s.offer(p.ID, st).Content)
	}
	return s
}

// TestLargeRunSheet counts allocations, because times vary with the machine's load.
func TestLargeRunSheet(t *testing.T) { //nolint:paralleltest // AllocsPerRun counts those of other tests
	s, minute := largeStage(t), 0
	for _, c := range []struct {
		name  string
		limit float64
		run   func()
	}{
		{"moving the ceremony", 75_000, func() {
			minute++
			s.set(fmt.Sprintf(`{"start":"2027-06-12T15:%02d:00+02:00"}`, minute))
		}},
		{"the view", 30_000, func() { s.View(nil) }},
		{"the rows", 20_000, func() { s.Rows(s) }},
		{"preflight", 35_000, func() { s.Checker().Readiness(s.Bind(s), func(string) string { return "" }) }},
		{"updates", 15_000, func() { s.BringUpToDate(s, s.now.Add(time.Minute)) }},
		{"reminders", 160_000, func() { s.Reminder().Remind(s.Bind(s), s.policy, s.now) }},
	} {
		if got := testing.AllocsPerRun(1, c.run); got > c.limit {
			t.Errorf("%s takes %.0f allocations, want at most %.0f", c.name, got, c.limit)
		}
	}
	if record, err := event.Encode(s.Wedding); err != nil || len(record) > 256<<10 {
		t.Errorf("the record has %d bytes, error %v", len(record), err)
	}
}

func TestWhoeverIsHiredForARoleGetsItsItems(t *testing.T) {
	t.Parallel()
	s := sheetStage(t, saturday, items{"harp": {Title: "Harp", Time: "13:00", Roles: only("Harpiste", "Bride")}})
	if got, want := s.warnings(nil), "unfilled: Nobody is hired as Harpiste yet, for Harp."; got != want {
		t.Errorf("the warnings are %q, want %q", got, want)
	}
	invalid := s.Staffing().Set(team.Participant{ID: "ida", Role: "HARPISTÉ", Owner: facts.Owner{"supplierId": "9"}}, s.now)
	if invalid != nil {
		t.Fatal(invalid)
	}
	if calls := s.Snapshot().CallTimes(s.Participants.ParticipantByID("ida")); len(calls) != 1 || !strings.Contains(calls[0], "13:00") || s.warnings(nil) != "" {
		t.Errorf("her call times are %v, and the warnings %q", calls, s.warnings(nil))
	}
}

func TestAWarningLastsUntilItIsSettled(t *testing.T) {
	t.Parallel()
	s := sheetStage(t, saturday, items{
		"flowers": {Title: "Flowers", Time: "12:00", Duration: 60},
		"cake":    {Title: "Cake", After: "ceremony", Offset: 300},
	})
	s.set(`{"start":"2027-06-12T14:00:00+02:00"}`)
	if got := s.warnings(nil); got != "" {
		t.Errorf("a move that passes nothing warns %q", got)
	}
	const passing = `{"start":"2027-06-12T11:00:00+02:00"}`
	const crossed = "crossed: Flowers at 12:00 is now after the ceremony at 11:00. It was before it."
	for name, settle := range map[string]func(){
		"moving back": func() { s.set(`{"start":"2027-06-12T14:30:00+02:00"}`) },
		"dismissing":  func() { s.Conflicts().Dismiss(s.RunSheet(nil).Warnings[0].ID) },
	} {
		if s.set(passing); s.warnings(nil) != crossed {
			t.Fatalf("before %s, the warnings are %q", name, s.warnings(nil))
		}
		if settle(); s.warnings(nil) != "" {
			t.Errorf("after %s, the warnings are %q", name, s.warnings(nil))
		}
		s.set(`{"start":"2027-06-12T14:00:00+02:00"}`)
	}
}
