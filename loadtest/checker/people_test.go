package checker_test

import (
	"testing"
	"time"

	"github.com/wedsync/wedsync/loadtest/checker"
)

func TestOneMessageBringsAPersonSeveralChanges(t *testing.T) {
	t.Parallel()
	burst := func(s *season) {
		s.publish("a", "15:00", 0)
		s.publish("b", "16:00", 0)
		s.deliver("a", "15:00")
	}
	lateThenNew := func(s *season) {
		burst(s)
		s.publish("a", "14:00", time.Hour)
		s.publish("a", "17:00", 0)
		s.deliver("a", "17:00")
	}
	overwritten := func(s *season) {
		s.publish("a", "15:00", 0)
		s.publish("b", "16:00", 0)
		s.deliver("b", "16:00")
	}
	newerElsewhere := func(s *season) { s.publish("b", "17:00", 0).To = nil }
	stale := func(s *season) { s.publish("a", "15:00", 2*time.Hour); s.deliver("a", "15:00"); s.Values = nil }
	lessStale := func(s *season) { s.publish("a", "14:00", time.Hour) }
	update := func(wedding string) func(*season) {
		return func(s *season) {
			s.publish("a", "15:00", 0)
			s.Updates = []checker.Update{{Integration: "crm", Wedding: wedding, At: s.tick()}}
		}
	}
	type counts struct{ lost, combined, superseded int }
	for name, c := range map[string]struct {
		play func(*season)
		want counts
	}{
		"both had been accepted":       {burst, counts{combined: 1}},
		"a change follows the message": {func(s *season) { burst(s); s.publish("a", "17:00", 0) }, counts{lost: 1, combined: 1}},
		"a late event follows it":      {func(s *season) { burst(s); s.publish("a", "14:00", time.Hour) }, counts{combined: 1, superseded: 1}},
		"a message follows a late one": {lateThenNew, counts{combined: 1, superseded: 1}},
		"a change waits for the next":  {overwritten, counts{combined: 1}},
		"she has had a newer value":    {func(s *season) { newerElsewhere(s); stale(s); lessStale(s) }, counts{superseded: 1}},
		"she lacks the newer value":    {func(s *season) { stale(s); newerElsewhere(s); lessStale(s) }, counts{lost: 1}},
		"another wedding's change":     {func(s *season) { burst(s); s.Ops[1].States.Wedding = "v" }, counts{lost: 1}},
		"an update brings it":          {update("w"), counts{combined: 1}},
		"another wedding's update":     {update("v"), counts{lost: 1}},
		"a change follows an update":   {func(s *season) { update("w")(s); s.publish("a", "17:00", 0) }, counts{lost: 1, combined: 1}},
		"an event without facts":       {func(s *season) { burst(s); s.Ops[1].States = nil }, counts{lost: 1}},
		"a system needs each event":    {func(s *season) { burst(s); s.People = nil }, counts{lost: 1}},
	} {
		s := &season{now: time.Date(2027, 6, 1, 9, 0, 0, 0, time.UTC)}
		s.Logs = map[string][]checker.Entry{}
		s.People = map[string]bool{"crm": true}
		c.play(s)
		r := checker.Check(&s.History)
		if got := (counts{r.Lost, r.Combined, r.Superseded}); got != c.want || r.Clean() != (c.want.lost == 0) {
			t.Errorf("%s: got %+v, want %+v: %q", name, got, c.want, r.Findings)
		}
		if n := len(checker.Combined(&s.History)); n != r.Combined {
			t.Errorf("%s: Combined lists %d deliveries, and the report counts %d", name, n, r.Combined)
		}
	}
}
