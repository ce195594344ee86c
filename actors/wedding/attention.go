package wedding

import (
	"slices"
	"time"

	"github.com/wedsync/wedsync/actors/event"
)

// Preflight looks only some days ahead. Whatever nobody but the planner can settle is listed however far away its wedding is.

// NeedsPlanner reports whether a finding will not go away by waiting: a decline, an unread remark, a person who cannot be
// reached, a vacancy, or a dispute about the date.
func (f *Finding) NeedsPlanner() bool {
	switch f.Kind {
	case FindingDeclined, FindingReplied, FindingVacancy, FindingTwin:
		return true
	case FindingRemoved:
		return f.State != StatePending
	case FindingUnreachable:
		return f.RowKind != KindSystem && f.Reason != ReasonNoMapping
	case FindingFailing:
		return f.RowKind != KindSystem && f.State == Failed
	case FindingConflict:
		return isDecisive(f.Subject)
	}
	return false
}

// Attention is like [Wedding.Readiness], but has only the findings that need the planner. Once the wedding is over, those are its
// unread remarks. It returns nil if there are none.
func (w *Wedding) Attention(dir Directory, now time.Time) *Readiness {
	r, over := w.Readiness(dir, func(string) string { return "" }), w.Over(now)
	if r == nil {
		return nil
	}
	r.Problems = slices.DeleteFunc(r.Problems, func(f Finding) bool { return !f.NeedsPlanner() || over && f.Kind != FindingReplied })
	if len(r.Problems) == 0 {
		return nil
	}
	return r
}

// MayNeedPlanner reports whether the record has a cause for [Wedding.Attention] other than an unread remark. Unlike that, it is cheap
// enough for each save. An address that another wedding has found unreachable does not show in the record.
func (w *Wedding) MayNeedPlanner() bool {
	for _, p := range w.Participants {
		declined := p.Removed.IsZero() && w.People[p.PersonKey()].decline() != nil
		if declined || p.Misled != "" {
			return true
		}
	}
	for _, name := range []string{FactStart, FactDate, FactStatus} {
		if f := w.Facts[name]; f != nil && (f.Dissent != nil || f.Current().Author != "") {
			return true
		}
	}
	return len(w.Vacancies) > 0 || slices.ContainsFunc(w.Recipients, (*Recipient).refused)
}

// refused reports whether a message to a person has been dead-lettered, and nothing has made up for it.
func (r *Recipient) refused() bool {
	for _, f := range r.Failures {
		if r.Personal && f.Outcome == event.Dead {
			return true
		}
	}
	return r.Personal && r.Farewell != nil && r.Farewell.State == Failed
}
