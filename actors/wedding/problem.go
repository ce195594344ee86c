package wedding

import (
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/wedsync/wedsync/actors/internal/collect"
	"github.com/wedsync/wedsync/actors/wedding/facts"
	"github.com/wedsync/wedsync/actors/wedding/team"
	"github.com/wedsync/wedsync/actors/wedding/tracking"
)

// The subjects of the problems that are not about a fact.
const (
	LimitAliases      = "aliases"
	limitParticipants = "participants"
	limitBookings     = "bookings"
	limitChannels     = "channels"
	limitRecipients   = "recipients"
	subjectIdentity   = "identity"
	SubjectEvent      = "event" // an update as a whole
)

// limits has the maximum for each subject of a ProblemLimit. It is read-only.
var limits = map[string]int{
	LimitAliases:      maxAliases,
	limitParticipants: team.MaxParticipants,
	limitBookings:     facts.MaxBookings,
	limitChannels:     team.MaxWeddingChannels,
	limitRecipients:   tracking.MaxWeddingRecipients,
}

// Problems holds what a wedding could not use, by [facts.Problem.Fact]. Claim.Value is empty once a problem is dismissed.
type Problems map[string]facts.Claim

func (ps *Problems) add(name string, c facts.Claim) {
	if old, ok := (*ps)[name]; !ok || c.Stamp.After(old.Stamp) {
		collect.Put(ps, name, c)
	}
}

// NoteSurplus adds the problem that a statement's item was left out, because the wedding has too many of a kind.
func (ps *Problems) NoteSurplus(kind, item string, s *facts.Statement) {
	detail := fmt.Sprintf("The limit of %d %s was reached, so %.80q was left out.", limits[kind], kind, item)
	ps.add(kind, facts.Claim{Value: detail, Stamp: s.Stamp, Source: s.Source})
}

// problems returns the problems that the planner has not dismissed and no later event has resolved.
func (w *Wedding) problems() (all []facts.Problem) {
	for _, name := range slices.Sorted(maps.Keys(w.Problems)) {
		c, kind := w.Problems[name], facts.ProblemUnreadable
		if limits[name] > 0 {
			kind = facts.ProblemLimit
		} else if name == subjectIdentity {
			kind = facts.ProblemMixed
		}
		if w.Problems.isOpen(name, w.Facts) {
			all = append(all, facts.Problem{Fact: name, Detail: c.Value, Source: c.Source, At: c.Stamp.Time(), Kind: kind})
		}
	}
	if p, ok := w.unlikelyDate(); ok {
		all = append(all, p)
	}
	if w.Facts.Status() == facts.Cancelled {
		return all
	}
	return slices.Concat(all, w.Vacancies.problems(w.Participants))
}

// isOpen reports whether a stored problem is neither dismissed nor resolved.
func (ps *Problems) isOpen(name string, current facts.Set) bool {
	c := (*ps)[name]
	return c.Value != "" && c.Stamp.After(current.ClaimOf(name).Stamp)
}

// dismissProblem hides the problems with a name, and reports whether there were any.
func (w *Wedding) dismissProblem(name string) (found bool) {
	for _, p := range w.problems() {
		switch {
		case p.Fact != name:
			continue
		case p.Kind == facts.ProblemVacancy:
			w.Vacancies.dismiss(name)
		case p.Kind == facts.ProblemDate:
			w.Plausible = w.Facts.Start().Format(time.DateOnly)
		default: // the stamp stays, so that a repeated event does not bring the problem back
			w.Problems[name] = facts.Claim{Stamp: w.Problems[name].Stamp}
		}
		found = true
	}
	return found
}

// unlikelyDate returns the problem of a start that was in the past or far ahead when it was first stated.
func (w *Wedding) unlikelyDate() (facts.Problem, bool) {
	start := w.Facts.Start()
	run, _ := w.Facts.SplitClaims(w.Facts.StartFact())
	if start.IsZero() || start.Format(time.DateOnly) == w.Plausible || run[len(run)-1].Source == facts.ImportSource {
		return facts.Problem{}, false
	}
	first, detail := run[len(run)-1], ""
	switch stated := time.UnixMicro(first.Stamp.Accepted); {
	case start.Before(stated.AddDate(0, 0, -2)): // a correction on the day after is plausible
		detail = "was already in the past when it was set"
	case start.After(stated.AddDate(facts.MaxYearsAhead, 0, 0)):
		detail = fmt.Sprintf("is more than %d years ahead", facts.MaxYearsAhead)
	}
	return facts.Problem{
		Fact: facts.Start, Detail: "The date " + start.Format(time.DateOnly) + " " + detail + ".",
		Source: first.Source, At: first.Stamp.Time(), Kind: facts.ProblemDate,
	}, detail != ""
}
