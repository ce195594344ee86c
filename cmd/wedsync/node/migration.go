package node

import (
	"context"
	"errors"
	"fmt"

	"github.com/wedsync/wedsync/actors/migration"
	"github.com/wedsync/wedsync/cluster/journal"
)

// skipMigrationIfNew spares a new installation the migration. It never fails, because the steps do no harm.
func (n *Node) skipMigrationIfNew(ctx context.Context) error {
	if err := migration.SkipIfNew(ctx, n.Journal.Log, n.buckets.config); err != nil {
		n.log.Warn().Err(err).Msg("cannot tell whether the log is new; checking it for data of earlier releases")
	}
	return nil
}

// convertWeddings converts the weddings of earlier releases. It fails only if it is interrupted or loses the log. A node whose store is
// full must start, so that an operator can make room, and the migration then repeats the step.
func (n *Node) convertWeddings(ctx context.Context) error {
	if err := n.System.ConvertWeddings(ctx); errors.Is(err, journal.ErrUnavailable) {
		return fmt.Errorf("converting the weddings of an earlier release: %w", err)
	}
	return ctx.Err()
}

// addMigration adds the job that converts the data of earlier releases.
func (n *Node) addMigration() {
	n.addTask(func(ctx context.Context) error {
		n.jobs.Loop(ctx, "migration", func(ctx context.Context) { n.System.Migrate(ctx, n.types.Offered, n.calendars.Import) })
		<-ctx.Done() // the node stops when any task returns
		return nil
	})
}
