package keeper

import (
	"context"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/wedding"
)

// Repair removes what belongs to other weddings from a wedding.
type Repair struct {
	Changes wedding.Repair
}

func (c *Repair) run(ctx context.Context, k *Keeper, _ event.WeddingName) (Result, error) {
	// The pointers go first, because a repair that is interrupted starts again.
	if err := k.deletePointers(ctx, c.Changes.Aliases); err != nil {
		return Result{}, err
	}
	k.w.Repair(&c.Changes, k.Now())
	return Result{}, nil
}
