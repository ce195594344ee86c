package messaging_test

import (
	"slices"
	"testing"
	"time"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/wedding/messaging"
	"github.com/wedsync/wedsync/actors/wedding/tracking"
)

func TestRowStates(t *testing.T) {
	t.Parallel()
	type want struct {
		state  tracking.State
		reason string
	}
	mail, crm := []string{"email"}, []string{tracking.KindSystem}
	cancel := func(s *fixture) event.Content { return s.state("wedding.cancelled", `{}`) }
	for name, tc := range map[string]struct {
		kinds []string
		play  func(s *fixture, c event.Content)
		want  want
	}{
		"no mapping": {nil, func(*fixture, event.Content) {}, want{tracking.Unreachable, messaging.ReasonNoMapping}},
		"bounced": {mail, func(s *fixture, c event.Content) {
			s.deliver(c, "email1")
			s.methods["florist"][0].Unreachable = "bounced"
		}, want{tracking.Unreachable, "bounced"}},
		"never routed": {mail, func(*fixture, event.Content) {}, want{tracking.NotNotified, ""}},
		"change not routed": {mail, func(s *fixture, c event.Content) {
			s.deliver(c, "email1")
			s.move(ceremony.Add(time.Hour))
		}, want{tracking.NotNotified, ""}},
		"new place not routed": {mail, func(s *fixture, c event.Content) {
			s.state("timeline.updated", `{"venue":"Orchard"}`)
			s.deliver(c, "email1")
			s.state("timeline.updated", `{"venue":"Boathouse"}`)
		}, want{tracking.NotNotified, ""}},
		"joined after the place changed": {mail, func(s *fixture, _ event.Content) {
			s.state("timeline.updated", `{"venue":"Orchard"}`)
			s.state("timeline.updated", `{"venue":"Boathouse"}`)
			s.deliver(s.move(ceremony.Add(time.Hour)), "email1")
		}, want{tracking.Delivered, ""}},
		"pending":   {mail, func(s *fixture, c event.Content) { s.route(c, "email1") }, want{tracking.StatePending, ""}},
		"failed":    {mail, func(s *fixture, c event.Content) { s.fail(c, "email1", event.Dead, "smtp_550") }, want{tracking.Failed, "smtp_550"}},
		"delivered": {mail, func(s *fixture, c event.Content) { s.deliver(c, "email1") }, want{tracking.Delivered, ""}},
		"one of two methods works": {[]string{"email", "sms"}, func(s *fixture, c event.Content) {
			s.fail(c, "email1", event.Dead, "smtp_550")
			s.deliver(c, "sms1")
		}, want{tracking.Delivered, ""}},
		"confirmed by phone without a mapping": {
			nil, func(s *fixture, _ event.Content) { s.answer(florist, false) }, want{tracking.StateConfirmed, ""},
		},
		"declined": {
			mail, func(s *fixture, _ event.Content) { s.answer(florist, true) }, want{tracking.Declined, ""},
		},
		"a system's 2xx": {
			crm, func(s *fixture, c event.Content) { s.deliver(c, "system1") }, want{tracking.Delivered, ""},
		},
		"a cancellation without a format": {crm, func(s *fixture, c event.Content) {
			s.deliver(c, "system1")
			s.fail(cancel(s), "system1", event.Skipped, event.ReasonUnsupported)
		}, want{tracking.NotNotified, event.ReasonUnsupported}},
		"a cancellation after confirming": {mail, func(s *fixture, c event.Content) {
			s.deliver(c, "email1")
			s.answer(florist, false)
			s.deliver(cancel(s), "email1")
		}, want{tracking.Delivered, ""}},
		"a guest count that is not routed": {mail, func(s *fixture, c event.Content) {
			s.deliver(c, "email1")
			s.answer(florist, false)
			s.state("guest_count.changed", `{"guestCount":80}`)
			s.state("guest_count.changed", `{"guestCount":90}`)
		}, want{tracking.StateConfirmed, ""}},
	} {
		s := newFixture(t, week, tc.kinds...)
		tc.play(s, s.move(ceremony))
		if row := s.row("florist"); (want{row.State, row.Reason}) != tc.want {
			t.Errorf("%s: got %s (%s), want %v", name, row.State, row.Reason, tc.want)
		}
	}
}

func TestSystemsAreNeverConfirmed(t *testing.T) {
	t.Parallel()
	s := newFixture(t, week, "email", tracking.KindSystem)
	s.join("dj", "2")
	s.deliver(s.move(ceremony), "system1")
	s.answer(florist, false)
	var got []string
	for _, row := range s.rows() {
		got = append(got, row.ID+" "+string(row.State))
	}
	if want := []string{"dj unreachable", "system1 delivered", "florist confirmed"}; !slices.Equal(got, want) {
		t.Errorf("rows %q, want %q", got, want)
	}
}

func TestPeopleConfirmValues(t *testing.T) {
	t.Parallel()
	for _, heard := range []bool{false, true} {
		s := confirmedFixture(t, week, "email")
		later := s.move(ceremony.Add(time.Hour))
		if heard {
			s.deliver(later, "email1")
		}
		s.runUntil(s.Now)
		s.deliver(s.move(ceremony), "email1")
		s.runUntil(ceremony)
		q := s.book().Question(florist, s.Now)
		if !heard {
			s.wantState("florist", tracking.StateConfirmed)
			if len(s.log) > 0 || s.people[florist].Chase != nil {
				t.Errorf("somebody who never heard of 16:00 is asked: %+v", s.log)
			}
			continue
		}
		s.wantState("florist", tracking.Delivered)
		want := "2027-06-12T16:00:00Z"
		if q.Answer != nil || len(q.Changes) != 1 || q.Changes[0].Previous != want || !s.row("florist").CallNeeded {
			t.Errorf("after hearing of 16:00, the question is %+v", q)
		}
	}
}

func TestLateMessageOutdatesAnAnswer(t *testing.T) {
	t.Parallel()
	s := confirmedFixture(t, week, "email", "sms")
	later := s.move(ceremony.Add(time.Hour))
	s.deliver(s.move(ceremony), "email1")
	s.wantState("florist", tracking.StateConfirmed)
	s.deliver(later, "sms1")
	if row := s.row("florist"); row.Answer != nil || len(s.notices) == 0 {
		t.Errorf("the florist has just heard of 16:00, but is %s, and the wedding is not due", row.State)
	}
}

func TestDeclineOutlastsPostponement(t *testing.T) {
	t.Parallel()
	for days, want := range map[int]tracking.State{0: tracking.Declined, 7: tracking.StateConfirmed} {
		s := confirmedFixture(t, week, "email")
		s.answer(florist, true)
		s.deliver(s.state("wedding.date_changed", `{"cleared":["ceremonyTime"]}`), "email1")
		s.answer(florist, false)
		s.deliver(s.move(ceremony.AddDate(0, 0, days)), "email1")
		s.answer(florist, false)
		s.wantState("florist", want)
	}
}
