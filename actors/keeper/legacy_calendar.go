package keeper

import (
	"context"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/wedding"
	"github.com/wedsync/wedsync/actors/wedding/facts"
)

// Import adds an entry of an earlier release's calendar to a wedding, or takes it back.
type Import struct {
	Entry *wedding.CalendarEntry `json:"entry,omitempty"` // if nil, the wedding is erased if it has only imported facts
}

// run reports NotFound if the entry also needs a private copy.
func (c *Import) run(ctx context.Context, k *Keeper, name event.WeddingName) (Result, error) {
	e := c.Entry
	if e == nil {
		if !k.exists() {
			return Result{}, nil
		}
		if err := k.verify(ctx); err != nil || !k.w.OnlyImported() {
			return Result{}, err
		}
		return k.delete(ctx, &Delete{Erase: true})
	}
	private := k.id != facts.PublicID(k.id)
	own := private || k.w.Admits(e.Owner)
	if own || !k.exists() {
		if err := k.create(ctx, name); err != nil {
			return Result{}, err
		}
		if private {
			k.w.Private = e.Owner
		}
		k.w.Import(k.Now(), e)
		k.w.Predates(k.knownGaps(), e.Changed)
	}
	return Result{NotFound: !own}, nil
}
