package wedding_test

import (
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/wedding"
)

// ceremony is when the wedding of a stage starts at first.
var ceremony = time.Date(2027, 6, 12, 15, 0, 0, 0, time.UTC)

const florist = "supplierId=1"

// stage plays the deliveries and the timer of one wedding. It is also the wedding's directory.
type stage struct {
	*wedding.Wedding
	t       testing.TB
	now     time.Time
	seq     uint64
	policy  wedding.Reminders
	methods map[string][]wedding.Method // by participant
	quiet   func(time.Time) time.Time   // returns the end of the quiet hours; may be nil
	broken  []string                    // the integrations whose reminders are dead-lettered
	log     []wedding.Notice            // the notices that were sent
}

// newStage returns a wedding whose florist has the given kinds of methods, and has confirmed nothing.
func newStage(tb testing.TB, before time.Duration, kinds ...string) *stage {
	tb.Helper()
	s := &stage{
		Wedding: &wedding.Wedding{ID: "w", Secrets: []string{"secret"}}, t: tb, now: ceremony.Add(-before),
		policy: wedding.Reminders{Enabled: true}.WithDefaults(), methods: map[string][]wedding.Method{},
	}
	s.join("florist", "1", kinds...)
	return s
}

func (s *stage) join(id, supplier string, kinds ...string) {
	s.t.Helper()
	if err := s.SetParticipant(wedding.Participant{ID: id, Role: id, Phone: "+49" + supplier, Owner: wedding.Owner{"supplierId": supplier}}, s.now); err != nil {
		s.t.Fatal(err)
	}
	for _, kind := range kinds {
		s.methods[id] = append(s.methods[id], wedding.Method{Address: wedding.Address{Integration: kind + supplier}, Kind: kind})
	}
}

func (s *stage) Methods(_ *wedding.Wedding, p *wedding.Participant) []wedding.Method {
	all := slices.Clone(s.methods[p.ID])
	for i := range all {
		if s.quiet != nil {
			all[i].QuietUntil = s.quiet(s.now)
		}
	}
	return all
}

func (s *stage) Describe(a wedding.Address) (wedding.Method, bool) {
	return wedding.Method{Address: a, Kind: wedding.KindSystem, Name: a.Integration}, true
}

func (s *stage) state(eventType, payload string) event.Content {
	s.seq++
	s.now = s.now.Add(time.Second)
	st := &wedding.Statement{IDs: []string{"w"}, Source: "api"}
	st.Read(&event.Event{Seq: s.seq, Channel: "planning", Type: eventType, Payload: json.RawMessage(payload), OccurredAt: s.now, AcceptedAt: s.now}, nil)
	s.Merge(s.now, st)
	return st.Content("w")
}

func (s *stage) move(to time.Time) event.Content {
	return s.state("timeline.updated", fmt.Sprintf(`{"ceremonyTime":%q}`, to.Format(time.RFC3339)))
}

// route makes a delivery pending. An integration's name is its kind, followed by its supplier's one-digit ID.
func (s *stage) route(c event.Content, integration string) {
	r := s.Recipient(wedding.Address{Integration: integration})
	r.Owner, r.Personal = wedding.Owner{"supplierId": integration[len(integration)-1:]}, !strings.HasPrefix(integration, wedding.KindSystem)
	r.Routed(c)
}

func (s *stage) report(c event.Content, integration string, step wedding.Step, outcome event.Outcome, reason string) {
	to := wedding.Address{Integration: integration}
	s.Report(&wedding.Report{Step: step, To: []wedding.Address{to}, Content: c, Outcome: outcome, Reason: reason}, s.now)
	if outcome == event.Dead {
		s.Undelivered(s.PersonKey(s.Peek(to)), to)
	}
}

func (s *stage) deliver(c event.Content, integration string) {
	s.route(c, integration)
	s.report(c, integration, wedding.StepBegin, "", "")
	s.report(c, integration, wedding.StepDelivered, "", "")
}

func (s *stage) fail(c event.Content, integration string, outcome event.Outcome, reason string) {
	s.route(c, integration)
	s.report(c, integration, wedding.StepFailed, outcome, reason)
}

