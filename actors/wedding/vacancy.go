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

// vacancies are a wedding's, oldest first.
type vacancies []vacancy

// add replaces any earlier vacancy of the same role. If there are too many, it drops the oldest.
func (vs *vacancies) add(v vacancy) {
	vs.dismiss(v.name())
	*vs = append(*vs, v)
	if len(*vs) > team.MaxParticipants {
		*vs = (*vs)[1:]
	}
}

func (vs *vacancies) dismiss(name string) {
	*vs = slices.DeleteFunc(*vs, func(v vacancy) bool { return v.name() == name })
}

// close removes the vacancies that have been filled.
func (vs *vacancies) close(members team.Team) {
	*vs = slices.DeleteFunc(*vs, func(v vacancy) bool { return v.filledBy(members.Active()) })
}

// problems returns a problem for each vacancy.
func (vs *vacancies) problems(members team.Team) (all []facts.Problem) {
	for _, v := range *vs {
		if v.filledBy(members.Active()) { // an event has brought its supplier back
			continue
		}
		all = append(all, facts.Problem{
			Kind: facts.ProblemVacancy, Fact: v.name(), Role: v.Role, Source: "api", At: v.Since,
			Detail: "The wedding has lost its only supplier for the role " + v.Role + ".",
		})
	}
	return all
}
