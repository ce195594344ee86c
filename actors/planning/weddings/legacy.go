package weddings

import (
	"context"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/keeper"
	"github.com/wedsync/wedsync/actors/wedding"
	"github.com/wedsync/wedsync/actors/wedding/facts"
)

// Import adds an entry of an earlier release's calendar to the weddings. It may be repeated.
//
// An entry completes a wedding that already admits its owner. Any other entry goes into its owner's private copy.
// It also starts the shared wedding if there is none, but gives the owner no access to it. Import ignores an ID that no
// wedding can have.
func (c *Client) Import(ctx context.Context, id string, e *wedding.CalendarEntry) error {
	if !importable(id, e.Owner) {
		return nil
	}
	result, err := c.s.Run(ctx, id, &keeper.Import{Entry: e})
	if err != nil || !result.NotFound {
		return err
	}
	return c.ImportPrivate(ctx, id, e)
}

// ImportPrivate adds an entry of an earlier release's calendar only to the owner's private copy.
func (c *Client) ImportPrivate(ctx context.Context, id string, e *wedding.CalendarEntry) error {
	if !importable(id, e.Owner) {
		return nil
	}
	_, err := c.s.Do(ctx, facts.PrivateID(id, e.Owner), &keeper.Import{Entry: e})
	return err
}

// EraseImported erases the stored weddings that Import has created for an owner's entry, unless events have added to them.
// Those weddings lack the wedding's other IDs, so an erasure by one of those does not find them.
func (c *Client) EraseImported(ctx context.Context, id string, owner facts.Owner) error {
	if !importable(id, owner) {
		return nil
	}
	cmd := &keeper.Import{}
	_, err := c.s.Run(ctx, id, cmd)
	if err == nil {
		_, err = c.s.Do(ctx, facts.PrivateID(id, owner), cmd)
	}
	return err
}

func importable(id string, owner facts.Owner) bool {
	validID := id != "" && len(id) <= event.MaxIDBytes && id == facts.PublicID(id)
	return validID && len(owner) > 0
}
