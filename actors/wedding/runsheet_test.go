package wedding_test

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/wedding"
)

const (
	dj       = "supplierId=2"
	saturday = "2027-06-12T15:00:00+02:00"
)

type items = map[string]*wedding.Item

func (*stage) Notifies() bool { return false }

func (*stage) Passes(*wedding.Wedding, *wedding.Participant, wedding.Address, wedding.Announcement) bool {
	return true
}

// sheetStage returns a wedding in Berlin whose florist and DJ have been sent the start and the given items.
func sheetStage(tb testing.TB, start string, all items) *stage {
	tb.Helper()
	s := newStage(tb, 300*24*time.Hour, "email")
	s.join("dj", "2", "email")
	s.Obey(s)
	s.set(`{"start":"` + start + `","timeZone":"Europe/Berlin"}`)
	s.edit(all)
	return s
}

func (s *stage) must(err error) {
	s.t.Helper()
	if err != nil {
		s.t.Fatal(err)
	}
}

// apply merges the events for some changes, and returns their statements.
func (s *stage) apply(changes wedding.Changes, err error) (all []*wedding.Statement) {
	s.t.Helper()
	s.must(err)
	announcements, err := s.Announce(changes)
	s.must(err)
	for _, a := range announcements {
		s.seq++
		s.now = s.now.Add(time.Second)
		st := &wedding.Statement{IDs: []string{"w"}, Source: "api"}
		st.Read(&event.Event{
			Seq: s.seq, Channel: "planning", Type: a.Type, Payload: a.Payload, OccurredAt: s.now, AcceptedAt: s.now,
			Intent: &event.Intent{Wedding: "w", Repeats: a.Repeats, Items: a.Items, Derived: a.Derived},
		}, nil)
		all = append(all, st)
	}
	s.Merge(s.now, all...)
	return all
}

// patch is like apply, but also mails the florist and the DJ. It returns the summaries by participant.
func (s *stage) patch(changes wedding.Changes, err error) map[string]*event.WeddingSummary {
	s.t.Helper()
	sent := map[string]*event.WeddingSummary{}
	for _, st := range s.apply(changes, err) {
		for _, id := range []string{"florist", "dj"} {
			if verdict := s.offer(id, st); verdict.Skip == "" {
				if l := s.write(s.methods[id][0].Address, verdict.Content); l.Skip == "" {
					sent[id] = l.Summary
				}
			}
		}
	}
	return sent
}

// offer routes a statement to a participant's first method.
func (s *stage) offer(id string, st *wedding.Statement) wedding.Verdict {
	return s.Route(s, []wedding.Address{s.methods[id][0].Address}, s.ParticipantByID(id).Owner, st, s.now)
}

// begin starts the attempt of a turn.
func (s *stage) begin(to wedding.Address, c event.Content) *wedding.Letter {
	return s.Report(&wedding.Report{Step: wedding.StepBegin, To: []wedding.Address{to}, Content: c, Turn: &wedding.Turn{}}, s.now).Letter
}

// write is like begin, but the letter also arrives.
func (s *stage) write(to wedding.Address, c event.Content) *wedding.Letter {
	l := s.begin(to, c)
	if l.Skip == "" {
		s.Report(&wedding.Report{Step: wedding.StepDelivered, To: []wedding.Address{to}, Content: c, Said: &l.Said}, s.now)
	}
	return l
}

func (s *stage) set(object string) map[string]*event.WeddingSummary {
	s.t.Helper()
	var changes wedding.Changes
	err := json.Unmarshal([]byte(object), &changes)
	return s.patch(changes, err)
}

func (s *stage) edit(all items) map[string]*event.WeddingSummary {
	s.t.Helper()
	return s.patch(s.EditItems(all, nil))
}

// listFrom merges a list that a supplier publishes.
func (s *stage) listFrom(supplier, list string) {
	s.seq++
	s.now = s.now.Add(time.Second)
	st := &wedding.Statement{IDs: []string{"w"}, Source: "api:supplierId=" + supplier, Author: wedding.Owner{"supplierId": supplier}}
	st.Read(&event.Event{Seq: s.seq, Type: "timeline.updated", Payload: json.RawMessage(`{"schedule":` + list + `}`), OccurredAt: s.now, AcceptedAt: s.now}, nil)
	s.Merge(s.now, st)
}

// wantTimes compares the IDs and the local times of all items, as in "setup 09:00, ceremony 15:00".
func (s *stage) wantTimes(want string) {
	s.t.Helper()
	var all []string
	for _, item := range s.RunSheet(nil).Items {
		_, at, _ := strings.Cut(item.Start, "T")
		all = append(all, item.ID+" "+at[:min(len(at), 5)])
	}
	if got := strings.Join(all, ", "); got != want {
		s.t.Errorf("the items are %s\nwant %s", got, want)
	}
}

