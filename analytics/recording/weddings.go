package recording

import (
	"context"
	"errors"
	"maps"
	"time"

	"github.com/wedsync/wedsync/analytics"
	"github.com/wedsync/wedsync/analytics/model"
	"github.com/wedsync/wedsync/cluster/backoff"
)

const (
	copyEvery  = 5 * time.Second
	restFactor = 20 // the pause after a copy is at least this many times as long as the copy
	// copyMaxAge is how long a copy is kept if nothing seems to have changed, or while the node is busy.
	copyMaxAge = time.Hour
)

// followWeddings keeps the copy of the weddings up to date until ctx is done.
func (b *Books) followWeddings(ctx context.Context) {
	var copied uint64
	var copiedNames map[string]analytics.Integration
	var copiedAt time.Time
	for rest := time.Second; backoff.Sleep(ctx, rest); {
		rest = copyEvery
		revision, err := b.of.cfg.WeddingsRevision(ctx)
		if err != nil || !b.recorder.Status().Connected {
			continue // the recorder reports outages
		}
		recent := time.Since(copiedAt) < copyMaxAge
		if recent && b.of.cfg.Busy() {
			continue
		}
		names := b.of.cfg.Names()
		if recent && revision == copied && maps.Equal(names, copiedNames) {
			continue
		}
		began := time.Now()
		if err := b.RefreshWeddings(ctx); err == nil {
			copied, copiedNames, copiedAt = revision, names, began
			rest = max(rest, restFactor*time.Since(began))
		} else if rest = time.Minute; ctx.Err() == nil {
			b.of.cfg.Logger.Warn().Err(err).Msg("cannot copy the weddings to ClickHouse; retrying in a minute")
		}
	}
}

// RefreshWeddings replaces the weddings and the integrations' names in ClickHouse.
func (b *Books) RefreshWeddings(ctx context.Context) error {
	return b.refresh(ctx, func(ctx context.Context) error { return b.CopyWeddings(ctx, b.of.cfg.Weddings) })
}

// RecopyWeddings replaces the outdated weddings and the integrations' names in ClickHouse. An erasure calls it last.
func (b *Books) RecopyWeddings(ctx context.Context, changes model.WeddingChanges) error {
	return b.refresh(ctx, func(ctx context.Context) error { return b.Store.RecopyWeddings(ctx, changes) })
}

// refresh owns a lease while it copies, so that a copy that began earlier on any node cannot restore erased data.
func (b *Books) refresh(ctx context.Context, copyWeddings func(context.Context) error) error {
	if err := b.of.copying.Acquire(ctx, 1); err != nil { // a lease does not exclude its own node
		return err
	}
	defer b.of.copying.Release(1)
	return b.of.cfg.Lead(ctx, "wedding-copy", func(ctx context.Context) error {
		return errors.Join(b.CopyIntegrations(ctx, b.of.cfg.Names()), copyWeddings(ctx))
	})
}
