package planner

import (
	"cmp"
	"slices"
	"strings"

	"github.com/a-h/templ"

	"github.com/wedsync/wedsync/actors/wedding"
	"github.com/wedsync/wedsync/actors/wedding/facts"
	"github.com/wedsync/wedsync/actors/wedding/readiness"
	"github.com/wedsync/wedsync/edge/admin/internal/site"
	"github.com/wedsync/wedsync/edge/problem"
	"github.com/wedsync/wedsync/edge/service/weddings"
)

// routeConflicts adds the buttons of a wedding's conflicts and problems.
func (h *Handler) routeConflicts(s *site.Router) {
	s.Act(site.WeddingPath+"{id}/undo", func(v *site.Visit) (templ.Component, error) {
		_, err := v.Weddings.UndoConflict(v.Context(), settlement(v))
		return settled("Change undone. Everyone is being told.", err)
	})
	s.Act(site.WeddingPath+"{id}/accept", func(v *site.Visit) (templ.Component, error) {
		_, err := v.Weddings.AcceptProposal(v.Context(), settlement(v))
		return settled("Proposal accepted. Everyone is being told.", err)
	})
	s.Act(site.WeddingPath+"{id}/dismiss", h.dismissConflict)
}

// settlement reads the form of a conflict's button.
func settlement(v *site.Visit) weddings.SettleInput {
	return weddings.SettleInput{ID: v.PathValue("id"), Fact: v.PostFormValue("fact"), Value: v.PostFormValue("value")}
}

// dismissConflict dismisses a problem, a conflict, or all parts of a proposal.
func (h *Handler) dismissConflict(v *site.Visit) (templ.Component, error) {
	err := v.Weddings.DismissConflict(v.Context(), weddings.ConflictInput{ID: v.PathValue("id"), Fact: v.PostFormValue("fact")})
	for _, fact := range v.PostForm["also"] {
		if err == nil {
			err = v.Weddings.DismissConflict(v.Context(), weddings.ConflictInput{ID: v.PathValue("id"), Fact: fact})
		}
	}
	return settled(cmp.Or(map[string]string{
		"problem": "Problem dismissed.", "warning": "Warning dismissed. It returns if the times change.", facts.Disputed: "Proposal dismissed. The current value stays.",
	}[v.PostFormValue("kind")], "Conflict dismissed. The current value stays."), err)
}

func settled(result string, err error) (templ.Component, error) {
	if problem.Of(err).Code == problem.PreconditionFailed {
		return nil, problem.New(problem.PreconditionFailed, "the value has changed in the meantime, so nothing was done. Please look at it again.")
	}
	return site.Done(result), plainProblem(err)
}

// decisions groups the conflicts by the button that settles them: values that were proposed together are accepted together.
// Cancellations and moves come first.
func (x *weddingView) decisions() (all [][]facts.Conflict) {
	conflicts := slices.Clone(x.Conflicts)
	lastToFirst := []string{facts.Place, facts.End, facts.Date, facts.Start, facts.Status}
	slices.SortStableFunc(conflicts, func(a, b facts.Conflict) int {
		return slices.Index(lastToFirst, b.Fact) - slices.Index(lastToFirst, a.Fact)
	})
	for _, c := range conflicts {
		if at := slices.IndexFunc(all, func(group []facts.Conflict) bool {
			return c.Kind == facts.Disputed && group[0].Kind == facts.Disputed && group[0].At.Equal(c.At)
		}); at >= 0 {
			all[at] = append(all[at], c)
		} else {
			all = append(all, []facts.Conflict{c})
		}
	}
	return all
}

// dismissable reports whether a problem can be dismissed. The API would dismiss a conflict about the same fact instead.
func (x *weddingView) dismissable(p *facts.Problem) bool {
	if calledOff(p.Fact, p.Detail) != "" { // the warning must still be there on the wedding day
		return false
	}
	return !slices.ContainsFunc(x.Conflicts, func(c facts.Conflict) bool { return c.Fact == p.Fact })
}

// dateUnlikely reports whether the wedding's date looks like a typing error.
func (x *weddingView) dateUnlikely() bool {
	return slices.ContainsFunc(x.Problems, func(p facts.Problem) bool { return p.Kind == facts.ProblemDate })
}

// authoredConflicts describes a wedding's proposals and its suppliers' changes by fact, for the list of weddings.
func authoredConflicts(v *site.Visit, r *readiness.Readiness) map[string]string {
	if !slices.ContainsFunc(r.Problems, func(f readiness.Finding) bool { return f.Kind == readiness.FindingConflict }) {
		return nil
	}
	x, err := readWedding(v, r.ID)
	if err != nil {
		return nil // the list falls back to general words
	}
	x.nameSystems(v)
	words := map[string]string{}
	for i := range x.Conflicts {
		if c := &x.Conflicts[i]; c.Kind == facts.Disputed || c.Participant != "" {
			words[c.Fact] = x.conflict(c)
		}
	}
	return words
}

// author says who has made or proposed a conflict's change.
func (x *weddingView) author(c *facts.Conflict) string {
	switch {
	case c.Participant != "":
		return cmp.Or(x.participantName(c.Participant), "A former supplier")
	case c.Kind == facts.Disputed:
		return site.Sentence(x.source(c.OtherSource))
	}
	return site.Sentence(x.source(c.Source))
}

