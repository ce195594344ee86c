package backend

import (
	"context"
	"fmt"
	"maps"
	"strings"
	"time"

	"github.com/nats-io/nats.go"

	"github.com/wedsync/wedsync/cluster/backoff"
	"github.com/wedsync/wedsync/cluster/journal/integrity"
	"github.com/wedsync/wedsync/cluster/journal/internal/blockfile"
	"github.com/wedsync/wedsync/cluster/journal/internal/damage"
	"github.com/wedsync/wedsync/cluster/journal/internal/durability"
	"github.com/wedsync/wedsync/cluster/journal/internal/natsconn"
	"github.com/wedsync/wedsync/cluster/journal/internal/natsserver"
	"github.com/wedsync/wedsync/cluster/journal/internal/revisions"
	"github.com/wedsync/wedsync/cluster/journal/internal/space"
	"github.com/wedsync/wedsync/cluster/journal/internal/weddingstore"
	"github.com/wedsync/wedsync/cluster/journal/layout"
	"github.com/wedsync/wedsync/cluster/journal/logerr"
	"github.com/wedsync/wedsync/cluster/journal/nodehealth"
)

// Single runs the log of a single node, on an embedded server without ports.
type Single struct {
	embedded

	syncer *durability.Syncer
}

// NewSingle returns the backend of a single node. Run starts the syncer.
func NewSingle(s Settings, syncer *durability.Syncer) *Single {
	return &Single{embedded{Settings: s}, syncer}
}

// Connect implements Backend. It fails if the files are damaged.
func (b *Single) Connect(ctx context.Context) (*natsconn.Conns, error) {
	err := b.start(ctx, nil, func(_ context.Context, found []damage.Finding) error {
		return logerr.Store(b.Path, integrity.Error(found), integrity.RestoreOrSalvage)
	})
	if err != nil {
		return nil, err
	}
	return b.connect()
}

// Join implements Backend.
func (b *Single) Join(ctx context.Context, sp *space.Manager, weddings *weddingstore.Store) error {
	b.Step("the repairs after a crash")
	b.weddings = weddings
	return b.repair(ctx, sp)
}

// OpenAssets implements Backend.
func (b *Single) OpenAssets(ctx context.Context) error { return b.Catalog.Ensure(ctx) }

// Restore implements Backend. The lock on the directory is the claim.
func (b *Single) Restore(_ context.Context, fill func() error) error { return fill() }

// ReadVerified implements Backend.
func (b *Single) ReadVerified(ctx context.Context, name string, read func() error) error {
	return damageFirst(read(), b.Checker.VerifyStream(ctx, name))
}

// Replicas implements Backend.
func (b *Single) Replicas(context.Context) ([]nodehealth.CoreNode, error) { return nil, nil }

// Run implements Backend. It starts to sync the files.
func (b *Single) Run(_ context.Context, observer Observer) error {
	b.Step("the disk to sync")
	b.running.Go(b.probeOnceStopped)
	return b.syncer.Start(b.Life, durability.Config{
		Dir: b.Dir, Timeout: b.Patience + b.AckTimeout, Fsync: b.Watchdog.Fsync, Observer: observer, Failed: b.syncFailed, Logger: b.Logger,
		Locator: func(name string) (func(string) int, error) {
			subjects, err := natsserver.Locator(b.srv, name)
			return subjects.Block, err
		},
	})
}

// probeOnceStopped measures the disk after the log has stopped, because only a restart depends on the result.
func (b *Single) probeOnceStopped() {
	for backoff.Sleep(b.Life, time.Second) {
		if b.Watchdog.Stopped() != nil {
			b.Watchdog.UpdateFailed()
			b.Watchdog.RunProbe(b.Life, b.Dir, func(time.Duration) {})
		}
	}
}

// syncFailed stops the log after a failed sync, so that the node reports that it is not ready and stores nothing
// behind the data that may be missing.
func (b *Single) syncFailed(err error) {
	b.Watchdog.SyncFailed(err)
	b.Logger.Error().Err(err).Msg("stopping the log because a sync failed; check the disk for errors and free space, then restart the machine")
	if b.Life.Err() != nil {
		return
	}
	if err := b.srv.ShutdownJetStream(); err != nil {
		b.Logger.Error().Err(err).Msg("failed to stop the log")
	}
}

// repair undoes what a crash or a power cut has done to the streams of a single node that keep one message per subject.
func (b *Single) repair(ctx context.Context, sp *space.Manager) error {
	for _, name := range layout.ReplacingStreams() {
		kept, err := revisions.Kept(durability.StreamDir(b.Dir, name))
		if err != nil {
			return logerr.Store(b.Path, err, "check that this user can read the whole directory")
		}
		for _, m := range kept {
			if err := b.restoreIfLost(ctx, sp, name, m); err != nil {
				return logerr.WithRemedy(b.Path, fmt.Errorf("restoring a value of %s: %w", name, err))
			}
		}
	}
	if err := b.removeRevivedWeddings(ctx); err != nil {
		return logerr.WithRemedy(b.Path, err)
	}
	return nil
}

// restoreIfLost stores a replaced message again, unless it has expired or the stream has it or a newer one.
func (b *Single) restoreIfLost(ctx context.Context, sp *space.Manager, name string, m blockfile.Message) error {
	if newest, err := b.Jet.Newest(ctx, name, m.Subject); err != nil || newest >= m.Seq {
		return err
	}
	s, err := b.conns.JS.Stream(ctx, name)
	if err != nil {
		return err
	}
	if age := s.CachedInfo().Config.MaxAge; age > 0 && time.Since(m.Time) > age {
		return nil
	}
	msg := &nats.Msg{Subject: m.Subject, Data: m.Body}
	if len(m.Header) > 0 {
		if msg.Header, err = nats.DecodeHeadersMsg(m.Header); err != nil {
			return err
		}
		maps.DeleteFunc(msg.Header, func(key string, _ []string) bool { return strings.HasPrefix(key, "Nats-Expected-") })
	}
	b.Logger.Warn().Str("log_part", layout.PartOf(name)).Msg("a change was lost, probably in a power cut; restoring the previous value")
	return sp.Force(ctx, name, int64(msg.Size()+layout.EntryOverhead), func() error {
		_, err := b.conns.JS.PublishMsg(ctx, msg)
		return err
	})
}
