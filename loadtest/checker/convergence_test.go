package checker_test

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/wedsync/wedsync/loadtest/checker"
)

// season builds the history of one wedding at the integration "crm". Each step takes a second.
type season struct {
	checker.History
	now time.Time
}

func (s *season) tick() time.Time {
	s.now = s.now.Add(time.Second)
	return s.now
}

// publish accepts an event whose ID is also the ceremony time that it states. It occurred age before it was accepted.
func (s *season) publish(channel, id string, age time.Duration) *checker.Op {
	now, seq := s.tick(), uint64(len(s.Ops)+1)
	s.Logs[channel] = append(s.Logs[channel], checker.Entry{EventID: id, Seq: seq, AcceptedAt: now})
	s.Ops = append(s.Ops, checker.Op{
		Channel: channel, ID: id, Client: len(s.Ops), Seq: seq, Start: now, End: now, To: []string{"crm"},
		States: &checker.Statement{Wedding: "w", Type: "timeline.updated", OccurredAt: now.Add(-age), Facts: map[string]string{"start": id}},
	})
	return &s.Ops[len(s.Ops)-1]
}

func (s *season) deliver(channel string, ids ...string) {
	for _, id := range ids {
		s.Receipts = append(s.Receipts, checker.Receipt{Integration: "crm", Channel: channel, EventID: id, DeliveryID: "d" + id, At: s.tick()})
		s.Values = append(s.Values, checker.Value{Integration: "crm", Wedding: "w", Fact: "start", Value: id, At: s.now})
	}
}

func (s *season) send(channel, id string, age time.Duration) {
	s.publish(channel, id, age)
	s.deliver(channel, id)
}

func (s *season) correct(value string) {
	s.Values = append(s.Values, checker.Value{Integration: "crm", Wedding: "w", Fact: "start", Value: value, At: s.tick(), Correction: true})
}

// recordGets routes only the second of three values to a system that keeps records, and delivers it with the given value.
func recordGets(value string) func(*season) {
	return func(s *season) {
		s.publish("b", "14:00", 0).To = nil
		s.publish("a", "15:00", 0)
		s.publish("b", "17:00", 0).To = nil
		s.deliver("a", "15:00")
		s.Values[0].Value, s.Values[0].Current = value, true
	}
}

// overtake lets 17:00 on one channel arrive before the older 15:00 on another.
func (s *season) overtake() {
	s.publish("a", "15:00", 0)
	s.send("b", "17:00", 0)
}

// dateOvertakes delivers the earlier timeline updates, and lets a date change overtake another, which is skipped.
func dateOvertakes(record bool, earlier ...string) func(*season) {
	return func(s *season) {
		for _, id := range earlier {
			s.send("a", id, 0)
		}
		s.overtake()
		s.Ops[len(s.Ops)-1].States.Type = "wedding.date_changed"
		s.Values[len(s.Values)-1].Current = record
	}
}

// resendSkipped skips a late event, and sends the given events after a fault.
func resendSkipped(unsynced bool, ids ...string) func(*season) {
	return func(s *season) {
		s.send("a", "15:00", 0)
		s.publish("a", "14:00", time.Hour)
		s.send("a", "16:00", 0)
		s.Faults = []checker.Window{{From: s.now, To: s.now, Unsynced: unsynced}}
		s.deliver("a", ids...)
	}
}

