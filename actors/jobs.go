package actors

import (
	"context"
	"errors"

	"github.com/wedsync/wedsync/cluster/job"
	"github.com/wedsync/wedsync/cluster/journal"
)

// startJobs starts the background jobs that do not belong to a shard. They run until the System stops.
func (s *System) startJobs() {
	start := func(name string, run func(context.Context)) {
		s.workers.Go(func(ctx context.Context) { s.cfg.Jobs.Loop(ctx, name, run) })
	}
	follow := func(name string, watch job.Func) {
		s.workers.Go(func(ctx context.Context) { s.cfg.Jobs.Follow(ctx, name, untilClosed(watch)) })
	}
	start("delivery-records", s.syncs.Recorder.Run)
	start("backlog", s.backlogs.Run)
	follow("wedding-index", s.weddings.Index.Follow)
	follow("unreachable-addresses", s.weddings.Suppressions.Follow)
	follow("circuits-watch", s.circuits.Follow)
	start("maintenance", s.weddings.Maintainer().Run)
	start("preflight", s.preflight.Run)
	start("reminders", s.reminders.Run)
	start("review-queue", s.resend.ReleaseReviewed)
	start("contact-repair", s.contactUpkeep.Repair)
	if s.egress.Enabled() {
		start("egress", s.egress.Run)
	}
}

// untilClosed makes a watch end without an error when the log is closed, so that it is not retried.
func untilClosed(watch job.Func) job.Func {
	return func(ctx context.Context) error {
		if err := watch(ctx); !errors.Is(err, journal.ErrClosed) {
			return err
		}
		return nil
	}
}
