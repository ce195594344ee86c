package actors

import (
	"context"
	"fmt"

	"github.com/wedsync/wedsync/actors/keeper"
	"github.com/wedsync/wedsync/actors/planning/preflight"
	"github.com/wedsync/wedsync/actors/planning/reminders"
	"github.com/wedsync/wedsync/actors/tree/shard"
)

// checkSettled is a clock.Check for the work that has not reached an actor, a worker or a loop yet.
func (s *System) checkSettled(ctx context.Context) error {
	if owned, assigned := s.Ready(); owned != assigned {
		return fmt.Errorf("node %s owns %d shards, but should own %d", s.cfg.Node, owned, assigned)
	}
	if err := s.cfg.Clock.Running(s.expectedLoops()...); err != nil {
		return err
	}
	if err := s.cfg.Journal.CaughtUp(ctx); err != nil {
		return err
	}
	if pending := s.cfg.Registry.Contacts.Pending(); len(pending) > 0 {
		return fmt.Errorf("the changes of %d contacts are not complete", len(pending))
	}
	return s.weddings.Index.Await(ctx)
}

// expectedLoops returns the loops of this node, and one of each shard, which shows that some node owns it.
func (s *System) expectedLoops() []string {
	names := []string{
		s.common.LoopName(reminders.Loop),
		s.common.LoopName(keeper.MaintenanceLoop),
		s.common.LoopName(preflight.Loop),
	}
	for number := range s.cfg.Journal.Shards() {
		names = append(names, shard.ReleaseLoop(number))
	}
	return names
}
