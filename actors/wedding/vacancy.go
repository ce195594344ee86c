package wedding

import (
	"slices"
	"time"

	"github.com/wedsync/wedsync/actors/wedding/facts"
	"github.com/wedsync/wedsync/actors/wedding/team"
)

// rolePrefix, followed by the slug of a role, names the problem of a vacancy.
const rolePrefix = "role:"

// vacancy is a role that has lost its only supplier.
type vacancy struct {
	Role        string    `json:"role"`
	Participant string    `json:"participant"` // the ID that a replacement takes over
	Since       time.Time `json:"since"`
}

func (v vacancy) name() string { return rolePrefix + facts.Slug(v.Role) }

// filledBy reports whether somebody in a team has the role, or has replaced its supplier.
func (v vacancy) filledBy(members []*team.Participant) bool {
	return slices.ContainsFunc(members, func(p *team.Participant) bool {
		return p.ID == v.Participant || team.SameRole(p.Role, v.Role)
	})
}

// addVacancy replaces any earlier vacancy of the same role. If there are too many, it drops the oldest.
func (w *Wedding) addVacancy(v vacancy) {
	w.dismissVacancy(v.name())
	w.Vacancies = append(w.Vacancies, v)
	if len(w.Vacancies) > team.MaxParticipants {
		w.Vacancies = w.Vacancies[1:]
	}
}

func (w *Wedding) dismissVacancy(name string) {
	w.Vacancies = slices.DeleteFunc(w.Vacancies, func(v vacancy) bool { return v.name() == name })
}

// closeVacancies removes the vacancies that have been filled.
func (w *Wedding) closeVacancies() {
	w.Vacancies = slices.DeleteFunc(w.Vacancies, func(v vacancy) bool { return v.filledBy(w.Participants.Active()) })
}

// vacancyProblems returns a problem for each vacancy, unless the wedding is cancelled.
func (w *Wedding) vacancyProblems() (all []facts.Problem) {
	if w.Facts.Status() == facts.Cancelled {
		return nil
	}
	for _, v := range w.Vacancies {
		if v.filledBy(w.Participants.Active()) { // an event has brought its supplier back
			continue
		}
		all = append(all, facts.Problem{
			Kind: facts.ProblemVacancy, Fact: v.name(), Role: v.Role, Source: "api", At: v.Since,
			Detail: "The wedding has lost its only supplier for the role " + v.Role + ".",
		})
	}
	return all
}
