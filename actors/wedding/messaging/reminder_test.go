package messaging_test

import (
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/wedding/facts"
	"github.com/wedsync/wedsync/actors/wedding/messaging"
	"github.com/wedsync/wedsync/actors/wedding/tracking"
)

// reminded returns the reminders and the calls so far.
func (s *fixture) reminded() []messaging.Notice {
	return slices.DeleteFunc(slices.Clone(s.log), func(n messaging.Notice) bool {
		return n.Kind != messaging.NoticeReminder && n.Kind != messaging.NoticeCall
	})
}

// steps lists the integrations of the reminders so far, and "call" for a call.
func (s *fixture) steps() string {
	var all []string
	for _, n := range s.reminded() {
		if n.Kind == messaging.NoticeCall {
			n.To.Integration = "call"
		}
		all = append(all, n.To.Integration)
	}
	return strings.Join(all, " ")
}

// nights returns the end of quiet hours from 22:00 to 08:00.
func nights(now time.Time) time.Time {
	if morning := now.Add(2 * time.Hour).Truncate(24 * time.Hour).Add(8 * time.Hour); morning.After(now) {
		return morning
	}
	return now
}

func TestReminderSteps(t *testing.T) {
	t.Parallel()
	const day = 24 * time.Hour
	mail, three := []string{"email"}, []string{"email", "whatsapp", "sms"}
	delivered := func(s *fixture, c event.Content) { s.deliver(c, "email1") }
	for name, tc := range map[string]struct {
		before time.Duration // the wedding, when the change is made
		kinds  []string
		play   func(s *fixture, c event.Content)
		steps  string
		first  time.Duration // from the change to the first step
	}{
		"in March":       {96 * day, mail, delivered, "email1 email1 call", 4 * day},
		"a year ahead":   {365 * day, mail, delivered, "email1 email1 call", week},
		"on Friday":      {day, mail, delivered, "email1 email1 call", time.Hour},
		"minutes before": {6 * time.Minute, mail, delivered, "email1 email1 call", time.Minute},
		"already begun":  {-time.Hour, mail, delivered, "email1 email1 call", 5 * time.Minute},
		"over":           {-day, mail, delivered, "", 0},
		"next methods":   {day, three, delivered, "whatsapp1 sms1 call", time.Hour},
		"every method":   {day, append(three, "slack"), delivered, "whatsapp1 sms1 slack1 call", time.Hour},
		"no mapping":     {day, nil, func(*fixture, event.Content) {}, "call", time.Hour},
		"not routed":     {day, mail, func(*fixture, event.Content) {}, "call", time.Hour},
		"only a system": {
			day,
			[]string{tracking.KindSystem},
			func(s *fixture, c event.Content) { s.deliver(c, "system1") }, "call",
			time.Hour,
		},
		"mail fails": {
			week, three,
			func(s *fixture, c event.Content) { s.fail(c, "email1", event.Dead, "smtp_550") },
			"whatsapp1 sms1 call", 0,
		},
		"only mail, fails": {week, mail, func(s *fixture, c event.Content) { s.fail(c, "email1", event.Dead, "smtp_550") }, "call", 0},
		"mail bounces later": {week, three, func(s *fixture, c event.Content) {
			s.deliver(c, "email1")
			s.methods["florist"][0].Unreachable = "bounced"
		}, "whatsapp1 sms1 call", 0},
		"mail fails, but SMS arrives": {day, []string{"email", "sms"}, func(s *fixture, c event.Content) {
			s.deliver(c, "sms1")
			s.fail(c, "email1", event.Dead, "smtp_550")
		}, "sms1 sms1 call", time.Hour},
		"everything fails": {week, three, func(s *fixture, c event.Content) {
			s.broken = []string{"whatsapp1", "sms1"}
			s.fail(c, "email1", event.Dead, "smtp_550")
		}, "whatsapp1 sms1 call", 0},
		"quiet hours": {3*day + 16*time.Hour, mail, func(s *fixture, c event.Content) {
			s.quiet = nights
			s.deliver(c, "email1")
		}, "email1 email1 call", 9 * time.Hour},
		"quiet hours before the wedding": {16 * time.Hour, mail, func(s *fixture, c event.Content) {
			s.quiet = nights
			s.deliver(c, "email1")
		}, "email1 email1 call", 40 * time.Minute},
		"off": {week, mail, func(s *fixture, _ event.Content) { s.policy.Enabled = false }, "", 0},
	} {
		s := newFixture(t, tc.before+time.Second, tc.kinds...)
		tc.play(s, s.move(ceremony))
		changed := s.Now
		s.runUntil(ceremony.Add(2 * day))
		if got := s.steps(); got != tc.steps {
			t.Errorf("%s: steps %q, want %q", name, got, tc.steps)
		} else if all := s.reminded(); len(all) > 0 && (all[0].At.Sub(changed) != tc.first || all[len(all)-1].Phone != "+491") {
			t.Errorf("%s: the first step is after %v, want %v; the call is %+v", name, all[0].At.Sub(changed), tc.first, all[len(all)-1])
		}
	}
}