func (s *stage) answer(person string, declined bool) {
	s.t.Helper()
	s.now = s.now.Add(time.Second)
	if err := s.Answer(person, s.Version, wedding.Answer{Declined: declined, Via: "link", At: s.now}); err != nil {
		s.t.Fatal(err)
	}
}

// runUntil wakes the wedding whenever it is due, and sends its notices.
func (s *stage) runUntil(end time.Time) {
	s.t.Helper()
	for range 1000 {
		next, notices := s.Remind(s, s.policy, s.now), slices.Clone(s.Notices)
		s.Sent(s.Notified)
		s.log = append(s.log, notices...)
		for _, n := range notices {
			if n.Kind != wedding.NoticeReminder {
				continue
			}
			if c := s.Message(n, s.now).Content; slices.Contains(s.broken, n.To.Integration) {
				s.report(c, n.To.Integration, wedding.StepFailed, event.Dead, "smtp_550")
			} else {
				s.report(c, n.To.Integration, wedding.StepBegin, "", "")
				s.report(c, n.To.Integration, wedding.StepDelivered, "", "")
			}
		}
		switch {
		case len(notices) > 0:
		case next.IsZero() || next.After(end):
			s.now = end
			return
		case !next.After(s.now):
			s.t.Fatalf("at %v, the next step is at %v", s.now, next)
		default:
			s.now = next
		}
	}
	s.t.Fatal("the reminders do not end")
}

func (s *stage) row(id string) wedding.Row {
	s.t.Helper()
	rows := s.Rows(s)
	at := slices.IndexFunc(rows, func(r wedding.Row) bool { return r.ID == id })
	if at < 0 {
		s.t.Fatalf("no row %s in %+v", id, rows)
	}
	return rows[at]
}

func (s *stage) wantState(id string, want wedding.State) {
	s.t.Helper()
	if row := s.row(id); row.State != want {
		s.t.Errorf("%s is %s, want %s: %+v", id, row.State, want, row)
	}
}

// confirmedStage returns a wedding at 15:00 that the florist has confirmed.
func confirmedStage(tb testing.TB, before time.Duration, kinds ...string) *stage {
	tb.Helper()
	s := newStage(tb, before, kinds...)
	s.deliver(s.move(ceremony), kinds[0]+"1")
	s.answer(florist, false)
	s.runUntil(s.now)
	s.log = nil
	return s
}

const week = 7 * 24 * time.Hour

func TestPeopleConfirmValues(t *testing.T) {
	t.Parallel()
	for _, heard := range []bool{false, true} {
		s := confirmedStage(t, week, "email")
		later := s.move(ceremony.Add(time.Hour))
		if heard {
			s.deliver(later, "email1")
		}
		s.runUntil(s.now)
		s.deliver(s.move(ceremony), "email1")
		s.runUntil(ceremony)
		q := s.Question(florist, s.now)
		if !heard {
			s.wantState("florist", wedding.StateConfirmed)
			if len(s.log) > 0 || s.People[florist].Chase != nil {
				t.Errorf("somebody who never heard of 16:00 is asked: %+v", s.log)
			}
			continue
		}
		s.wantState("florist", wedding.Delivered)
		if want := "2027-06-12T16:00:00Z"; q.Answer != nil || len(q.Changes) != 1 || q.Changes[0].Previous != want || !s.row("florist").CallNeeded {
			t.Errorf("after hearing of 16:00, the question is %+v", q)
		}
	}
}

func TestLateMessageOutdatesAnAnswer(t *testing.T) {
	t.Parallel()
	s := confirmedStage(t, week, "email", "sms")
	later := s.move(ceremony.Add(time.Hour))
	s.deliver(s.move(ceremony), "email1")
	s.wantState("florist", wedding.StateConfirmed)
	s.deliver(later, "sms1")
	if row := s.row("florist"); row.Answer != nil || len(s.Notices) == 0 {
		t.Errorf("the florist has just heard of 16:00, but is %s, and the wedding is not due", row.State)
	}
}

