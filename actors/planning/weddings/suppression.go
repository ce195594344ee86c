package weddings

import (
	"context"
	"fmt"
	"slices"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/event/address"
	"github.com/wedsync/wedsync/actors/keeper/suppression"
	"github.com/wedsync/wedsync/actors/wedding/tracking"
)

// MarkUnreachable notes that the installation's own accounts cannot reach an address. kind is the kind of a
// wedding.Method. reason is bounced, complained, opted_out or unsubscribed; after any but the first, nothing more is
// sent to the address.
func (c *Client) MarkUnreachable(ctx context.Context, kind, to, reason string) error {
	switch {
	case !slices.Contains([]string{event.ReasonBounced, event.ReasonComplained, event.ReasonOptedOut, event.ReasonUnsubscribed}, reason):
		return &event.FieldError{Field: "reason", Reason: fmt.Sprintf("%.80q is not one of bounced, complained, opted_out, unsubscribed", reason)}
	case address.Key(to) == "":
		return &event.FieldError{Field: "address", Reason: fmt.Sprintf("%.80q is neither an email address nor a phone number", to)}
	}
	return c.s.Suppressions.Add(ctx, suppression.Address{Kind: kind, To: to}, reason)
}

// MarkReachable undoes MarkUnreachable.
func (c *Client) MarkReachable(ctx context.Context, kind, address string) error {
	return c.s.Suppressions.Remove(ctx, suppression.Address{Kind: kind, To: address})
}

// MarkVerified ends the suppression of an address whose holder has entered a code that an integration sent there.
func (c *Client) MarkVerified(ctx context.Context, integration, address string) error {
	entry, ok := c.s.Registry.Lookup(integration)
	if !ok {
		return nil
	}
	return c.s.Suppressions.Remove(ctx, c.s.AddressBook().SuppressionAddress(&entry.Integration, address))
}

// Reconsider makes a wedding schedule its reminders again, after an address has been suppressed.
func (c *Client) Reconsider(ctx context.Context, id string) error {
	return c.s.Reconsider(ctx, id)
}

// SetSubscribed records that a person has unsubscribed from a method's messages, or undoes that. If the method uses an
// owner's own account, only that owner's accounts are affected: the owner can send a link for any address to themselves.
func (c *Client) SetSubscribed(ctx context.Context, m tracking.Method, subscribed bool) error {
	entry, ok := c.s.Registry.Lookup(m.Integration)
	if !ok {
		return nil
	}
	to := c.s.AddressBook().SuppressionAddress(&entry.Integration, m.Contact)
	if !subscribed {
		return c.s.Suppressions.Add(ctx, to.ForAgency(c.agency), event.ReasonUnsubscribed)
	}
	for _, marked := range []suppression.Address{to.ForAgency(c.agency), to} {
		if c.s.Suppressions.Reason(marked) == event.ReasonUnsubscribed {
			return c.s.Suppressions.Remove(ctx, marked)
		}
	}
	return nil
}
