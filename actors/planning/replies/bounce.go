package replies

import (
	"context"
	"slices"

	"github.com/wedsync/wedsync/actors/adapter/contract"
	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/event/address"
	"github.com/wedsync/wedsync/actors/keeper/suppression"
)

// bounce suppresses an address whose mail has bounced without a reference. The provider's account may also send other mail,
// so only an address in a wedding counts.
func (s *Service) bounce(ctx context.Context, in *event.Integration, to string) error {
	if to == "" {
		return nil
	}
	memberships, _, err := s.sender(in, to).memberships(ctx)
	if err != nil || len(memberships) == 0 {
		return err
	}
	if err := s.Weddings.Suppressions.Add(ctx, s.Weddings.AddressBook().SuppressionAddress(in, to), event.ReasonBounced); err != nil {
		return err
	}
	for _, at := range memberships {
		if err := s.Weddings.Reconsider(ctx, at.w.ID); err != nil {
			return err
		}
	}
	return nil
}

// isRecipient reports whether a complaint can be from its address. The reference of a mail to an integration's default
// recipients does not name them, and whoever has that mail could complain in anyone's name.
func (s *Service) isRecipient(complaint *contract.Signal) bool {
	return !complaint.Unverified || slices.ContainsFunc(s.Weddings.AddressBook().SuppressionAddresses(&event.Delivery{Integration: complaint.Reference.Integration}), func(c suppression.Address) bool {
		return address.Same(c.To, complaint.Address)
	})
}

func (s *Service) complain(ctx context.Context, receiver *event.Integration, ref *contract.Reference) error {
	sender, ok := s.Registry.Lookup(ref.Integration)
	if !ok || !s.Weddings.AddressBook().Vouches(receiver, &sender.Integration) || len(ref.Events) == 0 {
		return nil
	}
	c := s.Weddings.AddressBook().SuppressionAddress(&sender.Integration, ref.Recipient)
	if err := s.Weddings.Suppressions.Add(ctx, c, event.ReasonComplained); err != nil {
		return err
	}
	id, _, err := s.weddingAt(ctx, ref.Events[len(ref.Events)-1])
	if err != nil {
		return err
	}
	return s.Weddings.Reconsider(ctx, id)
}
