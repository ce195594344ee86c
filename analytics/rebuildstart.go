package analytics

import (
	"context"
	"fmt"

	"github.com/ClickHouse/clickhouse-go/v2"

	"github.com/wedsync/wedsync/analytics/internal/rebuild"
	"github.com/wedsync/wedsync/analytics/queries"
)

// prepareRebuild prepares the tables that derive from deliveries, if an older release has recorded without them or by its own
// rules. It returns the step at which the rebuild of the rollups continues. The last batch must be complete.
func (r *Recorder) prepareRebuild(ctx context.Context) (step rebuild.Step, err error) {
	var unrolled, unlisted, unindexed uint64
	if err := r.server.conn.QueryRow(ctx, queries.Unrolled).Scan(&unrolled, &unlisted, &unindexed); err != nil {
		return step, fmt.Errorf("look for batches that are not in the rollups: %w", err)
	}
	if step, err = r.server.lastStep(ctx); err != nil {
		return step, err
	}
	emptied, err := r.server.emptiedDuring(ctx, step)
	if err != nil || !emptied && unrolled+unlisted+unindexed == 0 {
		return step, err
	}
	r.log.Info().Uint64("batches", max(unrolled, unlisted, unindexed)).Msg("preparing derived tables for batches that an older release recorded")
	if err := awaitNone(ctx, r.server.conn, runningFills); err != nil {
		return step, err
	}
	if unrolled > 0 || emptied {
		if step, err = r.beginRebuild(ctx, step); err != nil {
			return step, fmt.Errorf("begin to rebuild the rollups: %w", err)
		}
	}
	// These tables are plain copies of a few columns, and the next batch needs the whole index.
	var statements []string
	if unlisted > 0 {
		statements = append(statements, "TRUNCATE TABLE failures", queries.ListFailures)
	}
	if unindexed > 0 {
		statements = append(statements, "TRUNCATE TABLE result_index", queries.IndexResults)
	}
	// Once the batches are marked, a recorder of release 1.5 records as usual, and starts no rebuild of its own.
	return step, wrap("fill the derived tables", r.server.rewrite(ctx, append(statements, queries.RolledUp)...))
}

// runningFills counts the statements that are still filling a derived table for an earlier recorder. They have no known
// query ID, but their comments begin alike.
const runningFills = "SELECT count() FROM system.processes WHERE current_database = currentDatabase() AND startsWith(query, '-- Fills ')"

// beginRebuild empties the rollups and problem_changes, and returns the first step of a new rebuild.
func (r *Recorder) beginRebuild(ctx context.Context, last rebuild.Step) (first rebuild.Step, err error) {
	// The rebuild covers the last batch, so no later session may repair that batch's rows in the rollups.
	b, _, err := r.ledger().last(ctx, r.at.epoch)
	if err == nil && b.records > 0 {
		err = r.nextGeneration(ctx, r.position)
	}
	if err != nil {
		return first, err
	}
	if first, err = rebuild.First(ctx, r.server.slow, last); err != nil {
		return first, err
	}
	if err := r.server.rewrite(ctx, "TRUNCATE TABLE problem_changes", "TRUNCATE TABLE slo_minutes", "TRUNCATE TABLE slo_hours"); err != nil {
		return first, err
	}
	const marker = "INSERT INTO problem_changes (due_at, sign, log_epoch) SELECT now(), 0, $1" // see emptiedDuring
	if err := r.server.conn.Exec(ctx, marker, first.Rebuild); err != nil {
		return first, err
	}
	return first, first.Propose(ctx, r.server.conn)
}

// emptiedDuring reports whether another recorder has emptied the tables of an unfinished rebuild. Every rebuild, including that
// of release 1.5, empties problem_changes first, which removes the marker that beginRebuild has left there.
func (s *Store) emptiedDuring(ctx context.Context, step rebuild.Step) (bool, error) {
	if step.Finished() {
		return false, nil
	}
	if err := s.catchUp(ctx, "problem_changes"); err != nil {
		return false, err
	}
	var markers uint64
	err := s.conn.QueryRow(ctx, "SELECT count() FROM problem_changes WHERE problem = '' AND log_epoch = $1", step.Rebuild).Scan(&markers)
	return markers == 0, wrap("look for the rebuild in problem_changes", err)
}

// rewrite runs statements that change whole tables, in bounded memory and without a time limit.
func (s *Store) rewrite(ctx context.Context, statements ...string) error {
	ctx = clickhouse.Context(ctx, clickhouse.WithSettings(clickhouse.Settings{
		"insert_deduplicate": 0, "max_partitions_per_insert_block": 0, "mutations_sync": 2, "alter_sync": 2, "max_threads": 1,
	}))
	for _, statement := range statements {
		if err := s.slow.Exec(ctx, statement); err != nil {
			return err
		}
	}
	return nil
}
