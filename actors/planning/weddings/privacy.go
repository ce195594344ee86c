package weddings

import (
	"context"

	"github.com/wedsync/wedsync/actors/keeper/privacy"
)

// Subject returns the data subjects for a wedding's ID or, if person is set, for an address, with the weddings that may mention them.
// It is for one erasure or export. country applies to a number without a country code. It returns an *event.FieldError for an invalid
// or ambiguous subject. The subjects of an agency's Client are limited to that agency.
func (c *Client) Subject(ctx context.Context, id, person, country string) (*privacy.Subject, error) {
	return privacy.New(c.s).Subject(ctx, c.agency, id, person, country)
}

// Tombstones returns the recent erasures.
func (c *Client) Tombstones(ctx context.Context) (privacy.Tombstones, error) {
	return privacy.New(c.s).Tombstones(ctx)
}
