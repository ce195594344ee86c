package contacts

import (
	"context"
	"slices"
	"sync"
	"time"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/registry"
	"github.com/wedsync/wedsync/actors/wedding/facts"
)

// unusedKeptFor is how long a couple's contact outlives its wedding, which may have been deleted by accident.
const unusedKeptFor = 30 * 24 * time.Hour

// Expire deletes the contacts that were created for a wedding's couple, and that nothing uses any more. The index of weddings must be current.
func (u *Upkeep) Expire(ctx context.Context) (failed error) {
	targeting := sync.OnceValue(u.mappingsByTarget)
	isUnused := func(c *registry.Contact) bool { return c.ForWedding && !u.hasWedding(c) && !u.isShared(c, targeting()) }
	for _, c := range u.Registry.Contacts.All() {
		if c.UnusedSince.IsZero() && !isUnused(c) {
			continue
		}
		err := u.Contacts.update(ctx, Editor{}, c.Owner, func(tx *transaction) error {
			switch {
			case !isUnused(tx.after):
				tx.after.UnusedSince = time.Time{}
			case tx.after.UnusedSince.IsZero():
				tx.after.UnusedSince = u.Now().UTC()
			case u.Now().Sub(tx.after.UnusedSince) > unusedKeptFor:
				tx.remove()
			}
			return nil
		})
		if err != nil { // one contact must not keep the others from expiring
			failed = err
		}
		if ctx.Err() != nil {
			return ctx.Err()
		}
	}
	return failed
}

func (u *Upkeep) hasWedding(c *registry.Contact) bool {
	return u.Contacts.weddings.Lookup(facts.Owner(c.Owner).Name().String()) != nil
}

// isShared reports whether an admin has given a contact's owner an integration, or has mapped a channel to one of its addresses.
func (u *Upkeep) isShared(c *registry.Contact, targeting map[string][]string) bool {
	return slices.ContainsFunc(u.Contacts.integrationsOf(c), func(in event.Integration) bool {
		link := linkOf(c, in.ID)
		isForeign := func(mapping string) bool { return !slices.Contains(link.Mappings, mapping) }
		return !link.Own || slices.ContainsFunc(targeting[in.ID], isForeign)
	})
}

// mappingsByTarget returns the IDs of the mappings that name each integration.
func (u *Upkeep) mappingsByTarget() map[string][]string {
	all := map[string][]string{}
	for _, m := range u.Registry.Mappings() {
		for _, t := range m.Targets {
			all[t.Integration] = append(all[t.Integration], m.ID)
		}
	}
	return all
}
