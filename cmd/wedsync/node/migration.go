package node

import (
	"context"

	"github.com/wedsync/wedsync/actors/migration"
)

// skipMigrationIfNew spares a new installation the migration. It never fails, because the steps do no harm.
func (n *Node) skipMigrationIfNew(ctx context.Context) error {
	if err := migration.SkipIfNew(ctx, n.Journal, n.buckets.config); err != nil {
		n.log.Warn().Err(err).Msg("cannot tell whether the log is new; checking it for data of earlier releases")
	}
	return nil
}

// addMigration adds the job that converts the data of earlier releases.
func (n *Node) addMigration() {
	n.addTask(func(ctx context.Context) error {
		n.jobs.Loop(ctx, "migration", func(ctx context.Context) { n.System.Migrate(ctx, n.types.Offered, n.calendars.Import) })
		<-ctx.Done() // the node stops when any task returns
		return nil
	})
}
