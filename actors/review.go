package actors

import (
	"context"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/keeper"
	"github.com/wedsync/wedsync/analytics/alerts"
	"github.com/wedsync/wedsync/cluster/journal"
)

// KeepForReview makes the pending deliveries of a restored or salvaged log wait until their weddings are reviewed. Call it before any
// System uses the log. It may be repeated, and does nothing if the log has no [layout.Gap].
func KeepForReview(ctx context.Context, j *journal.Journal) error {
	weddings := keeper.NewStore(j.Log)
	if gaps, err := weddings.Gaps(ctx); len(gaps) == 0 {
		return err
	}
	check := weddings.NewReviewCheck()
	return j.Work.ReviewQueue().Collect(ctx, func(d *event.Delivery) (string, error) { return check.Awaited(ctx, d) })
}

// Unreviewed counts the weddings and deliveries that wait for a review after a restore.
func (s *System) Unreviewed(ctx context.Context) (u alerts.Unreviewed, err error) {
	if gaps, err := s.weddings.Gaps(ctx); len(gaps) == 0 {
		return u, err
	}
	upcoming, _, err := s.weddings.Unreviewed(ctx, "", nil)
	if err != nil {
		return u, err
	}
	queue := s.cfg.Journal.Work.ReviewQueue()
	counts, err := queue.Counts(ctx)
	for _, count := range counts {
		u.Deliveries += count
	}
	for _, e := range upcoming {
		delete(counts, queue.Group(e.Key))
	}
	u.Weddings = len(upcoming) + len(counts) // the others have taken place since the backup
	return u, err
}
