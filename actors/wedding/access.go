package wedding

import (
	"slices"
	"strings"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/wedding/facts"
)

// Admits reports whether an owner may see and change the wedding. A nil owner is the product itself. For a key, an
// integration or a portal link, pass its [event.Principal].
func (w *Wedding) Admits(owner facts.Owner) bool {
	switch {
	case len(owner) == 0, w.PlannedBy(owner):
		return true
	case w.Private != nil:
		return w.Private.Includes(owner)
	}
	return w.identity().belongsTo(owner) || w.Participants.ParticipantOf(owner) != nil && w.hasParties(owner)
}

// AdmitsAuthor reports whether a statement's author may change the wedding, or still could when the statement was accepted.
func (w *Wedding) AdmitsAuthor(s *facts.Statement) bool {
	return w.Admits(s.Author) || w.Participants.RemovedSince(s.Author, s) && w.hasParties(s.Author)
}

// venueVar is the usual variable of an Owner that is a venue.
const venueVar = "venueId"

// parties are those who belong to a wedding.
type parties struct {
	couple       identity
	agency       string
	participants []string // see Owner.String
}

// include reports whether the wedding has every couple, agency, supplier and venue that an owner names. Naming a further
// one therefore only narrows the owner's access. Any other variable names a part of the owner, such as a team.
func (p parties) include(owner facts.Owner) bool {
	for name, id := range owner {
		if !p.allow(name, id) {
			return false
		}
	}
	return true
}

func (p parties) allow(name, id string) bool {
	has := func(participant string) bool { return strings.Contains(","+participant+",", ","+name+"="+id+",") }
	switch {
	case slices.ContainsFunc(p.participants, has):
		return true
	case event.IsCoupleVar(name):
		return p.couple.belongsTo(facts.Owner{name: id})
	case name == event.AgencyVar:
		return p.agency == "" || p.agency == id // a product without agencies may use the variable for its own purposes
	}
	return name != facts.SupplierVar && name != venueVar
}

// hasParties reports whether the wedding has every party that an owner names. The owner must be a participant or a part of one.
func (w *Wedding) hasParties(owner facts.Owner) bool {
	if len(owner) == 1 {
		return true
	}
	all := parties{couple: w.identity(), agency: w.Agency}
	for _, p := range w.Participants.Active() {
		all.participants = append(all.participants, p.Owner.String())
	}
	return all.include(owner)
}

// hasParties reports whether the entry's wedding has every party that an owner names. A private wedding has only its owner.
func (e *Entry) hasParties(owner facts.Owner) bool {
	if len(owner) == 1 || e.Private != "" {
		return true
	}
	return parties{couple: e.identity(), agency: e.Agency, participants: e.Owners}.include(owner)
}
