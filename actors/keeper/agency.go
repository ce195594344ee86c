package keeper

import (
	"context"
	"slices"
	"time"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/registry"
	"github.com/wedsync/wedsync/actors/wedding/facts"
	"github.com/wedsync/wedsync/cluster/backoff"
)

// Assign gives a wedding to an agency, and creates the wedding if necessary.
type Assign struct {
	Agency string // empty for none
}

// run deletes the pointers of the former agency's IDs first, so that repeating an interrupted call finds them again.
func (c *Assign) run(ctx context.Context, k *Keeper, name event.WeddingName) (Result, error) {
	before := k.w.Keys()
	if invalid := k.w.Assign(c.Agency); invalid != nil {
		return Result{Invalid: invalid}, nil
	}
	released := slices.DeleteFunc(before, func(key string) bool { return slices.Contains(k.w.Keys(), key) })
	if len(released) > 0 {
		if err := k.deletePointers(ctx, released); err != nil {
			return Result{}, err
		}
	}
	k.reschedule()
	return Result{}, k.create(ctx, name)
}

// AwaitAssignments returns once this node knows the current agency and participants of every wedding. If the index stays unavailable,
// it gives up after a timeout, and routing uses the last known ones. It fails only when ctx is done.
func (s *Service) AwaitAssignments(ctx context.Context) error {
	if time.Now().UnixNano() < s.bypassUntil.Load() {
		return nil
	}
	limited, cancel := context.WithTimeout(ctx, patience)
	defer cancel()
	for s.Index.Await(limited) != nil && ctx.Err() == nil {
		if !backoff.Sleep(limited, 100*time.Millisecond) && ctx.Err() == nil {
			s.bypassUntil.Store(time.Now().Add(patience).UnixNano())
			s.Log.Error().Msg("cannot read the index of weddings; routing events by their weddings' last known agencies and participants")
			break
		}
	}
	return ctx.Err()
}

// AgencyFor returns the agency in whose name a match sends a message about the wedding with a key. It returns "" if there is
// none, or if the reader may not see the wedding.
func (s *Service) AgencyFor(key string, match registry.Match, channel string) string {
	e := s.Index.At(key)
	if e == nil || e.Agency == "" {
		return ""
	}
	channelOwner, _ := s.Registry.Owners.Of(channel)
	if !e.Admits(viewer(match, &facts.Statement{ChannelOwner: channelOwner})) {
		return ""
	}
	return e.Agency
}
