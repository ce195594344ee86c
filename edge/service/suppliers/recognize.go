package suppliers

import (
	"cmp"
	"context"
	"crypto/sha256"
	"encoding/hex"
	"slices"
	"strings"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/event/address"
	"github.com/wedsync/wedsync/actors/planning/contacts"
	"github.com/wedsync/wedsync/actors/wedding/facts"
	"github.com/wedsync/wedsync/edge/op"
	"github.com/wedsync/wedsync/edge/service/participants"
)

// All returns the named suppliers who have a contact or work on a wedding, by name. They have no ids. It has the
// same requirements as get-preflight.
func (svc *Service) All(ctx context.Context) (all []participants.Participant, err error) {
	suppliers, err := svc.named(ctx)
	if err != nil {
		return nil, err
	}
	for _, c := range svc.cfg.Contacts.List(svc.cfg.Directory.Editor(ctx, ""), contacts.Query{NoCouples: true}) {
		if c.Name != "" {
			all = append(all, directoryEntry(&Supplier{Owner: c.Owner}, c))
			delete(suppliers, facts.Owner(c.Owner).String())
		}
	}
	for _, s := range suppliers {
		c := svc.cfg.Contacts.Of(contacts.Editor{}, s.Owner) // an agency's list lacks the product's suppliers
		if p := directoryEntry(s, c); p.Name != "" {
			all = append(all, p)
		}
	}
	slices.SortFunc(all, func(a, b participants.Participant) int {
		return cmp.Or(strings.Compare(facts.Fold(a.Name), facts.Fold(b.Name)), strings.Compare(facts.Owner(a.Owner).String(), facts.Owner(b.Owner).String()))
	})
	return all, nil
}

// Recognize gives a supplier who was entered by name and address an owner: that of the known supplier with the same
// address, or with the same name and no other address, or else a new one. It drops a mobile number that no account can reach.
func (svc *Service) Recognize(ctx context.Context, p participants.Participant, known []participants.Participant) participants.Participant {
	mobile, _ := address.ParsePhone(p.Mobile, svc.cfg.Settings.Of(op.CallerOf(ctx).Agency()).Country) // put-participant reports a mistake
	at := slices.IndexFunc(known, func(k participants.Participant) bool {
		if p.Email != "" {
			return address.Same(k.Email, p.Email)
		}
		return mobile.Value != "" && address.Same(k.Mobile, mobile.Value)
	})
	if at < 0 {
		at = slices.IndexFunc(known, func(k participants.Participant) bool {
			return facts.Fold(k.Name) == facts.Fold(p.Name) && (p.Email == "" || k.Email == "")
		})
	}
	if at >= 0 {
		p.Owner, p.Role = known[at].Owner, cmp.Or(p.Role, known[at].Role)
	} else {
		sum := sha256.Sum256([]byte(facts.Fold(p.Name + "\n" + p.Email))) // entering her twice makes no second supplier
		p.Owner = facts.Owner{facts.SupplierVar: event.AgencyID(op.CallerOf(ctx).Agency(), "s-"+hex.EncodeToString(sum[:6]))}
	}
	if !svc.cfg.Directory.Reaches(ctx, event.AddressPhone) {
		p.Mobile = ""
	}
	return p
}
