package weddings

import (
	"context"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/keeper/suppression"
	"github.com/wedsync/wedsync/actors/wedding/tracking"
)

// Suppressions returns the addresses that are known to fail.
func (c *Client) Suppressions() *suppression.List { return c.s.Suppressions }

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
