package contacts

import (
	"context"
	"encoding/json"
	"maps"
	"slices"

	"github.com/wedsync/wedsync/actors/adapter/contract"
	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/internal/collect"
	"github.com/wedsync/wedsync/actors/internal/sift"
	"github.com/wedsync/wedsync/actors/registry"
)

// Find counts the contacts that hold data about a couple or a person, who is given once for each ID or spelling. If
// remove is true, it deletes that data. Otherwise it passes the data as JSON to found, which may be nil.
//
// A contact is a person's if it has the person's address. If it has another address of the same kind, the person has
// colleagues, so only the name and that address are the person's.
func (s *Service) Find(ctx context.Context, who []*event.DataSubject, remove bool, found func([]byte)) (count int, err error) {
	mentions := func(text string) bool {
		return slices.ContainsFunc(who, func(one *event.DataSubject) bool { return one.Person != "" && one.In(text) })
	}
	if err := s.Reconcile(ctx); err != nil {
		return 0, err
	}
	for _, record := range s.candidates(who, mentions) {
		if !slices.ContainsFunc(who, func(one *event.DataSubject) bool { return one.Covers(record.Owner) }) {
			continue
		}
		c := s.view(Editor{}, record)
		theirs, whole := c.dataOf(who, mentions)
		former := slices.DeleteFunc(enteredAddresses(record), func(text string) bool {
			return !whole && !mentions(text)
		})
		if !whole && len(theirs.Addresses)+len(former) == 0 {
			continue
		}
		if count++; !remove {
			if data, _ := json.Marshal(exported{theirs, former}); found != nil { // it has only strings and numbers
				found(data)
			}
			continue
		}
		if err := s.update(ctx, Editor{}, record.Owner, func(tx *transaction) error {
			current := tx.contact()
			theirs, whole := current.dataOf(who, mentions)
			if whole {
				tx.remove()
				return nil
			}
			if len(theirs.Addresses) > 0 {
				tx.after.Name = ""
			}
			tx.after.Replaced = slices.DeleteFunc(tx.after.Replaced, mentions)
			maps.DeleteFunc(tx.after.Given, func(_, text string) bool { return mentions(text) })
			tx.removeAddresses(theirs.Addresses)
			return nil
		}); err != nil {
			return count, err
		}
	}
	return count, nil
}

// candidates returns the contacts that may hold data about a couple or a person, without decoding the integrations of the others.
func (s *Service) candidates(who []*event.DataSubject, mentions func(address string) bool) []*registry.Contact {
	var filter sift.Filter
	for _, one := range who {
		if one.Person != "" {
			filter = append(filter, sift.Address(one.Name))
		}
	}
	owners := map[string]bool{}
	for _, in := range s.registry.IntegrationsWith(filter.Passes) {
		owners[event.TenantOf(in.Owner)] = true
	}
	return collect.Filter(s.registry.Contacts.All(), func(record *registry.Contact) bool {
		if owners[event.TenantOf(record.Owner)] || len(record.Pending.Integrations) > 0 {
			return true
		}
		c := Contact{Owner: record.Owner}
		return slices.ContainsFunc(who, c.isCouple) || slices.ContainsFunc(enteredAddresses(record), mentions)
	})
}

// enteredAddresses returns a new list of a contact's former addresses, and of those that came with a participant.
func enteredAddresses(record *registry.Contact) []string {
	return slices.AppendSeq(slices.Clone(record.Replaced), maps.Values(record.Given))
}

// exported is a contact in an export.
type exported struct {
	Contact
	Entered []string `json:"enteredAddresses,omitempty"` // as given with a participant, or before a correction
}

// dataOf returns the part of a contact that is about a couple or a person, and reports whether that is all of it.
func (c *Contact) dataOf(who []*event.DataSubject, mentions func(address string) bool) (theirs Contact, whole bool) {
	if slices.ContainsFunc(who, c.isCouple) {
		return *c, true
	}
	theirs.Addresses = slices.DeleteFunc(slices.Clone(c.Addresses), func(a ContactAddress) bool { return !mentions(a.Address) })
	if len(theirs.Addresses) == 0 {
		return theirs, false
	}
	kind := contract.ReachByKind(theirs.Addresses[0].Kind).Address
	if slices.ContainsFunc(c.Addresses, func(a ContactAddress) bool { return a.takes(kind) && !mentions(a.Address) }) {
		theirs.ID, theirs.Owner, theirs.Name = c.ID, c.Owner, c.Name
		return theirs, false
	}
	return *c, true
}

// isCouple reports whether the contact's owner is the given couple.
func (c *Contact) isCouple(who *event.DataSubject) bool {
	return who.Is(event.WeddingName{Kind: event.CoupleID, ID: c.Owner["coupleId"]}) || who.Is(event.WeddingName{Kind: event.WeddingID, ID: c.Owner["weddingId"]})
}
