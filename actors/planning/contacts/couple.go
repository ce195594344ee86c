package contacts

import (
	"cmp"
	"context"
	"slices"

	"github.com/wedsync/wedsync/actors/wedding"
)

// OfCouple is like [Service.Of], for a wedding's couple.
func (s *Service) OfCouple(by Editor, w *wedding.Wedding) Contact {
	return s.Of(by, w.Couple().Owner)
}

// ReachCouple replaces the addresses of a wedding's couple, and creates its contact if necessary. Those that stay keep their settings.
func (s *Service) ReachCouple(ctx context.Context, by Editor, w *wedding.Wedding, addresses []string) error {
	couple := w.Couple()
	owner, channels := couple.Owner, couple.Channels
	if !by.manages(owner, by.tenant()) || len(channels) == 0 || s.CheckOwner(owner) != nil {
		return refusef("this couple comes from the planning product, so only they or an admin can change their addresses")
	}
	if len(addresses) == 0 && s.Of(by, owner).ID == "" {
		return nil
	}
	return s.update(ctx, by, owner, func(tx *transaction) error {
		if tx.before == nil {
			tx.after.ForWedding = true
		}
		plan, err := tx.prepare(func(c *Contact) error {
			c.Name = cmp.Or(w.Entry().Couple, c.Name)
			c.Addresses = listed(c.Addresses, addresses, by.Country)
			return nil
		}, slices.Clone(channels))
		if err == nil {
			tx.apply(plan)
		}
		return err
	})
}

// listed returns an entry for each wanted address: the stored ones that have it, or else a new one.
func listed(stored []ContactAddress, wanted []string, country string) (all []ContactAddress) {
	for _, text := range wanted {
		same := slices.DeleteFunc(slices.Clone(stored), func(a ContactAddress) bool { return !a.is(ContactAddress{Address: text}, country) })
		if len(same) == 0 {
			same = []ContactAddress{{Address: text}}
		}
		all = append(all, same...)
	}
	return all
}