func TestAnswersCanChange(t *testing.T) {
	t.Parallel()
	s := confirmedStage(t, week, "email")
	for _, declined := range []bool{false, true, true, false} {
		s.answer(florist, declined)
	}
	if n := s.Notices; len(n) != 2 || !n[0].Answer.Declined || n[1].Answer.Declined {
		t.Errorf("notices %+v; want one for each change of mind", n)
	}
	if err := s.Answer(florist, s.Version, wedding.Answer{At: ceremony.Add(24 * time.Hour)}); !errors.Is(err, wedding.ErrOver) {
		t.Errorf("after the wedding: %v", err)
	}
}

func TestPersonInTwoRoles(t *testing.T) {
	t.Parallel()
	s := newStage(t, week, "email")
	s.join("decorator", "1", "sms")
	s.deliver(s.move(ceremony), "email1")
	s.runUntil(ceremony)
	if got, want := s.steps(), "sms1 email1 call"; got != want {
		t.Errorf("steps %q, want %q", got, want)
	}
	s.answer(florist, false)
	s.wantState("florist", wedding.StateConfirmed)
	s.wantState("decorator", wedding.StateConfirmed)
}

func TestRowStates(t *testing.T) {
	t.Parallel()
	type want struct {
		state  wedding.State
		reason string
	}
	mail, crm := []string{"email"}, []string{wedding.KindSystem}
	cancel := func(s *stage) event.Content { return s.state("wedding.cancelled", `{}`) }
	for name, tc := range map[string]struct {
		kinds []string
		play  func(s *stage, c event.Content)
		want  want
	}{
		"no mapping": {nil, func(*stage, event.Content) {}, want{wedding.Unreachable, wedding.ReasonNoMapping}},
		"bounced": {mail, func(s *stage, c event.Content) {
			s.deliver(c, "email1")
			s.methods["florist"][0].Unreachable = "bounced"
		}, want{wedding.Unreachable, "bounced"}},
		"never routed": {mail, func(*stage, event.Content) {}, want{wedding.NotNotified, ""}},
		"change not routed": {mail, func(s *stage, c event.Content) {
			s.deliver(c, "email1")
			s.move(ceremony.Add(time.Hour))
		}, want{wedding.NotNotified, ""}},
		"new place not routed": {mail, func(s *stage, c event.Content) {
			s.state("timeline.updated", `{"venue":"Orchard"}`)
			s.deliver(c, "email1")
			s.state("timeline.updated", `{"venue":"Boathouse"}`)
		}, want{wedding.NotNotified, ""}},
		"joined after the place changed": {mail, func(s *stage, _ event.Content) {
			s.state("timeline.updated", `{"venue":"Orchard"}`)
			s.state("timeline.updated", `{"venue":"Boathouse"}`)
			s.deliver(s.move(ceremony.Add(time.Hour)), "email1")
		}, want{wedding.Delivered, ""}},
		"pending":   {mail, func(s *stage, c event.Content) { s.route(c, "email1") }, want{wedding.StatePending, ""}},
		"failed":    {mail, func(s *stage, c event.Content) { s.fail(c, "email1", event.Dead, "smtp_550") }, want{wedding.Failed, "smtp_550"}},
		"delivered": {mail, func(s *stage, c event.Content) { s.deliver(c, "email1") }, want{wedding.Delivered, ""}},
		"one of two methods works": {[]string{"email", "sms"}, func(s *stage, c event.Content) {
			s.fail(c, "email1", event.Dead, "smtp_550")
			s.deliver(c, "sms1")
		}, want{wedding.Delivered, ""}},
		"confirmed by phone without a mapping": {nil, func(s *stage, _ event.Content) { s.answer(florist, false) }, want{wedding.StateConfirmed, ""}},
		"declined":                             {mail, func(s *stage, _ event.Content) { s.answer(florist, true) }, want{wedding.Declined, ""}},
		"a system's 2xx":                       {crm, func(s *stage, c event.Content) { s.deliver(c, "system1") }, want{wedding.Delivered, ""}},
		"a cancellation without a format": {crm, func(s *stage, c event.Content) {
			s.deliver(c, "system1")
			s.fail(cancel(s), "system1", event.Skipped, event.ReasonUnsupported)
		}, want{wedding.NotNotified, event.ReasonUnsupported}},
		"a cancellation after confirming": {mail, func(s *stage, c event.Content) {
			s.deliver(c, "email1")
			s.answer(florist, false)
			s.deliver(cancel(s), "email1")
		}, want{wedding.Delivered, ""}},
		"a guest count that is not routed": {mail, func(s *stage, c event.Content) {
			s.deliver(c, "email1")
			s.answer(florist, false)
			s.state("guest_count.changed", `{"guestCount":80}`)
			s.state("guest_count.changed", `{"guestCount":90}`)
		}, want{wedding.StateConfirmed, ""}},
	} {
		s := newStage(t, week, tc.kinds...)
		tc.play(s, s.move(ceremony))
		if row := s.row("florist"); (want{row.State, row.Reason}) != tc.want {
			t.Errorf("%s: got %s (%s), want %v", name, row.State, row.Reason, tc.want)
		}
	}
}

