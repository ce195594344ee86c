package contacts

import (
	"context"
	"slices"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/event/address"
)

// Put is like [Service.Change], for an owner's contact, which it creates if necessary. email and mobile are as for
// [Service.Join], but an empty one removes the address that was given last, and nil changes nothing.
func (s *Service) Put(ctx context.Context, by Editor, owner map[string]string, edit func(*Contact) error, email, mobile *string) error {
	if err := s.CheckOwner(owner); err != nil {
		return err
	}
	if !by.manages(owner, by.tenant()) {
		return ErrNotFound
	}
	return s.update(ctx, by, owner, func(tx *transaction) error {
		return tx.change(func(c *Contact) error {
			if err := edit(c); err != nil {
				return err
			}
			if err := tx.giveOrWithdraw(c, event.AddressEmail, email); err != nil {
				return err.In("email")
			}
			if err := tx.giveOrWithdraw(c, event.AddressPhone, mobile); err != nil {
				return err.In("mobile")
			}
			return nil
		})
	})
}

func (tx *transaction) giveOrWithdraw(c *Contact, kind event.AddressKind, text *string) *event.FieldError {
	switch {
	case text == nil:
		return nil
	case *text != "":
		return tx.give(c, nil, kind, *text)
	}
	given := tx.after.Given[string(kind)]
	delete(tx.after.Given, string(kind))
	c.Addresses = slices.DeleteFunc(c.Addresses, func(a ContactAddress) bool {
		return a.Managed && !a.Verified && address.Same(a.Address, given)
	})
	return nil
}