func (s *stage) warnings(owner wedding.Owner) string {
	var all []string
	for _, w := range s.RunSheet(owner).Warnings {
		all = append(all, w.Kind+": "+w.Message)
	}
	return strings.Join(all, "\n")
}

func wantFieldError(t *testing.T, err error, field, reason string) {
	t.Helper()
	if invalid, ok := errors.AsType[*event.FieldError](err); !ok || invalid.Field != field || !strings.Contains(invalid.Reason, reason) {
		t.Errorf("the error is %v, want one about %s with %q", err, field, reason)
	}
}

func only(ids ...string) []string { return ids }

func TestItemTimes(t *testing.T) {
	t.Parallel()
	const spring, autumn = "2027-03-27T20:00:00+01:00", "2027-10-30T20:00:00+02:00"
	for name, c := range map[string]struct {
		start, movedTo string
		item           wedding.Item
		want, end      string
	}{
		"it ends after midnight":       {item: wedding.Item{Time: "23.30", Duration: 90}, want: "2027-06-12T23:30:00+02:00", end: "2027-06-13T01:00:00+02:00"},
		"it follows past midnight":     {item: wedding.Item{After: "ceremony", Offset: 540}, want: "2027-06-13T00:00:00+02:00"},
		"it follows into the eve":      {item: wedding.Item{After: "ceremony", Offset: -901}, want: "2027-06-11T23:59:00+02:00"},
		"Friday":                       {item: wedding.Item{Time: "10:00", Day: -1}, want: "2027-06-11T10:00:00+02:00"},
		"a follower in spring":         {start: spring, item: wedding.Item{After: "ceremony", Offset: 420}, want: "2027-03-28T04:00:00+02:00"},
		"a duration in spring":         {start: spring, item: wedding.Item{Time: "1:30", Day: 1, Duration: 60}, want: "2027-03-28T01:30:00+01:00", end: "2027-03-28T03:30:00+02:00"},
		"a time that spring skips":     {start: spring, item: wedding.Item{Time: "02:30", Day: 1}, want: "2027-03-28T03:30:00+02:00"},
		"a follower in autumn":         {start: autumn, item: wedding.Item{After: "ceremony", Offset: 390, Duration: 60}, want: "2027-10-31T02:30:00+02:00", end: "2027-10-31T02:30:00+01:00"},
		"brunch in autumn":             {start: autumn, item: wedding.Item{Time: "11 am", Day: 1}, want: "2027-10-31T11:00:00+01:00"},
		"a fixed item stays":           {movedTo: "2027-06-12T17:00:00+02:00", item: wedding.Item{Time: "09:00"}, want: "2027-06-12T09:00:00+02:00"},
		"a follower moves":             {movedTo: "2027-06-12T17:00:00+02:00", item: wedding.Item{After: "ceremony", Offset: -30}, want: "2027-06-12T16:30:00+02:00"},
		"a fixed item moves to winter": {movedTo: "2027-12-04T14:00:00Z", item: wedding.Item{Time: "09:00", Day: -1}, want: "2027-12-03T09:00:00+01:00"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			c.item.Title = "It"
			s := sheetStage(t, cmp.Or(c.start, saturday), items{"it": &c.item})
			if c.movedTo != "" {
				s.set(`{"start":"` + c.movedTo + `"}`)
			}
			all := s.RunSheet(nil).Items
			if got := all[slices.IndexFunc(all, func(i wedding.ScheduledItem) bool { return i.ID == "it" })]; got.Start != c.want || got.End != c.end {
				t.Errorf("it lasts from %s to %q, want %s to %q", got.Start, got.End, c.want, c.end)
			}
		})
	}
}

func TestRepeatedHour(t *testing.T) {
	t.Parallel()
	teardown := func(offset int) items {
		return items{"teardown": {Title: "Teardown", After: "ceremony", Offset: offset, Participants: only("dj")}}
	}
	s := sheetStage(t, "2027-10-30T20:00:00+02:00", teardown(390))
	if sent := s.edit(teardown(450)); sent["dj"] == nil {
		t.Error("the DJ is not told of a move from the first 02:30 to the second")
	}
	var item wedding.Item
	wantFieldError(t, errors.Join(s.FixAt(&item, "2027-10-31T02:30:00+02:00"), s.FixAt(&item, "2027-10-31T02:30:00+01:00")), "start", "clocks repeat")
	if s.must(s.FixAt(&item, "2027-10-28T22:30:00Z")); item.Day != -1 || item.Time != "00:30" {
		t.Errorf("the item is fixed at %s on day %d, want 00:30 on day -1", item.Time, item.Day)
	}
}

