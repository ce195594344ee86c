package api

import (
	"cmp"
	"context"
	"crypto/sha256"
	"encoding/hex"
	"maps"
	"slices"
	"strings"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/event/address"
	"github.com/wedsync/wedsync/actors/planning/contacts"
	"github.com/wedsync/wedsync/actors/wedding/facts"
	"github.com/wedsync/wedsync/edge/internal/resource"
)

// Directory returns the named suppliers who have a contact or work on a wedding, by name. They have no ids. It has the
// same requirements as get-preflight.
func (l Local) Directory(ctx context.Context) (all []resource.Participant, err error) {
	suppliers, err := l.SupplierNames(ctx)
	if err != nil {
		return nil, err
	}
	for _, c := range l.api.cfg.Contacts.List(l.editor(ctx), contacts.Query{NoCouples: true}) {
		if c.Name != "" {
			all = append(all, directoryEntry(&Supplier{Owner: c.Owner}, c))
			delete(suppliers, facts.Owner(c.Owner).String())
		}
	}
	for _, s := range suppliers {
		c := l.api.cfg.Contacts.Of(contacts.Editor{}, s.Owner) // an agency's list lacks the product's suppliers
		if p := directoryEntry(s, c); p.Name != "" {
			all = append(all, p)
		}
	}
	slices.SortFunc(all, func(a, b resource.Participant) int {
		return cmp.Or(strings.Compare(facts.Fold(a.Name), facts.Fold(b.Name)), strings.Compare(facts.Owner(a.Owner).String(), facts.Owner(b.Owner).String()))
	})
	return all, nil
}

// Recognize gives a supplier who was entered by name and address an owner: that of the known supplier with the same
// address, or with the same name and no other address, or else a new one. It drops a mobile number that no account can reach.
func (l Local) Recognize(p resource.Participant, known []resource.Participant) resource.Participant {
	mobile, _ := address.ParsePhone(p.Mobile, l.settings().Country) // put-participant reports a mistake
	at := slices.IndexFunc(known, func(k resource.Participant) bool {
		if p.Email != "" {
			return address.Same(k.Email, p.Email)
		}
		return mobile.Value != "" && address.Same(k.Mobile, mobile.Value)
	})
	if at < 0 {
		at = slices.IndexFunc(known, func(k resource.Participant) bool {
			return facts.Fold(k.Name) == facts.Fold(p.Name) && (p.Email == "" || k.Email == "")
		})
	}
	if at >= 0 {
		p.Owner, p.Role = known[at].Owner, cmp.Or(p.Role, known[at].Role)
	} else {
		sum := sha256.Sum256([]byte(facts.Fold(p.Name + "\n" + p.Email))) // entering her twice makes no second supplier
		p.Owner = facts.Owner{facts.SupplierVar: event.AgencyID(l.who.Agency(), "s-"+hex.EncodeToString(sum[:6]))}
	}
	if !l.reaches(event.AddressPhone) {
		p.Mobile = ""
	}
	return p
}

// reaches reports whether one of the accounts can send to a kind of address.
func (l Local) reaches(kind event.AddressKind) bool {
	return slices.ContainsFunc(l.Accounts(l.settings().Accounts...), func(a contacts.Account) bool { return a.Address == kind })
}

// newOwner returns the owner under which the caller stores a contact.
func (l Local) newOwner(wanted facts.Owner) facts.Owner {
	if agency := l.who.Agency(); agency != "" {
		return ownedBy(agency, wanted)
	}
	owner := facts.Owner{}
	maps.Copy(owner, l.who.Owner())
	maps.Copy(owner, wanted)
	return owner
}
