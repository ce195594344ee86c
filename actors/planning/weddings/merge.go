package weddings

import (
	"cmp"
	"context"
	"slices"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/keeper"
	"github.com/wedsync/wedsync/actors/wedding"
	"github.com/wedsync/wedsync/actors/wedding/facts"
)

// Merge makes a duplicate a part of a wedding: its ID, participants, answers and links, and the facts that the wedding
// lacks. It returns an *event.FieldError if the duplicate must stay separate.
//
// If version is not nil and the wedding has another one, Merge changes nothing and returns facts.ErrChanged.
func (c *Client) Merge(ctx context.Context, id string, version *uint64, duplicate *wedding.Wedding) error {
	if err := c.s.AwaitRouted(ctx, duplicate); err != nil {
		return err
	}
	if err := c.commandAt(ctx, id, version, &keeper.Merge{Duplicate: duplicate.Key()}); err != nil {
		return err
	}
	// The duplicate's actor would let deliveries begin from the wedding in its memory until its next write. Waking it refreshes that copy.
	if _, err := c.s.Wake(ctx, duplicate.Key(), keeper.Wake{}); err != nil {
		c.s.Log.Warn().Err(err).Str("wedding", facts.PublicID(id)).Msg("cannot wake the merged duplicate; a pending delivery may still have its values")
	}
	return nil
}

// Duplicate returns the wedding to merge for an ID that leads to w. That is w, unless an interrupted merge into w has
// left the wedding with that ID behind.
func (c *Client) Duplicate(ctx context.Context, id string, w *wedding.Wedding) (*wedding.Wedding, error) {
	for _, key := range keeper.KeysOf(event.ParseWeddingName(id).ID) {
		stored, _, err := c.s.Read(ctx, key)
		if err != nil {
			return nil, err
		}
		if stored == nil || stored.AliasOf != w.Key() {
			continue
		}
		if !stored.Changed.IsZero() || !slices.Contains(w.Keys(), key) {
			return stored, nil
		}
	}
	return w, nil
}

// Twins returns the weddings that may be the same as w, beginning with the most likely. They all have w's agency.
func (c *Client) Twins(ctx context.Context, w *wedding.Wedding) ([]*wedding.Entry, error) {
	own := w.Entry()
	duplicates, err := c.Find(ctx, wedding.Query{Agency: w.Agency, Match: func(e *wedding.Entry) bool { return own.Likeness(e) != wedding.Unlike }})
	sameDay := func(e *wedding.Entry) int {
		if e.Day() == own.Day() {
			return 1
		}
		return 0
	}
	slices.SortStableFunc(duplicates, func(a, b *wedding.Entry) int {
		return cmp.Or(cmp.Compare(own.Likeness(b), own.Likeness(a)), sameDay(b)-sameDay(a))
	})
	return duplicates, err
}
