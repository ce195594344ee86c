package backend

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"strings"
	"time"

	"github.com/nats-io/nats.go/jetstream"

	"github.com/wedsync/wedsync/cluster/journal/internal/assets"
	"github.com/wedsync/wedsync/cluster/journal/internal/natsconn"
	"github.com/wedsync/wedsync/cluster/journal/layout"
	"github.com/wedsync/wedsync/cluster/journal/logerr"
	"github.com/wedsync/wedsync/cluster/stream"
)

// JetStream leaves requests unanswered when several nodes create and update a stream concurrently. The nodes of an
// external log therefore take turns, through a key in the marker bucket. The turn only avoids wasted attempts: each step
// of the setup is also safe if another node takes it at the same time.

// setupTimeout limits one turn. A turn that lasts longer belongs to a dead node, and another node takes it.
const setupTimeout = 20 * time.Second

// setupTurn is the turn of another node, as this node last saw it.
type setupTurn struct {
	revision uint64
	since    time.Time
}

// OpenAssets opens the streams and buckets of an external log, and creates or upgrades them if necessary. Several
// nodes may call it concurrently.
func (b *External) OpenAssets(ctx context.Context) error {
	if !b.Plan.Distributed() {
		return b.Catalog.Ensure(ctx)
	}
	var other setupTurn
	return b.persist(ctx, func() error {
		err := stream.Bounded(ctx, setupTimeout, func(ctx context.Context) error {
			if err := stream.Bounded(ctx, natsconn.UseTimeout, b.Catalog.MakeMarkerBucket); err != nil {
				return err
			}
			err := stream.Bounded(ctx, natsconn.UseTimeout, b.Catalog.Use)
			if err == nil {
				err = b.checkReplicaCount(ctx)
			}
			if errors.Is(err, stream.ErrNotFound) || errors.Is(err, jetstream.ErrStreamNotFound) || errors.Is(err, jetstream.ErrBucketNotFound) {
				return b.setUp(ctx, &other)
			}
			return err
		})
		return b.placementError(err)
	})
}

// checkReplicaCount fails with ErrNotFound if a stream has fewer replicas than the configuration.
func (b *External) checkReplicaCount(ctx context.Context) error {
	return stream.Bounded(ctx, natsconn.UseTimeout, func(ctx context.Context) error {
		for _, name := range append(layout.AllStreams(), layout.StreamOf(layout.BucketMarker)) {
			s, err := b.conns.JS.Stream(ctx, name)
			if err != nil {
				return logerr.WithRemedy(b.Path, fmt.Errorf("stream %s: %w", name, err))
			}
			if s.CachedInfo().Config.Replicas < b.Plan.Replicas {
				return fmt.Errorf("%d replicas of %s: %w", b.Plan.Replicas, name, stream.ErrNotFound)
			}
		}
		return nil
	})
}

// setUp creates or upgrades the assets. It fails with ErrConflict if it is another node's turn.
func (b *External) setUp(ctx context.Context, other *setupTurn) error {
	bucket := b.Catalog.Buckets.Get(layout.BucketMarker)
	turn, err := bucket.Get(ctx, assets.SetupKey)
	switch {
	case errors.Is(err, stream.ErrNotFound):
		_, err = bucket.Create(ctx, assets.SetupKey, []byte(b.conns.ID))
	case err != nil:
	case string(turn.Data) == b.conns.ID, turn.Revision == other.revision && time.Since(other.since) > cmp.Or(b.CreateFallback, setupTimeout):
		_, err = bucket.Update(ctx, assets.SetupKey, []byte(b.conns.ID), turn.Revision)
	default:
		if turn.Revision != other.revision {
			*other = setupTurn{turn.Revision, time.Now()}
		}
		err = fmt.Errorf("another node is setting up the log: %w", stream.ErrConflict)
	}
	if err != nil {
		return err
	}
	defer func() { // if this fails, the turn times out
		_ = stream.Bounded(context.WithoutCancel(ctx), natsconn.UseTimeout, func(ctx context.Context) error { return bucket.Delete(ctx, assets.SetupKey) })
	}()
	if err := b.Catalog.Ensure(ctx); err != nil {
		return err
	}
	return b.raiseMarkerReplicas(ctx)
}

// raiseMarkerReplicas gives the marker bucket the configured number of replicas.
func (b *External) raiseMarkerReplicas(ctx context.Context) error {
	s, err := b.conns.JS.Stream(ctx, layout.StreamOf(layout.BucketMarker))
	if err == nil && s.CachedInfo().Config.Replicas < b.Plan.Replicas {
		c := s.CachedInfo().Config
		c.Replicas = b.Plan.Replicas
		_, err = b.conns.JS.UpdateStream(ctx, c)
	}
	if err != nil {
		return logerr.WithRemedy(b.Path, fmt.Errorf("bucket %s: %w", layout.BucketMarker, err))
	}
	return nil
}

// placementError marks err as final if the servers have too little storage for a stream. An account cannot see that
// limit beforehand.
func (b *External) placementError(err error) error {
	api, ok := errors.AsType[*jetstream.APIError](err)
	unrelated := !ok || api.ErrorCode != logerr.CodeNoPeers
	if unrelated || !strings.Contains(api.Description, "insufficient storage") {
		return err
	}
	return logerr.Store(b.Path, logerr.FinalError{Err: fmt.Errorf("%w: %w", stream.ErrFull, api)}, "raise max_file_store on the NATS servers, or lower log.maxStore")
}
