package checker_test

import (
	"testing"

	"github.com/wedsync/wedsync/loadtest/checker"
)

func TestPendingDeliveriesAreNotLost(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		arrived                 []string
		backlog                 map[string]int
		pending, lost, outdated int
	}{
		"both are in the backlog":       {[]string{"14:00"}, map[string]int{"crm": 2}, 2, 0, 0},
		"the backlog is larger":         {[]string{"14:00"}, map[string]int{"crm": 9}, 2, 0, 0},
		"the backlog is too small":      {[]string{"14:00"}, map[string]int{"crm": 1}, 1, 1, 1},
		"another integration's backlog": {[]string{"14:00"}, map[string]int{"venue": 2}, 0, 2, 1},
		"the lane has moved on":         {[]string{"15:00"}, map[string]int{"crm": 9}, 1, 1, 0},
	} {
		s := &season{Logs: map[string][]checker.Entry{}, Backlog: c.backlog, now: start}
		for _, id := range []string{"14:00", "15:00", "16:00"} {
			s.publish("a", id, 0)
		}
		s.deliver("a", c.arrived...)
		r := checker.Check(&s.History)
		if r.Pending != c.pending || r.Lost != c.lost || r.Outdated != c.outdated || len(checker.Pending(&s.History)) != c.pending {
			t.Errorf("%s: %+v", name, r)
		}
	}
}
