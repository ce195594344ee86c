package wedding_test

import (
	"errors"
	"testing"
	"time"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/wedding"
	"github.com/wedsync/wedsync/actors/wedding/answers"
	"github.com/wedsync/wedsync/actors/wedding/facts"
	"github.com/wedsync/wedsync/actors/wedding/readiness"
	"github.com/wedsync/wedsync/actors/wedding/tracking"
)

// backUp returns a function that restores the current wedding, and adds the gap to the given ones.
func (s *stage) backUp() (restore func(earlier ...wedding.Gap) wedding.Gaps) {
	s.t.Helper()
	data, err := event.Encode(s.Wedding)
	made := s.now
	return func(earlier ...wedding.Gap) wedding.Gaps {
		s.t.Helper()
		s.Wedding, s.log, s.now = new(wedding.Wedding), nil, s.now.Add(time.Minute)
		if err := errors.Join(err, event.Decode(data, s.Wedding)); err != nil {
			s.t.Fatal(err)
		}
		gaps := append(wedding.Gaps(earlier), wedding.Gap{From: made, To: s.now})
		s.Recover(gaps)
		return gaps
	}
}

func (s *stage) flagged() bool {
	s.t.Helper()
	v, r := s.View(nil), s.Checker().Readiness(s.Bind(s), func(string) string { return "" })
	inView := len(v.Problems) > 0 && v.Problems[0].Fact == wedding.RestoreSource
	inPreflight := r != nil && len(r.Problems) > 0 && r.Problems[0].Kind == readiness.FindingUnreviewed
	if inView != inPreflight || inView != (v.Unreviewed != nil) {
		s.t.Errorf("the view %+v and the preflight %+v disagree", v, r)
	}
	return inView
}

func TestRemindersWaitForAReview(t *testing.T) {
	t.Parallel()
	s := newStage(t, 3*week, "email")
	s.deliver(s.move(ceremony), "email1")
	s.runUntil(s.now)
	if err := s.Reminder().AskAgain(s.Bind(s), "florist", s.now); err != nil { // the backup has the unsent reminder
		t.Fatal(err)
	}
	gaps := s.backUp()()
	if row := s.row("florist"); !s.flagged() || !row.NextReminder.IsZero() || s.Entry().Settled != 0 {
		t.Errorf("after the restore: %+v, %+v", s.Recovery, row)
	}
	if v := s.View(facts.Owner{"supplierId": "1"}); v.Unreviewed != nil || len(v.Problems) > 0 {
		t.Errorf("a supplier sees %+v", v)
	}
	s.deliver(s.move(ceremony.Add(time.Hour)), "email1") // a change is no review
	s.Reminder().AskAt(florist, tracking.Address{Integration: "email1"}, s.now)
	if s.runUntil(ceremony.Add(-week)); s.steps() != "" || !s.flagged() {
		t.Errorf("before the review, the steps are %q", s.steps())
	}
	if !s.Recovery.Review() || s.Recovery.Review() {
		t.Error("only the first review must count")
	}
	s.Recover(gaps)
	s.Predates(gaps, gaps[0].From)
	if s.runUntil(ceremony); s.steps() != "email1 call" || s.flagged() || s.Entry().Settled != 1 {
		t.Errorf("after the review, the steps are %q: %+v", s.steps(), s.Recovery)
	}
}

func TestRestoreReusesNoVersionAndNoSequence(t *testing.T) {
	t.Parallel()
	s := confirmedStage(t, week, "email")
	kept, keptSequence, restore := s.Version, s.Sequence, s.backUp()
	for round := range 2 { // the same backup is restored twice
		for i := range 5 {
			s.move(ceremony.Add(time.Duration(i+1) * time.Hour))
		}
		lost, lostSequence := s.Version, s.Sequence
		restore()
		if s.Version <= lost || s.Sequence <= lostSequence {
			t.Errorf("round %d: version %d and sequence %d follow %d and %d", round, s.Version, s.Sequence, lost, lostSequence)
		}
		answer := answers.Answer{Via: "whatsapp", At: s.now}
		if err := s.Book().Answer(florist, lost, answer); !errors.Is(err, facts.ErrChanged) {
			t.Errorf("round %d: an answer about lost values: %v", round, err)
		}
		if _, ok := s.VersionOf(lostSequence); ok {
			t.Errorf("round %d: a reply to a lost invitation counts", round)
		}
		version, _ := s.VersionOf(keptSequence)
		if version != kept || errors.Join(s.Book().Answer(florist, kept, answer), s.Book().Answer(florist, s.Version, answer)) != nil {
			t.Errorf("round %d: an answer about the restored values does not count", round)
		}
	}
}