func TestPersonInTwoRoles(t *testing.T) {
	t.Parallel()
	s := newFixture(t, week, "email")
	s.join("decorator", "1", "sms")
	s.deliver(s.move(ceremony), "email1")
	s.runUntil(ceremony)
	if got, want := s.steps(), "sms1 email1 call"; got != want {
		t.Errorf("steps %q, want %q", got, want)
	}
	s.answer(florist, false)
	s.wantState("florist", tracking.StateConfirmed)
	s.wantState("decorator", tracking.StateConfirmed)
}

func TestThreeChangesInAnHour(t *testing.T) {
	t.Parallel()
	s := confirmedFixture(t, week, "email")
	for i := range 3 {
		s.deliver(s.move(ceremony.Add(time.Duration(i+1)*time.Hour)), "email1")
		s.runUntil(s.Now.Add(20 * time.Minute))
	}
	sum := s.messenger().Message(messaging.Notice{
		Kind:   messaging.NoticeReminder,
		Person: florist,
		To:     s.methods["florist"][0].Address,
	}, s.Now).Summary
	want := event.FactChange{Fact: facts.Start, Value: "2027-06-12T18:00:00Z", Previous: "2027-06-12T15:00:00Z"}
	if s.runUntil(ceremony); s.steps() != "email1 email1 call" || !slices.Equal(sum.Changes, []event.FactChange{want}) {
		t.Errorf("steps %q about %+v", s.steps(), sum.Changes)
	}
	s.Now = ceremony.Add(-time.Hour)
	s.deliver(s.move(ceremony.Add(time.Hour)), "email1")
	if row := s.row("florist"); row.CallNeeded || row.Reminders != 0 {
		t.Errorf("the call was about other values: %+v", row)
	}
	if s.runUntil(ceremony); s.steps() != "email1 email1 call email1 email1 call" {
		t.Errorf("after a further change, the steps are %q", s.steps())
	}
}

func TestPostponementIsRemindedOfBeforeTheOldDate(t *testing.T) {
	t.Parallel()
	s := confirmedFixture(t, 48*time.Hour, "email")
	s.deliver(s.move(ceremony.AddDate(1, 0, 0)), "email1")
	if s.runUntil(ceremony.Add(-24 * time.Hour)); s.steps() != "email1 email1 call" {
		t.Errorf("a day before the old date, the steps are %q", s.steps())
	}
}

func TestAskAgain(t *testing.T) {
	t.Parallel()
	s := newFixture(t, week, "email", "sms")
	s.join("dj", "2")
	s.policy.Enabled = false
	s.deliver(s.move(ceremony), "email1")
	for id, want := range map[string]error{"florist": nil, "dj": messaging.ErrUnreachable, "baker": facts.ErrNotFound} {
		for range 2 { // a double click sends one message
			if err := s.reminder().AskAgain(s, id, s.Now); !errors.Is(err, want) {
				t.Errorf("%s: got %v, want %v", id, err, want)
			}
		}
	}
	asked := s.Now
	s.runUntil(s.Now.Add(time.Hour))
	if row := s.row("florist"); s.steps() != "sms1" || row.Reminders != 1 || row.CallNeeded || !s.book().Awaits(florist, asked, s.Now) {
		t.Errorf("steps %q, row %+v", s.steps(), row)
	}
	if s.answer(florist, false); s.book().Awaits(florist, asked, s.Now) {
		t.Error("a reminder is still needed after the answer")
	}
}