func TestRefusedItems(t *testing.T) {
	t.Parallel()
	many := items{}
	for i := range wedding.MaxItems {
		many[fmt.Sprintf("n%03d", i)] = &wedding.Item{Title: "X", Time: "08:00"}
	}
	for name, c := range map[string]struct {
		edits         items
		author        wedding.Owner
		field, reason string
	}{
		"a cycle":              {edits: items{"setup": {Title: "X", After: "check"}}, field: "items.setup.after", reason: "setup → check → setup"},
		"it follows itself":    {edits: items{"x": {Title: "X", After: "x"}}, field: "items.x.after", reason: "cycle"},
		"an unknown anchor":    {edits: items{"x": {Title: "X", After: "lunch"}}, field: "items.x.after", reason: `"lunch"`},
		"an anchor is removed": {edits: items{"setup": nil}, field: "items.setup", reason: "check follows it"},
		"no ceremony":          {edits: items{"ceremony": nil}, field: "items.ceremony", reason: "postpone"},
		"the ceremony follows": {edits: items{"ceremony": {Title: "X", After: "setup"}}, field: "items.ceremony.after", reason: "give a time"},
		"a blank title":        {edits: items{"x": {Title: " \t", Time: "9:00"}}, field: "items.x.title", reason: "missing"},
		"no start":             {edits: items{"x": {Title: "X"}}, field: "items.x.time", reason: "missing"},
		"two starts":           {edits: items{"x": {Title: "X", Time: "9:00", After: "setup"}}, field: "items.x.time", reason: "combined"},
		"25 o'clock":           {edits: items{"x": {Title: "X", Time: "25:00"}}, field: "items.x.time", reason: `"25:00"`},
		"a negative duration":  {edits: items{"x": {Title: "X", Time: "9:00", Duration: -5}}, field: "items.x.duration", reason: "-5"},
		"a distant day":        {edits: items{"x": {Title: "X", Time: "9:00", Day: -8}}, field: "items.x.day", reason: "7 days"},
		"a slash in the ID":    {edits: items{"a/b": {Title: "X", Time: "9:00"}}, field: "items.a/b.id", reason: "letters"},
		"a stranger":           {edits: items{"x": {Title: "X", Time: "9:00", Participants: only("baker")}}, field: "items.x.participants", reason: `"baker"`},
		"another's item":       {edits: items{"check": nil}, author: wedding.Owner{"supplierId": "1"}, field: "items.check", reason: "not yours"},
		"too many":             {edits: many, field: "items.n000", reason: "maximum is 250"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			s := sheetStage(t, saturday, items{"setup": {Title: "Set-up", Time: "09:00"}, "check": {Title: "Sound check", After: "setup", Offset: 60, Participants: only("dj")}})
			changes, err := s.EditItems(c.edits, c.author)
			if err == nil {
				_, err = s.Announce(changes)
			}
			wantFieldError(t, err, c.field, c.reason)
			s.wantTimes("setup 09:00, check 10:00, ceremony 15:00")
		})
	}
}

