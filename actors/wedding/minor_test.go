package wedding_test

import (
	"encoding/json"
	"errors"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/wedding/answers"
	"github.com/wedsync/wedsync/actors/wedding/facts"
	"github.com/wedsync/wedsync/actors/wedding/tracking"
)

// quietStage returns a wedding that the florist and the DJ have confirmed. Only the florist has an individual item.
func quietStage(t *testing.T) *stage {
	t.Helper()
	s := sheetStage(t, saturday, items{
		"arch":  {Title: "Arch", After: "doors", Offset: -180, Participants: only("florist")},
		"doors": {Title: "Doors", Time: "14:00"},
		"toast": {Title: "Toast", Time: "19:00"},
	})
	s.set(`{"guestCount":80,"layout":"Rows","place":"Barn"}`)
	s.answer(florist, false)
	s.answer(dj, false)
	return s
}

// draft returns the statements of a change, without merging them. confirm lists participants, or is "all" for a change that
// does not say.
func (s *stage) draft(object, confirm string) []*facts.Statement {
	s.t.Helper()
	var changes facts.Changes
	s.must(json.Unmarshal([]byte(object), &changes))
	announcements, err := s.Editor().Announce(changes)
	s.must(err)
	var all []*facts.Statement
	for _, a := range announcements {
		intent := &event.Intent{Wedding: "w", Repeats: a.Repeats, Items: a.Items, Derived: a.Derived}
		if confirm != "all" {
			intent.Confirm, err = s.Book().Audience(strings.Fields(confirm))
			s.must(err)
		}
		s.seq++
		s.now = s.now.Add(time.Second)
		st := &facts.Statement{IDs: []string{"w"}, Source: "api"}
		st.Read(&event.Event{
			Seq: s.seq, Channel: "planning", Type: a.Type, Payload: a.Payload,
			OccurredAt: s.now, AcceptedAt: s.now, Intent: intent,
		}, nil)
		all = append(all, st)
	}
	return all
}

func (s *stage) change(object, confirm string) {
	s.t.Helper()
	statements := s.draft(object, confirm)
	s.Merge(s.now, statements...)
}

func (s *stage) unconfirmed() string {
	var ids []string
	for _, id := range []string{"florist", "dj"} {
		if s.row(id).State != tracking.StateConfirmed {
			ids = append(ids, id)
		}
	}
	return strings.Join(ids, " ")
}

func TestWhoMustConfirmAChange(t *testing.T) {
	t.Parallel()
	const arch = `{"item:arch":{"title":"Arch","after":"doors","offset":-180,"participants":["florist"],%s}}`
	for _, c := range []struct{ change, confirm, want string }{
		{`{"guestCount":81}`, "all", "florist dj"},
		{`{"guestCount":81}`, "", ""},
		{`{"guestCount":null}`, "dj", "dj"},
		{`{"layout":"Circle"}`, "all", ""},
		{`{"layout":"Circle"}`, "florist", "florist"},
		{`{"layout":null}`, "florist", "florist"},
		{`{"end":"2027-06-12T23:00:00+02:00"}`, "dj", "dj"},
		{`{"item:toast":{"title":"Toasts","time":"19:30"}}`, "", ""},
		{`{"item:toast":null}`, "dj", "dj"},
		{fmt.Sprintf(arch, `"note":"White"`), "dj", ""},
		{fmt.Sprintf(arch, `"duration":30`), "", "florist"},
		{fmt.Sprintf(arch, `"place":"Lawn"`), "", "florist"},
		{`{"item:arch":null}`, "", "florist"},
		{`{"item:doors":{"title":"Doors","time":"13:00"}}`, "", "florist dj"}, // the arch follows it, and it is the DJ's call time
		{`{"place":"Mill"}`, "", "florist dj"},
		{`{"start":"2027-06-19T15:00:00+02:00"}`, "", "florist dj"},
		{`{"start":"2027-06-12T15:30:00+02:00"}`, "", "florist dj"},
		{`{"status":"cancelled"}`, "", "florist dj"},
		{`{"status":"postponed"}`, "", "florist dj"},
	} {
		s := quietStage(t)
		assessed := s.Assess(s)
		s.change(c.change, c.confirm)
		if got, foreseen := s.unconfirmed(), strings.Join(assessed().Asked, " "); got != c.want || foreseen != c.want {
			t.Errorf("%s for %q asks %q, and its preview %q; want %q", c.change, c.confirm, got, foreseen, c.want)
		}
		s.answer(florist, false)
		s.answer(dj, false)
		if got := s.unconfirmed(); got != "" {
			t.Errorf("%s for %q: the answer of %q does not count", c.change, c.confirm, got)
		}
	}
}