// Whatever happens, each participant has answered or has been reported to the planner before the wedding. If the last
// change was early enough, that is true a day before.
func TestNobodyIsMissed(t *testing.T) {
	t.Parallel()
	for seed := range uint64(300) {
		r := rand.New(rand.NewPCG(seed, 44))
		span := func(most time.Duration) time.Duration {
			return time.Duration(1+r.Int64N(int64(most/time.Second))) * time.Second
		}
		scale := func() time.Duration {
			return span([]time.Duration{time.Hour, 50 * time.Hour, 40 * week}[r.IntN(3)]) + time.Minute
		}
		s := newFixture(t, scale())
		s.policy = messaging.Reminders{Enabled: true, MinWait: scale(), Count: 1 + r.IntN(5)}.WithDefaults()
		if r.IntN(2) == 0 {
			s.quiet = nights
		}
		for i := 2; i < 5; i++ {
			s.join(fmt.Sprint("p", i), fmt.Sprint(i), []string{tracking.KindSystem, "email", "whatsapp", "sms", "slack"}[r.IntN(2):1+r.IntN(5)]...)
		}
		start := ceremony
		var changed time.Time
		for left := r.IntN(6); ; left-- {
			s.scatter(r, s.move(start))
			if changed = s.Now; left == 0 || start.Sub(s.Now) < time.Minute {
				break
			}
			s.runUntil(s.Now.Add(span(start.Sub(s.Now) / 2)))
			if r.IntN(3) == 0 {
				s.answer(fmt.Sprint("supplierId=", 1+r.IntN(4)), r.IntN(4) == 0)
			}
			start = s.Now.Add(scale()).Truncate(time.Second)
		}
		deadline := start.Add(-time.Second)
		if start.Sub(changed) >= 26*time.Hour {
			deadline = start.Add(-24 * time.Hour)
		}
		s.runUntil(deadline)
		for _, row := range s.rows() {
			called := slices.ContainsFunc(s.log, func(n messaging.Notice) bool {
				return n.Kind == messaging.NoticeCall && n.Person == row.Person && n.Version == s.Version
			})
			if row.Kind == tracking.KindParticipant && row.Answer == nil && row.Decline == nil && (!called || !row.CallNeeded) {
				t.Fatalf("seed %d: changed at %v for %v; at %v, the planner does not know of %+v", seed, changed, start, deadline, row)
			}
		}
	}
}

// scatter gives a change a random fate at each method.
func (s *fixture) scatter(r *rand.Rand, c event.Content) {
	s.broken = nil
	for _, p := range s.Team.Active() {
		for i, m := range s.methods[p.ID] {
			switch r.IntN(7) {
			case 0:
				s.route(c, m.Integration)
			case 1:
				s.fail(c, m.Integration, event.Dead, "refused")
			case 2:
				s.broken = append(s.broken, m.Integration)
			case 3:
				s.methods[p.ID][i].Unreachable = "opted_out"
			default:
				s.deliver(c, m.Integration)
			}
		}
	}
}

func TestReminderOverTheDailyLimitWaitsIfThereIsTime(t *testing.T) {
	t.Parallel()
	const day = 24 * time.Hour
	for before, wantCall := range map[time.Duration]bool{200 * day: false, 10 * day: true} {
		s := newFixture(t, before, "email")
		s.deliver(s.move(ceremony), "email1")
		s.runUntil(s.Now.Add(time.Minute))
		s.runUntil(s.row("florist").NextReminder)
		s.reminder().GiveUp(s, florist, s.Now)
		if row := s.row("florist"); row.CallNeeded != wantCall || !wantCall && (row.Reminders != 0 || !row.NextReminder.Equal(s.Now.Add(day))) {
			t.Errorf("%v before the wedding: %+v", before, row)
		}
	}
}
