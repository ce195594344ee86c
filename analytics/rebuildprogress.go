package analytics

import (
	"context"
	"fmt"
	"time"

	"github.com/wedsync/wedsync/analytics/internal/rebuild"
	"github.com/wedsync/wedsync/cluster/backoff"
)

// lastStep returns the latest step of rebuilding the rollups.
func (s *Store) lastStep(ctx context.Context) (rebuild.Step, error) {
	if err := s.catchUp(ctx, "rebuild_steps"); err != nil {
		return rebuild.Step{}, err
	}
	return rebuild.Last(ctx, s.conn)
}

// incompleteBefore returns the time before which the rollups may lack deliveries, or the zero time if they have all that were
// due since from. Call it before reading the rollups, because a rebuild may advance meanwhile.
func (s *Store) incompleteBefore(ctx context.Context, from time.Time) (time.Time, error) {
	var before time.Time
	err := eachRow(ctx, s.conn, "SELECT incomplete_before FROM rebuild_progress", []any{&before}, func() {})
	if err != nil || !before.After(from) {
		return time.Time{}, wrap("check that the rollups are complete", err)
	}
	return before, nil
}

// awaitStep waits for the end of the step that a rebuild is taking on any node.
func (s *Store) awaitStep(ctx context.Context) error {
	if err := s.catchUp(ctx, "rebuild_steps"); err != nil {
		return err
	}
	running, err := rebuild.Attempt(ctx, s.conn)
	if err != nil || running.IsZero() {
		return err
	}
	for backoff.Sleep(ctx, 100*time.Millisecond) {
		if current, err := rebuild.Attempt(ctx, s.conn); err != nil || !current.Equal(running) {
			return err
		}
	}
	return fmt.Errorf("wait for a step of rebuilding the rollups: %w", ctx.Err())
}
