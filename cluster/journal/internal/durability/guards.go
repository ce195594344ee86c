package durability

import (
	"context"
	"fmt"
	"time"

	"github.com/wedsync/wedsync/cluster/backoff"
	"github.com/wedsync/wedsync/cluster/journal/internal/disksync"
	"github.com/wedsync/wedsync/cluster/journal/internal/revisions"
	"github.com/wedsync/wedsync/cluster/journal/layout"
	"github.com/wedsync/wedsync/cluster/stream"
)

// guards protects the replaced values of a single node from power cuts, by stream. It is written by Start only. Other
// logs need none, because their servers sync a write before they remove the value that it replaces.
type guards map[string]*revisions.Guard

// openGuards must be called after the result of repair has been synced.
func (sy *Syncer) openGuards(files map[string]*disksync.Stream, cfg Config) error {
	sy.guards = guards{}
	for _, name := range layout.ReplacingStreams() {
		failed := func(err error) {
			cfg.Logger.Error().Err(err).Str("log_part", layout.PartOf(name)).
				Msg("a power cut during a change can lose the previous value too; check that the disk has free space and supports hard links")
		}
		blockOf, err := cfg.Locator(name)
		if err != nil {
			failed(err)
		}
		g, err := revisions.Open(revisions.Config{Dir: StreamDir(cfg.Dir, name), BlockOf: blockOf, Sync: files[name].Sync, Fsync: cfg.Fsync, Failed: failed})
		if err != nil {
			return err
		}
		sy.guards[name] = g
	}
	return nil
}

// releaseEvery is how often the guards drop replaced values. They sync the streams that no writer waits for.
const releaseEvery = 100 * time.Millisecond

// release keeps dropping the replaced values whose successors have been written, until ctx is done.
func (all guards) release(ctx context.Context) {
	for open := true; open; {
		open = backoff.Sleep(ctx, releaseEvery)
		for _, g := range all {
			_ = g.Release(context.WithoutCancel(ctx)) // the next call tries again, and a failed sync stops the log
		}
	}
}

// Replace calls write, which replaces a subject's message in the named stream and returns the new sequence.
func (sy *Syncer) Replace(ctx context.Context, name, subject string, write func(context.Context) (uint64, error)) (uint64, error) {
	if g := sy.guards[name]; g != nil {
		return g.Replace(ctx, subject, write)
	}
	return write(ctx)
}

// DropReplaced returns when a restart can no longer restore the values that were replaced in a stream.
func (sy *Syncer) DropReplaced(ctx context.Context, name string) error {
	if g := sy.guards[name]; g != nil {
		if err := g.Flush(ctx); err != nil {
			return fmt.Errorf("%w: syncing %s: %w", stream.ErrUnavailable, name, err)
		}
	}
	return nil
}