func TestOverlaps(t *testing.T) {
	t.Parallel()
	const nightWarning = "night_before: Teardown at 00:15 is in the night before the wedding. If it follows the evening, move it to the next day."
	for name, c := range map[string]struct {
		second wedding.Item
		want   string
	}{
		"one supplier":       {wedding.Item{Time: "00:15", Day: 1, Participants: only("florist", "dj")}, "overlap: dj has Party until 00:30, but Teardown starts at 00:15."},
		"back to back":       {wedding.Item{Time: "00:30", Day: 1, Participants: only("dj")}, ""},
		"the night before":   {wedding.Item{Time: "00:15", Participants: only("dj")}, nightWarning},
		"another supplier":   {wedding.Item{Time: "23:00", Participants: only("florist")}, ""},
		"everybody has both": {wedding.Item{Time: "23:00"}, ""},
	} {
		c.second.Title = "Teardown"
		s := sheetStage(t, saturday, items{"party": {Title: "Party", Time: "22:00", Duration: 150, Participants: only("dj")}, "teardown": &c.second})
		if got, others := s.warnings(nil), s.warnings(wedding.Owner{"supplierId": "1"}); got != c.want || others != "" {
			t.Errorf("%s: the warnings are %q, and the florist's %q; want %q and none", name, got, others, c.want)
		}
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
	s.wantState("florist", wedding.StateConfirmed)
	s.wantState("dj", wedding.Delivered)

	// A message with another date is still on its way when the wedding returns to Saturday.
	s.route(s.apply(wedding.Changes{"start": []byte(`"2027-06-19T16:30:00+02:00"`)}, nil)[0].Content("w"), "email1")
	s.wantState("florist", wedding.StatePending)
	if c := s.state("timeline.updated", `{"ceremonyTime":"`+saturday+`"}`); s.offer("florist", &wedding.Statement{Facts: c.Facts}).Skip != "" {
		t.Error("the florist is left with the other date")
	}
}

func TestItemIsAskedAboutWithoutAMessage(t *testing.T) {
	t.Parallel()
	s := sheetStage(t, saturday, nil)
	s.Obey(nil)
	s.join("baker", "3")
	for _, at := range []string{"12:00", "12:30"} {
		s.answer("supplierId=3", false)
		s.wantState("baker", wedding.StateConfirmed)
		s.edit(items{"cake": {Title: "Cake", Time: at, Participants: only("baker")}})
		s.wantState("baker", wedding.Unreachable)
	}
}

func TestEarlyItemIsUrgent(t *testing.T) {
	t.Parallel()
	s := sheetStage(t, "2027-06-12T20:00:00+02:00", nil)
	s.now = time.Date(2027, 6, 11, 20, 30, 0, 0, time.UTC)
	sent := s.edit(items{"load-in": {Title: "Load-in", Time: "06:00", Participants: only("florist")}, "check": {Title: "Sound check", Time: "19:30", Participants: only("dj")}})
	morning := time.Date(2027, 6, 12, 5, 0, 0, 0, time.UTC) // 07:00 in Berlin
	if early, late := morning.After(wedding.Deadline(sent["florist"], s.now)), morning.After(wedding.Deadline(sent["dj"], s.now)); !early || late {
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
		if n.Kind == wedding.NoticeCall && n.At.Equal(want[n.Person].Add(-wedding.CallBefore)) {
			delete(want, n.Person)
		}
	}
	if len(want) > 0 {
		t.Errorf("the planner is not asked to call a day before %v: %+v", want, s.chased())
	}
}

func TestDoubleBookingOnAnotherDay(t *testing.T) {
	t.Parallel()
	first := sheetStage(t, saturday, items{"arch": {Title: "Arch", Time: "16:00", Day: -1, Participants: only("florist")}})
	second := sheetStage(t, "2027-06-11T11:00:00+02:00", nil)
	second.ID = "friday"
	var found []string
	for _, r := range preflightOf(first.Wedding, second.Wedding).Weddings {
		for _, f := range r.Problems {
			if f.Kind == wedding.FindingDoubleBooked {
				found = append(found, f.Row+": "+f.Detail)
			}
		}
	}
	if want := []string{"florist: Also works on the wedding of w that day.", "florist: Also works on the wedding of friday on 2027-06-11."}; !slices.Equal(found, want) {
		t.Errorf("found %q, want %q", found, want)
	}
}

func TestErasureKeepsItems(t *testing.T) {
	t.Parallel()
	for _, published := range []bool{false, true} {
		s := sheetStage(t, saturday, items{
			"setup": {Title: "Set-up", Time: "09:00", Note: "Ring +4915112345678 at the gate", Participants: only("florist")},
			"check": {Title: "Sound check", After: "setup", Offset: 60, Note: "Bring a cable", Participants: only("dj")},
		})
		if published {
			s.set(`{"schedule":` + strings.Replace(s.List(), "Set-up", "Flowers", 1) + `}`)
		}
		s.answer(dj, false)
		who, err := event.Person("+4915112345678")
		s.must(err)
		found := s.Scrub(who, s.now)
		record, err := event.Encode(s.Wedding)
		if s.must(err); len(found) == 0 || strings.Contains(string(record)+s.List(), "12345678") {
			t.Errorf("found %v, and kept %s", found, record)
		}
		s.wantTimes("setup 09:00, check 10:00, ceremony 15:00")
		s.wantState("dj", wedding.StateConfirmed)
	}
}

// largeStage returns a wedding with 50 participants and a full run sheet.
func largeStage(tb testing.TB) *stage {
	tb.Helper()
	s, all := sheetStage(tb, saturday, nil), items{}
	for i := 3; i <= 50; i++ {
		s.join("p"+strconv.Itoa(i), strconv.Itoa(i), "email")
	}
	for i := range wedding.MaxItems - 1 {
		all["i"+strconv.Itoa(i)] = &wedding.Item{Title: "Item " + strconv.Itoa(i), After: "ceremony", Offset: 2*i - 200, Duration: 20, Participants: only(s.Active()[i%50].ID)}
	}
	st := s.apply(s.EditItems(all, nil))[0]
	for _, p := range s.Active() {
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
		{"preflight", 35_000, func() { s.Readiness(s, func(string) string { return "" }) }},
		{"updates", 15_000, func() { s.BringUpToDate(s, s.now.Add(time.Minute)) }},
		{"reminders", 160_000, func() { s.Remind(s, s.policy, s.now) }},
	} {
		if got := testing.AllocsPerRun(1, c.run); got > c.limit {
			t.Errorf("%s takes %.0f allocations, want at most %.0f", c.name, got, c.limit)
		}
	}
	if record, err := event.Encode(s.Wedding); err != nil || len(record) > 256<<10 {
		t.Errorf("the record has %d bytes, error %v", len(record), err)
	}
}