func TestWhichWeddingsNeedAReview(t *testing.T) {
	t.Parallel()
	for name, tc := range map[string]struct {
		prepare func(*stage)
		want    bool
	}{
		"confirmed": {func(*stage) {}, true},
		"cancelled, and everybody knows": {func(s *stage) {
			s.deliver(s.state("wedding.cancelled", `{}`), "email1")
			s.answer(florist, false)
		}, true},
		"without a date":    {func(s *stage) { delete(s.Facts, facts.Start); delete(s.Facts, facts.Date) }, true},
		"before the backup": {func(s *stage) { s.now = ceremony.Add(week) }, false},
		"private":           {func(s *stage) { s.Private = facts.Owner{"supplierId": "1"} }, false},
	} {
		s := confirmedStage(t, week, "email")
		tc.prepare(s)
		sequence := s.Sequence
		if s.backUp()(); s.flagged() != tc.want || s.Sequence <= sequence {
			t.Errorf("%s: %+v, and the sequence went from %d to %d", name, s.Recovery, sequence, s.Sequence)
		}
	}
}

func TestSecondRestore(t *testing.T) {
	t.Parallel()
	for _, reviewed := range []bool{false, true} {
		s := confirmedStage(t, week, "email")
		first := s.backUp()()
		if s.now = s.now.Add(time.Hour); reviewed {
			s.Recovery.Review()
		}
		gaps := s.backUp()(first...)
		want := wedding.Gap{From: gaps[0].From, To: gaps[1].To}
		if reviewed {
			want = gaps[1]
		}
		if got := s.Recovery.Gap; got == nil || !got.From.Equal(want.From) || !got.To.Equal(want.To) {
			t.Errorf("reviewed in between: %t; the gap is %v, want %v", reviewed, got, want)
		}
	}
}

func TestNewStoredWeddingWithOldFactsNeedsAReview(t *testing.T) {
	t.Parallel()
	s, other := confirmedStage(t, week, "email"), confirmedStage(t, week, "sms")
	gaps := wedding.Gaps{{From: s.now.Add(-time.Hour), To: s.now}}
	if s.Predates(gaps, s.now.Add(time.Second)); s.flagged() {
		t.Error("an event after the restore has flagged the wedding")
	}
	other.ID = "other"
	other.Predates(gaps, s.now.Add(-2*time.Hour))
	if s.Absorb(other.Wedding, s.now); !other.flagged() || !s.flagged() {
		t.Errorf("the record has %+v, and the one that absorbed it %+v", other.Recovery, s.Recovery)
	}
}

func TestRestoreVoidsAConfirmationOnlyIfAMessageWasPending(t *testing.T) {
	t.Parallel()
	for _, c := range []struct{ pending, declined, kept bool }{
		{kept: true},
		{pending: true},
		{pending: true, declined: true, kept: true},
	} {
		s := confirmedStage(t, week, "email")
		if c.pending {
			s.route(s.move(ceremony.Add(time.Hour)), "email1")
		}
		s.answer(florist, c.declined) // on the page
		before := s.row("florist").State
		s.backUp()()
		s.Recovery.Review()
		if after := s.row("florist").State; (after == before) != c.kept {
			t.Errorf("%+v: the row went from %s to %s", c, before, after)
		}
	}
}

func TestOnlyNewsResumesTheUpdatesBeforeAReview(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		accepted time.Duration // after the restore
		silent   bool
		updates  int
	}{
		"news":            {accepted: time.Second, updates: 1},
		"a load":          {accepted: time.Second, silent: true},
		"from the backup": {accepted: -time.Second},
	} {
		s := sheetStage(t, saturday, items{"photos": {Title: "Photos", Time: "16:00"}})
		s.Participants.ParticipantByID("dj").Notify = new(true)
		s.Participants.ParticipantByID("florist").Notify = new(false)
		s.backUp()()
		s.SetPolicy(s)
		at := s.now.Add(c.accepted)
		st := &facts.Statement{IDs: []string{"w"}, Source: "api"}
		st.Read(&event.Event{
			Seq: s.seq + 1, Channel: "planning", Type: "timeline.updated", Payload: []byte(`{"venue":"Elm Barn"}`),
			OccurredAt: at, AcceptedAt: at, Intent: &event.Intent{Silent: c.silent},
		}, nil)
		s.Merge(at, st)
		if all := s.updates(60); len(all) != c.updates {
			t.Errorf("%s: the updates are %+v, want %d", name, all, c.updates)
		}
	}
}

func TestUndatedDamageHasNoPeriod(t *testing.T) {
	t.Parallel()
	at := time.Date(2027, time.May, 3, 14, 0, 0, 0, time.UTC)
	if got := (wedding.Gap{From: at, To: at}).String(); got != "from before 3 May 2027 14:00 UTC" {
		t.Errorf("the gap is %s", got)
	}
}
