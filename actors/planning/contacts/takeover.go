package contacts

import (
	"cmp"
	"context"
	"errors"
	"slices"

	"github.com/wedsync/wedsync/actors/event/address"
	"github.com/wedsync/wedsync/actors/internal/collect"
	"github.com/wedsync/wedsync/actors/registry"
	"github.com/wedsync/wedsync/actors/wedding"
	"github.com/wedsync/wedsync/actors/wedding/facts"
	"github.com/wedsync/wedsync/actors/wedding/team"
	"github.com/wedsync/wedsync/actors/wedding/tracking"
)

// checkSamePerson refuses a participant who comes with only new addresses, if her ID seems to be somebody else's. Otherwise the
// addresses would get that person's weddings. The refusal names no field, because leaving the addresses out would not help.
func (tx *transaction) checkSamePerson(ctx context.Context, w *wedding.Wedding, p *team.Participant, given givenAddresses) error {
	methods := tx.weddings.Directory().Methods(w, p)
	known := func(text string) bool {
		parsed, _ := address.Parse(text, tx.by.Country) // an invalid address has been refused
		same := func(other string) bool { return text != "" && address.Same(other, parsed.Value) }
		return slices.ContainsFunc(methods, func(m tracking.Method) bool { return same(m.Contact) }) || tx.hasBeenGiven(same)
	}
	if known(given.email) || known(given.mobile) || known(p.Phone) {
		return nil
	}
	other, err := tx.atOtherWedding(ctx, w, p.Owner)
	if err != nil {
		return err
	}
	if other == nil && w.Participants.ParticipantOf(p.Owner) != nil { // she is replaced or corrected at her only wedding
		return nil
	}
	names := namesOf(p, tx.before, other)
	stranger := other != nil && len(methods) > 0
	if len(names) > 0 && isName(p.Name, p) {
		stranger = !hasName(names, p)
	}
	if !stranger {
		return nil
	}
	return refusef("%s is already %q, who does not have this address; "+takenAdvice, p.Owner, append(names, p.ID)[0])
}

const takenAdvice = "an id means the same supplier at every wedding, so use another id for another supplier, or change her contact first"

// checkSameName refuses a new participant who comes without an address, if her ID has another name at another wedding. Otherwise
// that person would get this wedding's details.
func (s *Service) checkSameName(ctx context.Context, w *wedding.Wedding, p *team.Participant) error {
	if !isName(p.Name, p) || w.Participants.ParticipantOf(p.Owner) != nil {
		return nil
	}
	contact := s.registry.Contacts.Get(registry.ContactID(p.Owner))
	if hasName(namesOf(p, contact, nil), p) || len(s.weddings.Directory().Methods(w, p)) == 0 {
		return nil
	}
	other, err := s.atOtherWedding(ctx, w, p.Owner)
	if other == nil || err != nil {
		return err
	}
	if names := namesOf(p, contact, other); len(names) > 0 && !hasName(names, p) {
		return refusef("%s is already %q, not %q; "+takenAdvice, p.Owner, names[0], p.Name)
	}
	return nil
}

// namesOf returns a participant's names in her contact and at another wedding, each of which may be nil.
func namesOf(p *team.Participant, contact *registry.Contact, other *team.Participant) []string {
	names := []string{cmp.Or(contact, &registry.Contact{}).Name, cmp.Or(other, &team.Participant{}).Name}
	return slices.DeleteFunc(names, func(name string) bool { return !isName(name, p) })
}

// hasName reports whether a participant has one of the names, in any spelling.
func hasName(names []string, p *team.Participant) bool {
	return slices.Contains(collect.Map(names, facts.Fold), facts.Fold(p.Name))
}

// hasBeenGiven reports whether an address that came with the participant before is the same as another.
func (tx *transaction) hasBeenGiven(same func(string) bool) bool {
	if tx.before == nil {
		return false
	}
	for _, text := range tx.before.Given {
		if same(text) {
			return true
		}
	}
	return false
}

// isName reports whether a name says more about a participant than her ID or her role.
func isName(name string, p *team.Participant) bool {
	return !slices.Contains([]string{"", facts.Fold(p.ID), facts.Fold(p.Role)}, facts.Fold(name))
}

// atOtherWedding returns an owner as a participant of another wedding than w, or nil.
func (s *Service) atOtherWedding(ctx context.Context, w *wedding.Wedding, owner facts.Owner) (*team.Participant, error) {
	others, err := s.weddings.Find(ctx, wedding.Query{Owner: owner, Limit: 1, Match: func(e *wedding.Entry) bool {
		return e.Key != w.Key() && e.Private == "" && e.HasHad(owner)
	}})
	if len(others) == 0 || err != nil {
		return nil, err
	}
	other, err := s.weddings.Get(ctx, others[0].ID)
	if errors.Is(err, facts.ErrNotFound) {
		return nil, nil
	} else if err != nil {
		return nil, err
	}
	return other.Participants.ParticipantOf(owner), nil
}
