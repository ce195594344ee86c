package api

import (
	"cmp"
	"context"
	"crypto/sha256"
	"encoding/hex"
	"maps"
	"slices"
	"strings"

	"github.com/wedsync/wedsync/actors"
	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/event/address"
	"github.com/wedsync/wedsync/actors/wedding"
)

// Directory returns the named suppliers who have a contact or work on a wedding, by name. They have no ids. It has the
// same requirements as get-preflight.
func (l Local) Directory(ctx context.Context) (all []Participant, err error) {
	suppliers, err := l.SupplierNames(ctx)
	if err != nil {
		return nil, err
	}
	for _, c := range l.api.cfg.Contacts.List(l.editor(ctx), actors.ContactQuery{NoCouples: true}) {
		if c.Name != "" {
			all = append(all, directoryEntry(&Supplier{Owner: c.Owner}, c))
			delete(suppliers, wedding.Owner(c.Owner).String())
		}
	}
	for _, s := range suppliers {
		c := l.api.cfg.Contacts.Of(actors.ContactEditor{}, s.Owner) // an agency's list lacks the product's suppliers
		if p := directoryEntry(s, c); p.Name != "" {
			all = append(all, p)
		}
	}
	slices.SortFunc(all, func(a, b Participant) int {
		return cmp.Or(strings.Compare(wedding.Fold(a.Name), wedding.Fold(b.Name)), strings.Compare(wedding.Owner(a.Owner).String(), wedding.Owner(b.Owner).String()))
	})
	return all, nil
}

// Recognize gives a supplier who was entered by name and address an owner: that of the known supplier with the same
// address, or with the same name and no other address, or else a new one. It drops a mobile number that no account can reach.
func (l Local) Recognize(p Participant, known []Participant) Participant {
	mobile, _ := address.ParsePhone(p.Mobile, l.settings().Country) // put-participant reports a mistake
	at := slices.IndexFunc(known, func(k Participant) bool {
		if p.Email != "" {
			return address.Same(k.Email, p.Email)
		}
		return mobile.Value != "" && address.Same(k.Mobile, mobile.Value)
	})
	if at < 0 {
		at = slices.IndexFunc(known, func(k Participant) bool {
			return wedding.Fold(k.Name) == wedding.Fold(p.Name) && (p.Email == "" || k.Email == "")
		})
	}
	if at >= 0 {
		p.Owner, p.Role = known[at].Owner, cmp.Or(p.Role, known[at].Role)
	} else {
		sum := sha256.Sum256([]byte(wedding.Fold(p.Name + "\n" + p.Email))) // entering her twice makes no second supplier
		p.Owner = wedding.Owner{wedding.SupplierVar: event.AgencyID(l.who.Agency(), "s-"+hex.EncodeToString(sum[:6]))}
	}
	if !l.reaches(event.AddressPhone) {
		p.Mobile = ""
	}
	return p
}

// reaches reports whether one of the accounts can send to a kind of address.
func (l Local) reaches(kind event.AddressKind) bool {
	return slices.ContainsFunc(l.Accounts(l.settings().Accounts...), func(a actors.ContactAccount) bool { return a.Address == kind })
}

// newOwner returns the owner under which the caller stores a contact.
func (l Local) newOwner(wanted wedding.Owner) wedding.Owner {
	if agency := l.who.Agency(); agency != "" {
		return ownedBy(agency, wanted)
	}
	owner := wedding.Owner{}
	maps.Copy(owner, l.who.Owner())
	maps.Copy(owner, wanted)
	return owner
}