// conflict describes a conflict.
func (x *weddingView) conflict(c *facts.Conflict) string {
	value, other := x.value(c.Fact, c.Value, c.OtherValue), x.value(c.Fact, c.OtherValue, c.Value)
	switch {
	case c.Kind == facts.OverCapacity:
		return "There are " + value + " guests, but the venue has room for " + other + "."
	case c.Kind == facts.Contradicts:
		return "It is " + c.Value + " according to " + x.source(c.Source) + ", but " + c.OtherValue + " in the schedule from " + x.source(c.OtherSource) +
			". Suppliers are told the first. Please check the other times."
	case c.Kind == facts.Disputed:
		return x.author(c) + " proposes " + proposalWords(c, value, other) + "."
	case c.Fact == facts.Status && c.Value == facts.Cancelled:
		return x.author(c) + " has cancelled the wedding."
	case c.Fact == facts.Status:
		return x.author(c) + " has reinstated the wedding, which was cancelled."
	case c.Participant != "" && strings.HasPrefix(c.Fact, facts.BookingPrefix) && c.Value == facts.Cancelled:
		return x.author(c) + " may not be coming: one booking is cancelled, but another still stands. Please ask."
	case c.Participant != "" && isStart(c.Fact):
		return x.author(c) + " has moved the wedding from " + other + " to " + value + "."
	case c.Fact == facts.Schedule:
		return "The schedule from " + x.source(c.Source) + " differs from the one from " + x.source(c.OtherSource) + "."
	}
	return "It is " + value + " according to " + x.source(c.Source) + ", but " + other + " according to " + x.source(c.OtherSource) + "."
}

func isStart(fact string) bool { return fact == facts.Start || fact == facts.Date }

func proposalWords(c *facts.Conflict, current, proposed string) string {
	switch {
	case c.Fact == facts.Status && c.OtherValue == facts.Cancelled:
		return "to cancel the wedding"
	case c.Fact == facts.Status:
		return "to reinstate the wedding"
	case c.Fact == facts.Schedule:
		return "a new schedule"
	case proposed == "" && strings.HasPrefix(c.Fact, facts.ItemPrefix):
		return "to remove " + cmp.Or(current, "an item")
	case current == "":
		return proposed
	}
	return proposed + " instead of " + current
}

// outcome says what a conflict's first button does, or returns "" if it can only be dismissed.
func (x *weddingView) outcome(c *facts.Conflict) string {
	switch {
	case c.Kind == facts.Disputed:
		return "Nothing has changed yet. If you accept, everyone is told."
	case c.Kind != facts.Overwritten:
		return ""
	case c.Fact == facts.Status && c.Value == facts.Cancelled:
		return "Undo tells everyone that the wedding takes place."
	case c.Fact == facts.Status:
		return "Undo tells everyone that the wedding is cancelled."
	case c.Fact == facts.Schedule:
		return "Undo restores the earlier schedule and tells everyone."
	case strings.HasPrefix(c.Fact, facts.BookingPrefix):
		return "Undo marks the booking as " + c.OtherValue + " and tells the supplier."
	}
	return "Undo restores " + x.value(c.Fact, c.OtherValue, c.Value) + " and tells everyone."
}

// problemWords describes a problem and its remedy.
func (x *weddingView) problemWords(p *facts.Problem) string {
	switch p.Kind {
	case facts.ProblemDate:
		how := " is many years ahead."
		if momentOf(x.Start).Before(p.At) {
			how = " was already in the past when it was entered."
		}
		return longDay(x.Start) + how + " Correct the date, or dismiss this if it is right."
	case facts.ProblemLimit:
		return limitWords(p.Fact) + " Pass the details on yourself, and tell your administrator."
	case facts.ProblemVacancy:
		return vacancyWords + " Add a supplier, or dismiss this if none is needed."
	case facts.ProblemMixed:
		return mixedWords + " Suppliers may have been sent the other wedding’s details. Check the details and the suppliers, and ask everyone again."
	}
	if p.Fact == outboxSubject {
		return outboxWords(p.Detail) + " " + outboxRemedy(p.Detail)
	}
	return "A new value from " + x.source(p.Source) + " could not be read, so nothing changed. Find out what was meant, and enter it again."
}

const (
	mixedWords   = "This wedding may have been mixed up with another couple’s."
	vacancyWords = "Nobody has this role any more."
)

// limitWords says what a wedding has too many of. subject is the Fact of a problem.
func limitWords(subject string) string {
	return cmp.Or(map[string]string{
		"participants":       "There are too many suppliers, so not all of them are listed here.",
		"recipients":         "There are too many people and systems, so not all of them are listed here.",
		"bookings":           "There are too many bookings, so not all of them are listed here.",
		wedding.LimitAliases: "Your software uses too many references for this wedding, so some changes may be missing here.",
	}[subject], "Your software sends this wedding to too many places, so some of them may miss a change.")
}

// subjectLabel names the subject of a problem or a finding that is not a person or a system.
func subjectLabel(kind, subject string) string {
	labels := map[string]string{facts.ProblemLimit: "Limit reached", facts.ProblemMixed: "Possible mix-up", readiness.FindingNobody: "Suppliers"}
	return cmp.Or(labels[kind], factLabel(subject))
}

// problemLabel returns the subject of a problem. It names a booking after its supplier, and a vacancy after its role.
func (x *weddingView) problemLabel(p *facts.Problem) string {
	switch p.Kind {
	case facts.ProblemUnreadable:
		return x.label(p.Fact)
	case facts.ProblemVacancy:
		return site.Sentence(p.Role)
	}
	return subjectLabel(p.Kind, p.Fact)
}

// movedWords says where a wedding has moved that is listed under its former date.
func movedWords(r *readiness.Readiness) string {
	return "to " + site.JoinWords(", ", longDay(r.Start), timeOfDay(r.Start))
}
