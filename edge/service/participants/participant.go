package participants

import (
	"cmp"
	"maps"
	"slices"
	"strconv"

	"github.com/wedsync/wedsync/actors/wedding/facts"
)

// Participant is a supplier who works on a wedding.
type Participant struct {
	ID       string            `json:"id,omitempty" doc:"In a request, it must be left out or match the path."`
	Role     string            `json:"role,omitempty" maxLength:"80" example:"photographer"`
	Name     string            `json:"name,omitempty" maxLength:"200" doc:"The name to display."`
	Phone    string            `json:"phone,omitempty" maxLength:"40" example:"+49 171 2345678" doc:"The number that the planner calls. Only planners see it."`
	Email    string            `json:"email,omitempty" maxLength:"254" doc:"Makes the supplier's contact reachable at this address, for all weddings, through an account in portal.accounts. Omitting it changes nothing. Only planners see it."`
	Mobile   string            `json:"mobile,omitempty" maxLength:"40" example:"+49 171 2345678" doc:"Like email, for text messages."`
	Prefers  string            `json:"prefers,omitempty" maxLength:"32" example:"email" doc:"If email or mobile creates the supplier's contact, the kind of address that it prefers. An existing contact keeps its choice. Only in requests."`
	Owner    map[string]string `json:"owner,omitempty" maxProperties:"8" doc:"The owner of the supplier's keys and integrations. Default: supplierId, with the participant's id as its value."`
	Channels []string          `json:"channels,omitempty" doc:"Where a change of the wedding is published for the participant. Default: the channels that are already known, or supplier:dashboard:{supplierId}."`
}

// SamePerson reports whether two participants have the same owner.
func (p *Participant) SamePerson(other *Participant) bool { return maps.Equal(p.Owner, other.Owner) }

// FreeID returns an id for the participant that none of a wedding's participants has. It is the supplier's id if possible.
func (p *Participant) FreeID(present []Participant) string {
	stem := cmp.Or(p.Owner[facts.SupplierVar], "supplier")
	id := stem
	for n := 2; slices.ContainsFunc(present, func(other Participant) bool { return other.ID == id }); n++ {
		id = stem + "-" + strconv.Itoa(n)
	}
	return id
}
