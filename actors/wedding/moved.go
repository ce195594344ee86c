package wedding

import (
	"slices"
	"time"

	"github.com/wedsync/wedsync/actors/event"
)

// formerDaysKept is the number of a wedding's earlier dates on which people may still expect it.
const formerDaysKept = 4

// formerStarts returns the starts on other days that the wedding has had, and that were still ahead when it was moved.
// The planner's last one comes first, and then the newest.
func (w *Wedding) formerStarts() (all []event.Moment) {
	run, earlier := w.run(w.startFact())
	if len(earlier) == 0 {
		return nil
	}
	days, moved := []time.Time{dayOf(w.Start())}, time.UnixMicro(run[len(run)-1].Stamp.Accepted)
	if at := slices.IndexFunc(earlier, byPlanner); at > 0 {
		earlier = append([]Claim{earlier[at]}, earlier...)
	}
	for _, c := range earlier {
		start := w.local(c.Value)
		if len(all) < formerDaysKept && moved.Before(overAt(start, event.Moment{})) && !slices.ContainsFunc(days, dayOf(start).Equal) {
			all, days = append(all, start), append(days, dayOf(start))
		}
	}
	return all
}

// MovedReadiness is like [Wedding.Readiness], for a wedding that is not upcoming. It returns nil unless the wedding was
// to take place within some days, and somebody may not know that it has moved.
func (w *Wedding) MovedReadiness(dir Directory, stalled func(string) string, now time.Time, days int) *Readiness {
	if !slices.ContainsFunc(w.formerStarts(), func(start event.Moment) bool { return w.within(start, event.Moment{}, now, days) }) {
		return nil
	}
	rows, unaware := w.Rows(dir), map[string]bool{}
	for i := range rows {
		unaware[rows[i].ID] = !w.knowsStart(&rows[i])
	}
	expected := w.expectedStarts(rows)
	for _, row := range w.RemovedRows(dir) { // she hears of no new date
		unaware[row.ID] = true
		expected = w.formerStarts()
	}
	former := slices.DeleteFunc(expected, func(start event.Moment) bool { return !w.within(start, event.Moment{}, now, days) })
	if len(former) == 0 {
		return nil
	}
	r, from := w.Readiness(dir, stalled), slices.MinFunc(former, func(a, b event.Moment) int { return a.Compare(b.Time) })
	if r == nil {
		return nil
	}
	r.Problems = slices.DeleteFunc(r.Problems, func(f Finding) bool {
		aboutDate := f.Kind == FindingUnlikelyDate || f.Kind == FindingConflict && f.Subject == w.startFact()
		return f.Row == "" && !aboutDate
	})
	if !slices.ContainsFunc(r.Problems, func(f Finding) bool { return f.Row == "" || unaware[f.Row] || f.Kind == FindingReplied }) {
		return nil
	}
	r.MovedFrom, r.working = from.Text, nil
	moved := Finding{
		Kind: FindingMoved, Subject: FactStart, Detail: "The wedding was moved from " + from.Format(time.DateOnly) + " to " + w.Start().Format(time.DateOnly) + ".",
		Remedy: "Check the new date, and make sure that everyone knows it.",
	}
	if w.Postponed() {
		moved.Detail, moved.Remedy = "The wedding on "+from.Format(time.DateOnly)+" was postponed without a new date.", "Make sure that everyone knows."
	}
	r.Problems = slices.Insert(r.Problems, 0, moved)
	return r
}

// expectedStarts returns the former starts that someone may still expect. A participant who has answered about one start
// no longer expects the earlier ones.
func (w *Wedding) expectedStarts(rows []Row) []event.Moment {
	former := w.formerStarts()
	var expected []event.Moment
	for _, row := range rows {
		if w.knowsStart(&row) {
			continue
		}
		if p := w.People[row.Person]; p != nil && p.Values[FactStart] != "" {
			expected = append(expected, w.local(p.Values[FactStart]))
		} else if row.Kind == KindParticipant {
			return former
		}
		if held := row.Holds[FactStart]; held != "" && !Same(FactStart, held, w.Start().Text) { // they may have read it
			expected = append(expected, w.local(held))
		}
	}
	some := slices.DeleteFunc(slices.Clone(former), func(start event.Moment) bool {
		return !slices.ContainsFunc(expected, func(m event.Moment) bool { return dayOf(m).Equal(dayOf(start)) })
	})
	if len(some) == 0 {
		return former
	}
	return some
}

// knowsStart reports whether a participant has answered about the current start, or any other row has received it.
func (w *Wedding) knowsStart(row *Row) bool {
	if row.Kind != KindParticipant {
		return !slices.Contains(row.Missing, w.startFact())
	}
	p := w.People[row.Person]
	if p == nil || p.Answer == nil {
		return false
	}
	then, ok := p.Values[FactStart]
	return ok && Same(FactStart, then, w.Start().Text)
}
