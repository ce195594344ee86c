package wedding

import (
	"cmp"
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/wedding/fact"
	"github.com/wedsync/wedsync/actors/wedding/facts"
)

// Payload has the fields of an event.
type Payload = map[string]json.RawMessage

// Complete adds to a payload what its statement takes for granted: the time of day for a date, and the consequences of a new place or
// start. Subscribers and systems then get all that changes. It reports whether it has added anything.
func (sc Screener) Complete(payload Payload, s *facts.Statement) bool {
	stated, values := s.Values(), sc.w.Interpret(s).Values()
	more := map[string]string{}
	date := facts.ParseMoment(cmp.Or(stated[facts.Start], stated[facts.Date]))
	lacksTime := date.AllDay || stated[facts.Date] != ""
	repeatsDay := stated[facts.Start] == "" && facts.DateOf(date.Text) == facts.DateOf(sc.w.Facts.Start().Text)
	if start := sc.w.Facts.KeepTimeOfDay(date); lacksTime && !repeatsDay && start != "" {
		more[facts.Start] = start
		if values[facts.Start]+values[facts.Date] != "" { // it is not just proposed
			values[facts.Start] = start
		}
	}
	maps.Copy(more, sc.w.Facts.Consequences(values))
	for _, name := range slices.Sorted(maps.Keys(more)) {
		facts.SetField(payload, name, more[name], "")
	}
	return len(more) > 0
}

// Check returns, by fact, why a statement cannot do to this wedding what it says.
func (sc Screener) Check(payload Payload, s *facts.Statement, now time.Time) map[string]string {
	problems := map[string]string{}
	s = sc.w.Interpret(s)
	maps.Copy(problems, s.Problems)
	values := s.Values()
	start := sc.w.Facts.Local(cmp.Or(values[facts.Start], values[facts.Date]))
	isNewest := s.Stamp.After(sc.w.Facts.ClaimOf(facts.Start).Stamp)
	if isNewest && sc.w.Facts.MovesToPast(start.Text, now) {
		problems[facts.Start] = fmt.Sprintf("%s is in the past, but the wedding is still to come; correct the date, or let a planner confirm it", start.Text)
	}
	if start.IsZero() {
		start = sc.w.Facts.Start()
	}
	if end := facts.ParseMoment(values[facts.End]); isNewest && !end.IsZero() && !end.AllDay && !end.After(start.Time) {
		problems[facts.End] = fmt.Sprintf("endTime %s must be after the start, %s", end.Text, start.Text)
	}
	if problem := sc.revivalProblem(payload, s, start); problem != "" {
		problems[facts.Status] = problem
	}
	if problem := sc.capacityProblem(payload, s); problem != "" {
		problems[facts.Capacity] = problem
	}
	return problems
}

// revivalProblem returns the problem of a statement that leaves open whether a cancelled wedding takes place after all, or "".
func (sc Screener) revivalProblem(payload Payload, s *facts.Statement, start event.Moment) string {
	if sc.w.Facts.Status() != facts.Cancelled || sc.w.Facts.Start().IsZero() || !s.Stamp.After(sc.w.Facts.ClaimOf(facts.Status).Stamp) {
		return ""
	}
	stated, _ := fact.Text.Read(payload[facts.Status]) // any other value is the product's own
	sameDay := facts.DayOf(start).Equal(facts.DayOf(sc.w.Facts.Start()))
	switch {
	case s.Values()[facts.Status] == facts.Planned && stated != facts.Planned && sameDay:
		return "the wedding is cancelled, and already had this date; " + facts.HowToRevive
	case s.Event.Type == event.TypeTimelineUpdated && !sameDay:
		return "the wedding is cancelled, so a new day would reach nobody; " + facts.HowToRevive
	}
	return ""
}

// capacityProblem returns the problem of a capacity that does not apply to the wedding's room or day, or "".
func (sc Screener) capacityProblem(payload Payload, s *facts.Statement) string {
	if s.Event.Type != event.TypeCapacityChanged {
		return ""
	}
	room, _ := fact.Text.Read(payload[facts.Room]) // the statement has the problem of an unreadable one
	if own := sc.w.Facts.Value(facts.Room); room != "" && own != "" && !facts.SamePlace(room, own) {
		return fmt.Sprintf("the capacity is that of the room %q, but the wedding is in %q; to move it, publish event.details", room, own)
	}
	from, _ := fact.Time.Read(payload["effectiveFrom"]) // it is optional
	if day := facts.DateOf(sc.w.Facts.Start().Text); day != "" && facts.DateOf(from) > day {
		return fmt.Sprintf("the capacity applies from %s, but the wedding is on %s; publish it only for later weddings", facts.DateOf(from), day)
	}
	return ""
}

// Outdated returns the facts for which a statement has other values than the wedding, but is too old to change them.
func (sc Screener) Outdated(s *facts.Statement) (names []string) {
	current := sc.w.Facts.Values()
	for name, value := range sc.w.Interpret(s).Values() {
		if sc.w.Facts.ClaimOf(name).Stamp.After(s.Stamp) && !facts.Same(name, value, current[name]) {
			names = append(names, name)
		}
	}
	slices.Sort(names)
	return names
}

// Withhold notes the problems of an event that cannot be refused, so that the planner sees them. Their facts keep their values. If the
// event would mislead without them, it moves to a channel that only the planner can read.
func (sc Screener) Withhold(ev *event.Event, s *facts.Statement, problems map[string]string) {
	essential := append(facts.ImpliedBy(ev.Type), SubjectEvent)
	if !facts.IsCancellation(ev.Type) {
		essential = append(essential, facts.Start, facts.Date, facts.Status)
	}
	if slices.ContainsFunc(essential, func(name string) bool { return problems[name] != "" }) {
		*ev = sc.proposal(*ev, s, nil)
	}
	ev.Intent = new(ev.OwnIntent())
	ev.Intent.Problems = problems
}
