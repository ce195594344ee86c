package reminders

import (
	"slices"
	"testing"
	"time"

	"github.com/wedsync/wedsync/actors/wedding"
)

// index holds the entries of a schedule with two shards. The weddings whose ID starts with "x" are on shard 1.
type index map[string]*wedding.Entry

func (x index) schedule() *schedule {
	shardOf := func(id string) int { return map[bool]int{true: 1}[id[0] == 'x'] }
	s := newSchedule(2, shardOf, func(id string) *wedding.Entry { return x[id] }, func(e *wedding.Entry) bool { return e.Start != "" })
	for id, e := range x {
		e.ID = id
		s.changed(id)
	}
	return s
}

func everyShard(int) bool { return true }

func wantDue(t *testing.T, s *schedule, owns func(int) bool, now int64, want ...string) {
	t.Helper()
	var got []string
	for e := s.takeDue(owns, time.Unix(now, 0)); e != nil; e = s.takeDue(owns, time.Unix(now, 0)) {
		got = append(got, e.ID)
	}
	if !slices.Equal(got, want) {
		t.Errorf("at %d, %q are due; want %q", now, got, want)
	}
}

func TestScheduleFollowsEntriesAndShards(t *testing.T) {
	t.Parallel()
	x := index{"a": {Due: 30}, "b": {Due: 1}, "moved": {Due: 5}, "deleted": {Due: 5}, "idle": {}, "x": {Due: 2}}
	s := x.schedule()
	x["moved"] = &wedding.Entry{ID: "moved", Due: 100}
	delete(x, "deleted")
	s.changed("moved")
	s.changed("deleted")
	wantDue(t, s, func(shard int) bool { return shard == 0 }, 30, "b", "a")
	s.changed("b") // it is being visited
	wantDue(t, s, everyShard, 100, "x", "moved")
	s.release("b", false, time.Time{})
	wantDue(t, s, everyShard, 100, "b")
}

func TestScheduleBacksOff(t *testing.T) {
	t.Parallel()
	s, now := index{"a": {Due: 1}}.schedule(), time.Unix(1000, 0)
	wantDue(t, s, everyShard, 1, "a")
	for pause, i := firstBackoff, 0; i < 70; pause, i = min(2*pause, longestBackoff), i+1 {
		s.release("a", true, now)
		s.resume(now.Add(pause - 1))
		wantDue(t, s, everyShard, 1)
		s.resume(now.Add(pause))
		wantDue(t, s, everyShard, 1, "a")
	}
}

func TestNearestWeddingIsPlannedFirst(t *testing.T) {
	t.Parallel()
	s := index{"june": {Start: "2027-06-12"}, "xmas": {Start: "2026-12-24T15:00:00+01:00"}}.schedule()
	wantDue(t, s, everyShard, 1<<40)
	if first, second := s.takeUnplanned(everyShard), s.takeUnplanned(everyShard); first.ID != "xmas" || second.ID != "june" {
		t.Errorf("got %s, then %s", first.ID, second.ID)
	}
}