func TestMinorChangesHideNothingInAnyOrder(t *testing.T) {
	t.Parallel()
	for _, format := range []string{`{"guestCount":9%d}`, `{"layout":"Plan %d"}`, `{"item:toast":{"title":"Toast","time":"19:1%d"}}`} {
		for _, order := range []string{"0 1 2", "0 2 1", "1 0 2", "1 2 0", "2 0 1", "2 1 0", "012", "2 10"} {
			for named := range 3 {
				s := quietStage(t)
				var confirm [3]string
				confirm[named] = "dj"
				var all []*facts.Statement
				for i, who := range confirm {
					all = append(all, s.draft(fmt.Sprintf(format, i), who)...)
				}
				for batch := range strings.FieldsSeq(order) {
					var some []*facts.Statement
					for _, digit := range batch {
						some = append(some, all[digit-'0'])
					}
					s.Merge(s.now, some...)
					s.Wedding = stored(t, s.Wedding)
					s.SetPolicy(s)
				}
				first := s.unconfirmed()
				s.answer(dj, false)
				s.change(fmt.Sprintf(format, 3), "")
				s.Merge(s.now, all...) // as when the wedding catches up
				if again := s.unconfirmed(); first != "dj" || again != "" {
					t.Errorf("%s in the order %s, with change %d for the DJ: asks %q, and after a repeat %q", format, order, named, first, again)
				}
			}
		}
	}
}

func TestAnOpenQuestionOutlastsMinorChanges(t *testing.T) {
	t.Parallel()
	s := quietStage(t)
	outdated := s.Version
	s.set(`{"guestCount":120}`)
	version, asked := s.Version, s.row("dj").AskedAt
	for i := range 10 {
		s.change(fmt.Sprintf(`{"guestCount":13%d,"item:toast":{"title":"Toast %[1]d","time":"19:00"}}`, i), "")
	}
	if row := s.row("dj"); row.State != tracking.Delivered || asked.IsZero() || !row.AskedAt.Equal(asked) {
		t.Errorf("the DJ, who was asked at %v, has the row %+v", asked, row)
	}
	if err := s.Book().Answer(dj, outdated, answers.Answer{At: s.now}); !errors.Is(err, facts.ErrChanged) {
		t.Errorf("an answer about 80 guests: %v", err)
	}
	s.must(s.Book().Answer(dj, version, answers.Answer{At: s.now}))
	for i := range 100 {
		s.change(fmt.Sprintf(`{"guestCount":%d}`, 200+i), "")
	}
	s.wantState("dj", tracking.StateConfirmed)
	if kept := len(s.People[dj].Spared[facts.GuestCount].Values); kept > 8 {
		t.Errorf("the wedding keeps %d values", kept)
	}
}

func TestAnItemForEverybodyCanFollowTheCeremonyQuietly(t *testing.T) {
	t.Parallel()
	for confirm, want := range map[string]string{"": "dj", "florist": "florist dj", "all": "florist dj"} {
		s := sheetStage(t, saturday, items{
			"arch":     {Title: "Arch", Time: "11:00", Participants: only("florist")},
			"ceremony": {Title: "Ceremony", Participants: only("dj")},
			"dinner":   {Title: "Dinner", After: "ceremony", Offset: 180},
		})
		s.answer(florist, false)
		s.answer(dj, false)
		s.change(`{"start":"2027-06-12T15:30:00+02:00"}`, confirm)
		if got := s.unconfirmed(); got != want {
			t.Errorf("a move for %q asks %q, want %q", confirm, got, want)
		}
	}
}
