package reminders_test

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/wedsync/wedsync/actors/planning/reminders"
	"github.com/wedsync/wedsync/actors/wedding"
)

// index holds the entries of a schedule with two shards. The weddings whose ID starts with "x" are on shard 1.
type index map[string]*wedding.Entry

func (x index) schedule() *reminders.Schedule {
	shardOf := func(id string) int { return map[bool]int{true: 1}[id[0] == 'x'] }
	s := reminders.NewSchedule(2, shardOf, func(id string) *wedding.Entry { return x[id] }, func(e *wedding.Entry) bool { return e.Start != "" }, epoch)
	for id, e := range x {
		e.ID, e.Key = id, id
		s.Changed(id)
	}
	return s
}

func epoch() time.Time { return time.Unix(0, 0) }

func everyShard(int) bool { return true }

func wantDue(t *testing.T, s *reminders.Schedule, owns func(int) bool, now int64, want ...string) {
	t.Helper()
	var got []string
	for e := s.TakeDue(owns, time.Unix(now, 0)); e != nil; e = s.TakeDue(owns, time.Unix(now, 0)) {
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
	x["moved"] = &wedding.Entry{ID: "moved", Key: "moved", Due: 100}
	delete(x, "deleted")
	s.Changed("moved")
	s.Changed("deleted")
	wantDue(t, s, func(shard int) bool { return shard == 0 }, 30, "b", "a")
	s.Changed("b") // it is being visited
	wantDue(t, s, everyShard, 100, "x", "moved")
	s.Release("b", false, time.Time{})
	wantDue(t, s, everyShard, 100, "b")
}

func TestScheduleBacksOff(t *testing.T) {
	t.Parallel()
	s, now := index{"a": {Due: 1}}.schedule(), time.Unix(1000, 0)
	wantDue(t, s, everyShard, 1, "a")
	for pause, i := reminders.FirstBackoff, 0; i < 70; pause, i = min(2*pause, reminders.LongestBackoff), i+1 {
		s.Release("a", true, now)
		s.Resume(now.Add(pause - 1))
		wantDue(t, s, everyShard, 1)
		s.Resume(now.Add(pause))
		wantDue(t, s, everyShard, 1, "a")
	}
}

func TestNearestWeddingIsScheduledFirst(t *testing.T) {
	t.Parallel()
	s := index{"june": {Start: "2027-06-12"}, "xmas": {Start: "2026-12-24T15:00:00+01:00"}}.schedule()
	wantDue(t, s, everyShard, 1<<40)
	if first, second := s.TakeUnscheduled(everyShard), s.TakeUnscheduled(everyShard); first.ID != "xmas" || second.ID != "june" {
		t.Errorf("got %s, then %s", first.ID, second.ID)
	}
}

func TestEarlyWeddingsCanBeVisitedBeforeTheyAreDue(t *testing.T) {
	t.Parallel()
	s := index{"timer": {Due: 20}, "first": {Due: 30, Early: true}, "second": {Due: 40, Early: true}}.schedule()
	wantDue(t, s, everyShard, 10)
	if e := s.TakeEarly(everyShard); e == nil || e.ID != "first" {
		t.Errorf("got %+v, want the first that may be visited early", e)
	}
	wantDue(t, s, everyShard, 40, "timer", "second")
}

func TestScheduleTakesTodaysWeddingFirstAndStarvesNoTimer(t *testing.T) {
	t.Parallel()
	x := index{"today": {Due: 50, Days: []string{"1970-01-01"}}, "timer": {Due: 40}}
	for i := range 1000 {
		x[fmt.Sprint("w", i)] = &wedding.Entry{Due: 1}
	}
	s := x.schedule()
	var got []string
	for range 12 {
		got = append(got, s.TakeDue(everyShard, time.Unix(60, 0)).ID)
	}
	if got[0] != "today" || slices.Index(got, "timer") < 5 {
		t.Errorf("visited %q; want today's wedding first, and the timer after some updates", got)
	}
}
