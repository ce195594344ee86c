package readiness

import (
	"slices"
	"time"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/internal/collect"
	"github.com/wedsync/wedsync/actors/wedding/facts"
	"github.com/wedsync/wedsync/actors/wedding/messaging"
	"github.com/wedsync/wedsync/actors/wedding/tracking"
)

// MovedReadiness checks a wedding that is no longer upcoming, and lists it under its former date. It returns nil unless the wedding
// was to take place within some days, and somebody may not know that it has moved.
func (ck *Checker) MovedReadiness(dir messaging.Directory, stalled func(string) string, now time.Time, days int) *Readiness {
	soon := func(start event.Moment) bool { return ck.Facts.WithinDays(start, event.Moment{}, now, days) }
	if !slices.ContainsFunc(ck.Facts.FormerStarts(), soon) {
		return nil
	}
	rows, unaware := ck.Table.Rows(dir), map[string]bool{}
	for i := range rows {
		unaware[rows[i].ID] = !ck.knowsStart(&rows[i])
	}
	expected := ck.expectedStarts(rows)
	for _, row := range ck.Table.RemovedRows(dir) { // a removed supplier hears of no new date
		unaware[row.ID] = true
		expected = ck.Facts.FormerStarts()
	}
	former := collect.Filter(expected, soon)
	if len(former) == 0 {
		return nil
	}
	r, from := ck.Readiness(dir, stalled), slices.MinFunc(former, func(a, b event.Moment) int { return a.Compare(b.Time) })
	if r == nil {
		return nil
	}
	r.Problems = slices.DeleteFunc(r.Problems, func(f Finding) bool {
		aboutDate := f.Kind == FindingUnlikelyDate || f.Kind == FindingConflict && f.Subject == ck.Facts.StartFact()
		return f.Row == "" && !aboutDate
	})
	if !slices.ContainsFunc(r.Problems, func(f Finding) bool { return f.Row == "" || unaware[f.Row] || f.Kind == FindingReplied }) {
		return nil
	}
	r.MovedFrom, r.working = from.Text, nil
	moved := Finding{
		Kind: FindingMoved, Subject: facts.Start,
		Detail: "The wedding was moved from " + from.Format(time.DateOnly) + " to " + ck.Facts.Start().Format(time.DateOnly) + ".",
		Remedy: "Check the new date, and make sure that everyone knows it.",
	}
	if ck.Facts.Postponed() {
		moved.Detail = "The wedding on " + from.Format(time.DateOnly) + " was postponed without a new date."
		moved.Remedy = "Make sure that everyone knows."
	}
	r.Problems = slices.Insert(r.Problems, 0, moved)
	return r
}

// expectedStarts returns the former starts that someone may still expect. A participant who has answered about one start
// no longer expects the earlier ones.
func (ck *Checker) expectedStarts(rows []messaging.Row) []event.Moment {
	former := ck.Facts.FormerStarts()
	var expected []event.Moment
	for _, row := range rows {
		if ck.knowsStart(&row) {
			continue
		}
		if p := ck.People.Get(row.Person); p != nil && p.Values[facts.Start] != "" {
			expected = append(expected, ck.Facts.Local(p.Values[facts.Start]))
		} else if row.Kind == tracking.KindParticipant {
			return former
		}
		if delivered := row.Delivered[facts.Start]; delivered != "" && !facts.Same(facts.Start, delivered, ck.Facts.Start().Text) {
			// they may have read it
			expected = append(expected, ck.Facts.Local(delivered))
		}
	}
	some := slices.DeleteFunc(slices.Clone(former), func(start event.Moment) bool {
		return !slices.ContainsFunc(expected, func(m event.Moment) bool { return facts.DayOf(m).Equal(facts.DayOf(start)) })
	})
	if len(some) == 0 {
		return former
	}
	return some
}

// knowsStart reports whether a participant has answered about the current start, or any other row has received it.
func (ck *Checker) knowsStart(row *messaging.Row) bool {
	if row.Kind != tracking.KindParticipant {
		return !slices.Contains(row.Missing, ck.Facts.StartFact())
	}
	p := ck.People.Get(row.Person)
	if p == nil || p.Answer == nil {
		return false
	}
	then, ok := p.Values[facts.Start]
	return ok && facts.Same(facts.Start, then, ck.Facts.Start().Text)
}
