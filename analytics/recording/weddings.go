package recording

import (
	"context"
	"time"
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
	var copiedAt time.Time
	for rest := time.Second; ; {
		select {
		case <-time.After(rest):
		case <-ctx.Done():
			return
		}
		rest = copyEvery
		revision, err := b.of.cfg.WeddingsRevision(ctx)
		if err != nil || !b.recorder.Status().Connected {
			continue // the recorder reports outages
		}
		if time.Since(copiedAt) < copyMaxAge && (revision == copied || b.of.cfg.Busy()) {
			continue
		}
		began := time.Now()
		if err := b.RefreshWeddings(ctx); err == nil {
			copied, copiedAt, rest = revision, began, max(rest, restFactor*time.Since(began))
		} else if rest = time.Minute; ctx.Err() == nil {
			b.of.cfg.Logger.Warn().Err(err).Msg("cannot copy the weddings to ClickHouse; retrying in a minute")
		}
	}
}

// RefreshWeddings replaces the weddings in ClickHouse with the stored ones. An erasure calls it last. It owns a lease
// meanwhile, so that a copy that began earlier on any node cannot bring back what was erased.
func (b *Books) RefreshWeddings(ctx context.Context) error {
	if err := b.of.copying.Acquire(ctx, 1); err != nil { // a lease does not exclude its own node
		return err
	}
	defer b.of.copying.Release(1)
	return b.of.cfg.Lead(ctx, "wedding-copy", func(ctx context.Context) error { return b.CopyWeddings(ctx, b.of.cfg.Weddings) })
}
