package weddings

import (
	"context"
	"fmt"
	"slices"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/wedding"
)

// MarkUnreachable notes that the installation's own accounts cannot reach an address. kind is that of a
// wedding.Method. reason is bounced, complained, opted_out or unsubscribed; after any but the first, nothing more is
// sent to the address.
func (c *Client) MarkUnreachable(ctx context.Context, kind, address, reason string) error {
	switch {
	case !slices.Contains([]string{event.ReasonBounced, event.ReasonComplained, event.ReasonOptedOut, event.ReasonUnsubscribed}, reason):
		return &event.FieldError{Field: "reason", Reason: fmt.Sprintf("%.80q is not one of bounced, complained, opted_out, unsubscribed", reason)}
	case normalize(address) == "":
		return &event.FieldError{Field: "address", Reason: fmt.Sprintf("%.80q is neither an email address nor a phone number", address)}
	}
	return c.s.Marks.set(ctx, contact{kind: kind, address: address}, reason)
}

// MarkReachable undoes MarkUnreachable.
func (c *Client) MarkReachable(ctx context.Context, kind, address string) error {
	return c.s.Marks.clear(ctx, contact{kind: kind, address: address})
}

// contactOf returns an address as an integration uses it. What an owner's own account reports applies only to that
// owner's accounts, because the owner has the secrets to forge it.
func (s *Service) contactOf(in *event.Integration, address string) contact {
	owner := in.Owner
	if account, ok := s.Registry.Lookup(in.Account); ok {
		owner = account.Integration.Owner
	}
	c := contact{kind: kindOf(in.Category), address: address}
	if len(owner) > 0 {
		c.owner = wedding.Owner(owner).String()
	}
	return c
}
