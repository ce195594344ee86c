// Package durability protects the data of a single node from power cuts. Start begins one goroutine that drops replaced values,
// and there is one for each stream while it is being synced.
package durability

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"sync"
	"time"

	"github.com/rs/zerolog"

	"github.com/wedsync/wedsync/cluster/journal/internal/blockfile"
	"github.com/wedsync/wedsync/cluster/journal/internal/datadir"
	"github.com/wedsync/wedsync/cluster/journal/internal/disksync"
	"github.com/wedsync/wedsync/cluster/journal/layout"
	"github.com/wedsync/wedsync/cluster/journal/logerr"
	"github.com/wedsync/wedsync/cluster/stream"
)

// Syncer syncs the streams of a single node on demand. Until Start, which no other log calls, its methods do not sync.
//
// The embedded server syncs each stream on its own timer, so after a power failure any stream can be ahead of any
// other. The journal therefore syncs before it lets something else depend on a write:
//
//   - Deliveries and dead letters are always synced, because a routing offset or a removal follows them. Their
//     events are synced before they are written.
//   - With Config.SyncAlways, events and buckets are synced too, because a response to a client follows them.
//   - Routing offsets, leases, removals and records are left to the timer.
//   - A replaced value stays on disk until its successor is synced; see guards.
type Syncer struct {
	Always bool // journal.Config.SyncAlways

	onDemand map[string]*disksync.Stream // by name; written by Start only
	guards   guards
	running  sync.WaitGroup
}

// Config has the arguments of Start.
type Config struct {
	Dir      *datadir.Dir
	Timeout  time.Duration // of a wait for a sync
	Fsync    func(*os.File) error
	Failed   func(error)                                                     // is called if a sync fails
	Observer func(part string) (synced func(time.Duration))                  // counts the syncs of a part of the log
	Locator  func(stream string) (blockOf func(subject string) int, _ error) // see natsserver.Locator
	Logger   zerolog.Logger
}

// Start sets up syncing until life is done. It also syncs the whole store, because the server has just
// rewritten the streams' definitions, and a killed process may have left unsynced data.
func (sy *Syncer) Start(life context.Context, cfg Config) (err error) {
	if kind := disksync.Unsafe(cfg.Dir.Path); kind != "" && sy.Always {
		cfg.Logger.Warn().Str("file_system", kind).Str("dir", cfg.Dir.Path).
			Msg("a power cut can lose acknowledged data on this file system; use ext4 with the default options, or run a cluster")
	}
	sy.onDemand = map[string]*disksync.Stream{}
	all := map[string]*disksync.Stream{} // including those that only their guards sync
	defer sy.running.Go(func() {
		sy.guards.release(life)
		for _, s := range all {
			s.Close()
		}
	})
	for _, name := range layout.AllStreams() {
		onDemand, synced := slices.Contains(layout.SyncedStreams(sy.Always), name), func(time.Duration) {}
		if onDemand {
			synced = cfg.Observer(layout.PartOf(name))
		} else if !slices.Contains(layout.ReplacingStreams(), name) {
			continue
		}
		s, err := disksync.Open(disksync.Config{
			Dir: StreamDir(cfg.Dir, name), Fsync: cfg.Fsync, Timeout: cfg.Timeout, Synced: synced, Failed: cfg.Failed,
		})
		if err != nil {
			return logerr.Store(cfg.Dir.Path, err, "check that this user can read the whole directory")
		}
		if all[name] = s; onDemand {
			sy.onDemand[name] = s
		}
	}
	if err = SyncStore(cfg.Dir, cfg.Fsync); err == nil {
		err = sy.openGuards(all, cfg)
	}
	if err != nil {
		return logerr.Store(cfg.Dir.Path, err, "check the disk for errors and free space")
	}
	return nil
}

// Wait waits until syncing has stopped.
func (sy *Syncer) Wait() { sy.running.Wait() }

// Waiting returns the number of calls that are waiting for a sync of a stream.
func (sy *Syncer) Waiting(name string) int { return sy.onDemand[name].Waiting() }

// SyncStore syncs all files of a single node's server.
func SyncStore(dir *datadir.Dir, fsync func(*os.File) error) error {
	return disksync.Tree(filepath.Join(dir.Path, datadir.LogDir), fsync)
}

// StreamDir returns the directory of a stream of the embedded server.
func StreamDir(dir *datadir.Dir, name string) string {
	return filepath.Join(dir.Path, datadir.LogDir, blockfile.StreamsDir, name)
}

// Stream returns when a stream's messages up to seq are on disk. It does nothing if the stream is not synced on
// demand.
func (sy *Syncer) Stream(ctx context.Context, name string, seq uint64) error {
	s := sy.onDemand[name]
	if s == nil {
		return nil
	}
	err := s.Sync(ctx, seq)
	if err == nil || errors.Is(err, ctx.Err()) {
		return err
	}
	return fmt.Errorf("%w: syncing %s: %w", stream.ErrUnavailable, name, err)
}

// Events is like Stream for the event log, but does nothing without Config.SyncAlways. Call it before
// acknowledging an event or passing it on.
func (sy *Syncer) Events(ctx context.Context, seq uint64) error {
	if !sy.Always {
		return nil
	}
	return sy.Stream(ctx, layout.Events, seq)
}

// WriteAfterEvents syncs the events up to eventSeq, calls write, and syncs the named stream up to the sequence
// that write returns. If write fails, its messages are synced all the same.
func (sy *Syncer) WriteAfterEvents(ctx context.Context, name string, eventSeq uint64, write func() (uint64, error)) (last uint64, err error) {
	if err := sy.Stream(ctx, layout.Events, eventSeq); err != nil {
		return 0, err
	}
	last, err = write()
	return last, cmp.Or(err, sy.Stream(ctx, name, last))
}
