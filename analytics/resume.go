package analytics

import (
	"context"
	"fmt"

	"github.com/wedsync/wedsync/actors/event"
)

// resume migrates the schema, finds the log's last batch and completes it.
func (r *Recorder) resume(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, 5*statementTimeout)
	defer cancel()
	if err := r.server.Migrate(ctx); err != nil {
		return err
	}
	log := logID{epoch: r.source.Epoch()}
	if err := awaitInserts(ctx, r.server.conn, log); err != nil {
		return err
	}
	if err := r.source.SettleRecords(ctx); err != nil { // otherwise the log might appear rolled back
		return fmt.Errorf("wait for pending writes to the record log: %w", err)
	}
	first, last, err := r.source.RecordBounds(ctx)
	if err != nil {
		return fmt.Errorf("read the record log's bounds: %w", err)
	}
	if err := r.server.catchUp(ctx, "recorder_batches", "result_index", "deliveries", "pending_changes"); err != nil {
		return err
	}
	if err := r.adoptConfirmations(ctx, log); err != nil {
		return err
	}
	b, found, err := r.ledger().last(ctx, log.epoch)
	if err != nil {
		return err
	}
	if !found {
		r.at, r.position, r.committed, r.accountedFor = log, 0, r.cfg.Now(), first-1
		return nil
	}
	r.at = b.log
	fits, err := r.finish(ctx, b, first, last)
	if err != nil {
		return err
	}
	if !fits {
		return r.startGeneration(ctx, b, first, last)
	}
	r.commit(b)
	return nil
}

// finish inserts the missing rows of a batch. It reports false if the log no longer matches the batch.
func (r *Recorder) finish(ctx context.Context, b batch, first, last uint64) (bool, error) {
	if b.to > last {
		return false, nil
	}
	if b.records == 0 || b.to < first {
		return true, nil // the batch is empty, or the log has dropped all of its records
	}
	begun := r.cfg.Now()
	entries, err := r.reread(ctx, b)
	if err != nil {
		return false, err
	}
	if !b.fits(entries) {
		return false, nil
	}
	f := r.fill(entries)
	if _, err := r.deduplicate(ctx, f.rows, b); err != nil {
		return false, err
	}
	if err := r.updatePending(ctx, f.rows, b); err != nil {
		return false, err
	}
	repaired := 0
	for _, block := range f.rows.filled() {
		var n int
		if err := r.timed(ctx, block.table, func(ctx context.Context) (err error) {
			switch block {
			case f.rows.rollups.block:
				n, err = repairRollups(ctx, r.server, &f.rows.rollups, b)
			case f.rows.problems.block:
				n, err = repairProblems(ctx, r.server, &f.rows.problems, b)
			default:
				n, err = repairTable(ctx, r.server, block, b)
			}
			return err
		}); err != nil {
			return false, err
		}
		repaired += n
	}
	if repaired > 0 {
		r.metrics.repaired.Add(float64(repaired))
		r.log.Info().Int("rows", repaired).Uint64("from", b.from).Uint64("to", b.to).
			Msg("finished a batch that was interrupted")
		r.trace(f, begun)
	}
	return true, nil
}

// fits reports whether entries match the batch as it was recorded. Fewer entries count as a match, because
// records can be erased or dropped. A log that was rolled back and has grown again has at least as many.
func (b batch) fits(entries []event.RecordEntry) bool {
	return len(entries) < int(b.records) || digest(entries) == b.digest
}

// reread reads the entries of a batch that are still in the log.
func (r *Recorder) reread(ctx context.Context, b batch) ([]event.RecordEntry, error) {
	var entries []event.RecordEntry
	after := b.from - 1
	for after < b.to && len(entries) < int(b.records) {
		more, err := r.read(ctx, after, int(b.records)-len(entries), topUpWait)
		if err != nil {
			return nil, err
		}
		if len(more) == 0 {
			break
		}
		for _, e := range more {
			if e.Seq <= b.to {
				entries = append(entries, e)
			}
		}
		after = more[len(more)-1].Seq
	}
	return entries, nil
}

// startGeneration starts a new generation after the log was rolled back. It resumes after the last batch of any
// generation that still matches the log, or else at the start of the log. A partly surviving batch is recorded again.
func (r *Recorder) startGeneration(ctx context.Context, b batch, first, last uint64) error {
	within, err := r.ledger().within(ctx, b.log.epoch, first, last)
	if err != nil {
		return err
	}
	position := max(first, 1) - 1
	for _, e := range within {
		entries, err := r.reread(ctx, e)
		if err != nil {
			return err
		}
		if e.fits(entries) {
			position = e.to
			break
		}
	}
	if err := r.nextGeneration(ctx, position); err != nil {
		return err
	}
	r.log.Warn().Uint64("recorded", b.to).Uint64("log", last).Uint64("from", position+1).Uint16("generation", r.at.generation).
		Msg("the record log was rolled back by a restore or a power failure; resuming after the last batch that still matches")
	return nil
}

// nextGeneration continues in a new generation with the records after position. An empty batch marks its start.
func (r *Recorder) nextGeneration(ctx context.Context, position uint64) error {
	log := logID{epoch: r.at.epoch, generation: r.at.generation + 1}
	mark := batch{log: log, from: position, to: position, digest: digest(nil), recorder: r.cfg.Name}
	if err := r.ledger().propose(ctx, mark, r.cfg.Now()); err != nil {
		return err
	}
	r.at, r.position, r.committed = log, position, r.cfg.Now()
	return nil
}