func TestSystemsAreNeverConfirmed(t *testing.T) {
	t.Parallel()
	s := newStage(t, week, "email", wedding.KindSystem)
	s.join("dj", "2")
	s.deliver(s.move(ceremony), "system1")
	s.answer(florist, false)
	var got []string
	for _, row := range s.Rows(s) {
		got = append(got, row.ID+" "+string(row.State))
	}
	if want := []string{"dj unreachable", "system1 delivered", "florist confirmed"}; !slices.Equal(got, want) {
		t.Errorf("rows %q, want %q", got, want)
	}
}

func TestTokens(t *testing.T) {
	t.Parallel()
	s := newStage(t, week, "email")
	s.join("dj", "2")
	s.move(ceremony)
	token, removed := s.Token(florist), s.Token("supplierId=2")
	s.RemoveParticipant("dj", s.now)
	if key, version, err := s.Verify(token); key != florist || version != s.Version || err != nil || wedding.TokenWedding(token) != "w" {
		t.Fatalf("got %q, %d, %v", key, version, err)
	}
	foreign := *s.Wedding
	foreign.Secrets = []string{"another wedding's"}
	invalid := []string{removed, foreign.Token(florist), s.Token("supplierId=3"), token + "A", token + ".", token + "\n"}
	for i := range len(token) {
		other := map[bool]string{true: "B", false: "A"}[token[i] == 'A']
		invalid = append(invalid, token[:i], token[:i]+other+token[i+1:])
	}
	for _, text := range invalid {
		if key, _, err := s.Verify(text); !errors.Is(err, wedding.ErrNotFound) {
			t.Errorf("%q is valid for %q (%v)", text, key, err)
		}
	}
}

func TestStaleTokenCannotConfirm(t *testing.T) {
	t.Parallel()
	s := newStage(t, week, "email")
	s.move(ceremony)
	_, version, _ := s.Verify(s.Token(florist))
	confirm := func() error { return s.Answer(florist, version, wedding.Answer{At: s.now}) }
	s.move(ceremony.Add(time.Hour))
	if err := confirm(); !errors.Is(err, wedding.ErrChanged) {
		t.Errorf("a link for 15:00 at 16:00: %v", err)
	}
	s.move(ceremony)
	if err := confirm(); err != nil {
		t.Errorf("a link for 15:00 at 15:00 again: %v", err)
	}
	for i := range 30 {
		s.move(ceremony.Add(time.Duration(1+i%2) * time.Hour))
	}
	if err := confirm(); !errors.Is(err, wedding.ErrChanged) {
		t.Errorf("a link that is older than the history: %v", err)
	}
}

func FuzzToken(f *testing.F) {
	s := newStage(f, week, "email")
	s.move(ceremony)
	issued := s.Token(florist)
	for _, seed := range []string{issued, issued[:8], "", ".", "dw.", "dw.____________________", "dw.gA"} {
		f.Add(seed)
	}
	f.Fuzz(func(t *testing.T, token string) {
		if id := wedding.TokenWedding(token); id != wedding.PublicID(id) {
			t.Errorf("%q names the private record %q", token, id)
		}
		if _, _, err := s.Verify(token); (err == nil) != (token == issued) {
			t.Errorf("%q: %v", token, err)
		}
	})
}
