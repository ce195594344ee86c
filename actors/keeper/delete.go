package keeper

import (
	"context"
	"slices"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/internal/collect"
	"github.com/wedsync/wedsync/actors/wedding"
)

// Delete removes a stored wedding and its aliases.
type Delete struct {
	Erase     bool `json:"erase,omitempty"`     // also remove the data from the disk
	IfExpired bool `json:"ifExpired,omitempty"` // keep a wedding that has not expired
}

func (d *Delete) run(ctx context.Context, k *Keeper, _ event.WeddingName) (Result, error) {
	return k.delete(ctx, d)
}

func (k *Keeper) delete(ctx context.Context, d *Delete) (Result, error) {
	if err := k.verify(ctx); err != nil || d.IfExpired && !k.expired(k.w) {
		return Result{Changed: true}, err
	}
	remove := k.Journal.Weddings().Delete
	if d.Erase {
		remove = k.Journal.Weddings().Erase
	}
	for _, id := range append(k.w.Keys()[1:], k.id) {
		if err := remove(ctx, id); err != nil {
			return Result{}, err
		}
	}
	k.w = &wedding.Wedding{ID: k.id}
	k.revision = 0
	k.stored = nil
	k.entry = nil
	return Result{}, nil
}

// AwaitRouted waits until the events on a wedding's channels are routed for good. It must precede a change of the wedding to which
// those events lead. Otherwise one that is routed late, or again after a crash, would bring a deleted wedding back, or give a
// duplicate's values to the wedding that has absorbed it.
func (s *Service) AwaitRouted(ctx context.Context, w *wedding.Wedding) error {
	channels := slices.Clone(w.Channels)
	for _, p := range w.Participants {
		channels = collect.AppendNew(channels, p.ChannelsOrDefault()...)
	}
	return s.Journal.Routing.AwaitRouted(ctx, channels)
}