func TestConvergence(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		play func(*season)
		want string
	}{
		"in order":                  {func(s *season) { s.send("a", "15:00", 0); s.send("b", "17:00", 0) }, ""},
		"a retry arrives last":      {func(s *season) { s.overtake(); s.deliver("a", "15:00") }, "outdated 1"},
		"a correction follows it":   {func(s *season) { s.overtake(); s.deliver("a", "15:00"); s.correct("17:00") }, "corrected 1"},
		"the correction is early":   {func(s *season) { s.overtake(); s.correct("17:00"); s.deliver("a", "15:00") }, "outdated 1, corrected 1"},
		"the retry is skipped":      {(*season).overtake, "superseded 1"},
		"a late event is delivered": {func(s *season) { s.send("a", "17:00", 0); s.send("a", "15:00", time.Hour) }, "outdated 1"},
		"a late event is skipped":   {func(s *season) { s.send("a", "17:00", 0); s.publish("a", "15:00", time.Hour) }, "superseded 1"},
		"the newest is skipped":     {func(s *season) { s.send("a", "15:00", 0); s.publish("b", "17:00", 0) }, "lost 1, outdated 1"},
		"the future does not win":   {func(s *season) { s.send("a", "15:00", -time.Hour); s.publish("a", "17:00", 0) }, "lost 1, outdated 1"},
		"the future is overwritten": {func(s *season) { s.send("a", "15:00", -time.Hour); s.send("a", "17:00", 0) }, ""},
		"a record is newer":         {recordGets("17:00"), ""},
		"a record is older":         {recordGets("14:00"), "outdated 1"},
		"a record is invented":      {recordGets("18:00"), "wrong 1, outdated 1"},
		"a record has everything":   {dateOvertakes(true, "14:00"), "superseded 1"},
		"a record lacks the notes":  {dateOvertakes(true), "lost 1"},
		"only events are sent":      {dateOvertakes(false, "14:00"), "lost 1"},
		"a record is corrected":     {func(s *season) { s.send("a", "15:00", 0); s.correct("15:00"); s.Values[1].Current = true }, "corrected 1"},
		"a gap in a lane":           {func(s *season) { s.publish("a", "15:00", 0); s.send("a", "17:00", 0) }, "lost 1"},
		"skipped before the newer value arrived": {func(s *season) {
			s.publish("a", "15:00", 0)
			s.send("a", "16:00", 0)
			s.send("b", "17:00", 0)
		}, "lost 1"},
		"the newer value went elsewhere": {func(s *season) { s.publish("a", "15:00", 0); s.publish("b", "17:00", 0).To = nil }, "lost 1, outdated 1"},
		"only the older one was routed":  {func(s *season) { s.send("a", "15:00", 0); s.publish("b", "17:00", 0).To = nil }, ""},
		"skipped with another fact":      {func(s *season) { s.overtake(); s.Ops[0].States.Facts["guests"] = "80" }, "lost 1, outdated 1"},
		"skipped for another type":       {func(s *season) { s.overtake(); s.Ops[0].States.Type = "wedding.date_changed" }, "lost 1"},
		"skipped for another wedding":    {func(s *season) { s.overtake(); s.Ops[0].States.Wedding = "v" }, "lost 1, outdated 1"},
		"skipped without a statement":    {func(s *season) { s.overtake(); s.Ops[0].States = nil }, "lost 1"},
		"a correction to the oldest":     {func(s *season) { s.send("a", "15:00", 0); s.correct("15:00") }, "wrong 1"},
		"a correction that is invented":  {func(s *season) { s.send("a", "15:00", 0); s.correct("18:00") }, "wrong 1, outdated 1"},
		"the newest is dead-lettered": {func(s *season) {
			s.send("a", "15:00", 0)
			s.publish("a", "17:00", 0)
			s.Dead = []checker.Receipt{{Integration: "crm", Channel: "a", EventID: "17:00"}}
		}, ""},
		"a repeat leaves out a replaced event": {func(s *season) {
			s.send("a", "15:00", 0)
			s.send("a", "16:00", 0)
			s.send("b", "17:00", 0)
			s.Faults = []checker.Window{{From: s.now, To: s.now}}
			s.deliver("a", "15:00")
			s.correct("17:00")
		}, "corrected 1"},
		"a repeat leaves out the newest event": {func(s *season) {
			s.send("a", "15:00", 0)
			s.send("a", "16:00", 0)
			s.Faults = []checker.Window{{From: s.now, To: s.now}}
			s.deliver("a", "15:00")
		}, "reordered 1, outdated 1"},
		"a power cut revives a skipped event": {resendSkipped(true, "14:00", "16:00"), ""},
		"nothing follows the revived event":   {resendSkipped(true, "14:00"), "reordered 1, outdated 1"},
		"a kill revives a skipped event":      {resendSkipped(false, "14:00", "16:00"), "reordered 1"},
		"a paused node finishes its call": {func(s *season) {
			s.overtake()
			s.Faults = []checker.Window{{From: s.Ops[0].End, To: s.now, Frozen: true}}
			s.deliver("a", "15:00")
		}, ""},
		"an old value long after a pause": {func(s *season) {
			s.overtake()
			s.Faults = []checker.Window{{From: s.Ops[0].End, To: s.now, Frozen: true}}
			s.now = s.now.Add(time.Minute)
			s.deliver("a", "15:00")
		}, "outdated 1"},
	} {
		s := &season{checker.History{Logs: map[string][]checker.Entry{}}, time.Date(2027, 6, 1, 9, 0, 0, 0, time.UTC)}
		c.play(s)
		r := checker.Check(&s.History)
		var got []string
		for i, n := range []int{r.Lost, r.Reordered, r.Wrong, r.Outdated, r.Superseded, r.Corrected} {
			if n > 0 {
				got = append(got, fmt.Sprint([]string{"lost", "reordered", "wrong", "outdated", "superseded", "corrected"}[i], " ", n))
			}
		}
		if strings.Join(got, ", ") != c.want {
			t.Errorf("%s: %q, want %q\n%s", name, got, c.want, strings.Join(r.Findings, "\n"))
		}
		if r.Outdated > 0 && (r.Clean() || checker.Missing(&s.History) == 0) {
			t.Errorf("%s: a stale value counts as clean or as settled", name)
		}
		if n := len(checker.Superseded(&s.History)); n != r.Superseded {
			t.Errorf("%s: Superseded lists %d deliveries, and the report counts %d", name, n, r.Superseded)
		}
	}
}
