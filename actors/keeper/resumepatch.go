package keeper

import (
	"context"

	"github.com/wedsync/wedsync/actors/event"
)

// resume completes the publication of a patch if a lost attempt has begun it. Only the log can show that, because routing merges
// the events even if the attempt has not stored the wedding.
func (p *Patch) resume(ctx context.Context, k *Keeper, lost *lostAttempt) error {
	if k.published[p] != nil {
		return nil
	}
	channels := p.channelsOf(p.Events[0])
	if !p.outdated(k) { // it is published in any case, and the log drops duplicates
		channels = channels[:1]
	}
	for _, channel := range channels {
		first, err := k.findEvent(ctx, channel, p.Events[0].ID, lost.lastEvent)
		switch {
		case err != nil:
			return err
		case first == nil:
		case p.Version > 0 && !k.exists(): // the wedding has been deleted since, and must not return
			return ErrOutcomeUnknown
		default:
			return p.publish(ctx, k, p.copiesAt(first.AcceptedAt)) // with a new time, they would replace later changes
		}
	}
	return nil
}

// findEvent returns the event with an ID that a channel has after a position, or nil. Unlike logops.FindEvent, it cannot miss the
// newest events.
func (k *Keeper) findEvent(ctx context.Context, channel, id string, after uint64) (*event.Event, error) {
	for {
		entries, err := k.Journal.History(ctx, channel, after, replayPage)
		if err != nil || len(entries) == 0 {
			return nil, err
		}
		for _, entry := range entries {
			ev := new(event.Event)
			if event.Decode(entry.Data, ev) == nil && ev.ID == id {
				return ev, nil
			}
			after = entry.Seq
		}
	}
}
