package checker_test

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/wedsync/wedsync/loadtest/checker"
)

// passOn publishes a ceremony time on the couple's channel, which no mapping routes, and passes it on to the channel "a".
func (s *season) passOn(value string) *checker.PassedOn {
	s.publish("couple", value, 0).To = nil
	id := "change-" + value
	s.Logs["a"] = append(s.Logs["a"], checker.Entry{EventID: id, Seq: uint64(100 + len(s.Ops)), AcceptedAt: s.now})
	s.PassedOn = append(s.PassedOn, checker.PassedOn{
		Channel: "a", ID: id, Cause: value, Wedding: "w", Type: "timeline.updated", Facts: map[string]string{"start": value}, To: []string{"crm"},
	})
	return &s.PassedOn[len(s.PassedOn)-1]
}

func (s *season) deliverPassedOn(values ...string) {
	for _, value := range values {
		s.deliver("a", "change-"+value)
		last := &s.Values[len(s.Values)-1]
		last.Value, last.Current = value, true
	}
}

func TestPassedOnEvents(t *testing.T) {
	t.Parallel()
	one := func(change func(*season, *checker.PassedOn)) func(*season) {
		return func(s *season) {
			p := s.passOn("15:00")
			s.deliverPassedOn("15:00")
			change(s, p)
		}
	}
	two := func(delivered ...string) func(*season) {
		return func(s *season) {
			s.passOn("15:00")
			s.passOn("16:00")
			s.deliverPassedOn(delivered...)
		}
	}
	replace := func(hasNote bool) func(*season) {
		return one(func(s *season, p *checker.PassedOn) { p.HasNote = hasNote; s.publish("b", "14:00", time.Hour) })
	}
	unpublished := func(indirect ...string) func(*season) {
		return one(func(s *season, _ *checker.PassedOn) {
			s.publish("couple", "16:00", 0).To = nil
			s.Indirect = map[string][]string{"couple": indirect}
		})
	}
	for name, c := range map[string]struct {
		play func(*season)
		want string
	}{
		"both arrive":            {two("15:00", "16:00"), ""},
		"the older is skipped":   {two("16:00"), ""},
		"the newer is missing":   {two("15:00"), "outdated 1"},
		"the newer is pending":   {func(s *season) { two("15:00")(s); s.Backlog = map[string]int{"crm": 1} }, ""},
		"they are reordered":     {two("16:00", "15:00"), "reordered 1, outdated 1"},
		"one arrives twice":      {two("15:00", "16:00", "16:00"), "wrong 1"},
		"it is misrouted":        {one(func(_ *season, p *checker.PassedOn) { p.To = nil }), "wrong 1"},
		"its cause is unknown":   {one(func(_ *season, p *checker.PassedOn) { p.Cause = "other" }), "wrong 1"},
		"its value is invented":  {one(func(_ *season, p *checker.PassedOn) { p.Facts["start"] = "18:00" }), "wrong 1"},
		"it is on a stranger's":  {one(func(s *season, _ *checker.PassedOn) { s.Followers = nil }), "wrong 1"},
		"it names no cause":      {one(func(s *season, _ *checker.PassedOn) { s.PassedOn = nil }), "wrong 2"},
		"a subscriber misses it": {one(func(s *season, _ *checker.PassedOn) { s.Watchers = map[string][]string{"a": {"app"}} }), "lost 1"},
		"it replaces an update":  {replace(true), ""},
		"it is never published":  {unpublished("crm"), "outdated 1"},
		"no system needs it":     {unpublished(), ""},
		"it lacks the notes":     {replace(false), "lost 1"},
		"its cause was refused": {one(func(s *season, _ *checker.PassedOn) {
			s.Ops[0].Outcome = checker.Refused
			delete(s.Logs, "couple")
		}), "wrong 1"},
	} {
		s := &season{now: time.Date(2027, 6, 1, 9, 0, 0, 0, time.UTC)}
		s.Logs, s.Followers = map[string][]checker.Entry{}, map[string][]string{"w": {"a"}}
		c.play(s)
		r := checker.Check(&s.History)
		var got []string
		for i, n := range []int{r.Lost, r.Reordered, r.Wrong, r.Outdated} {
			if n > 0 {
				got = append(got, fmt.Sprint([]string{"lost", "reordered", "wrong", "outdated"}[i], " ", n))
			}
		}
		if strings.Join(got, ", ") != c.want {
			t.Errorf("%s: %q, want %q\n%s", name, got, c.want, strings.Join(r.Findings, "\n"))
		}
	}
}
