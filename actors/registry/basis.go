package registry

import (
	"context"
	"errors"
	"time"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/internal/collect"
	"github.com/wedsync/wedsync/actors/internal/shorthash"
	"github.com/wedsync/wedsync/cluster/backoff"
	"github.com/wedsync/wedsync/cluster/stream"
)

// Basis hashes what has entitled an integration to a delivery, which carries the hash: the mapping, the integration's owner and category, and the
// wedding's agency if that matters. While those are the same, it needs no further check. The hash depends only on contents, so it
// holds on every node and after a restart.
type Basis struct {
	r        *Registry
	replaced collect.Recent[string, time.Time] // when a record was last changed or deleted, by key; guarded by r.mu
}

// Set notes in a delivery that a match entitles its integration to it.
func (b *Basis) Set(d *event.Delivery, m Match) {
	d.Mapping = m.Mapping
	d.Basis = b.hash(d, m.Entry, m.route)
}

// Same reports whether what Set has noted is unchanged for an integration. It uses only memory.
func (b *Basis) Same(d *event.Delivery, e *Entry) bool {
	b.r.mu.RLock()
	route := b.r.index.mappings[d.Mapping]
	b.r.mu.RUnlock()
	return d.Basis == b.hash(d, e, route)
}

// hash returns the hash. The route may be nil. The caller must not hold r.mu.
func (b *Basis) hash(d *event.Delivery, e *Entry, route *route) uint32 {
	sum, agency := e.audience, b.r.Agencies.Of(&e.Integration)
	if route != nil {
		sum += route.digest
		agency += route.agency
	}
	if weddings := b.r.weddings.Load(); agency != "" && weddings != nil {
		sum += shorthash.Number(agency, b.r.Agencies.OfWeddingOn(d.Channel))
		for _, kind := range []event.IDKind{event.BareID, event.WeddingID, event.CoupleID} { // a delivery's ID has no kind
			sum += shorthash.Number(string(kind), (*weddings).AgencyOfNames([]event.WeddingName{{Kind: kind, ID: d.WeddingID}}))
		}
	}
	return uint32(sum)
}

// CatchUp waits until this node has applied the stored versions of a delivery's mapping and integration. Another node may have
// routed the delivery by newer ones than this node has.
func (b *Basis) CatchUp(ctx context.Context, d *event.Delivery) error {
	keys := []string{integrationPrefix + d.Integration}
	if d.Mapping != "" {
		keys = append(keys, mappingPrefix+d.Mapping)
	}
	for _, key := range keys {
		stored, err := b.r.config.Store.Config.Get(ctx, key)
		if err == nil {
			err = b.r.awaitRevision(ctx, recordKey{configBucket, key}, stored.Revision)
		}
		if err != nil && !errors.Is(err, stream.ErrNotFound) {
			return err
		}
	}
	return nil
}

// replacementTime is how long a change in several requests may take, such as deleting a mapping and storing its replacement.
const replacementTime = 5 * time.Second

// replacementsKept is the number of recent changes whose times are remembered at least.
const replacementsKept = 4096

// noteReplaced notes that a record has just been changed or deleted. The caller must hold r.mu.
func (b *Basis) noteReplaced(key string) {
	b.replaced.RotateAt(replacementsKept)
	b.replaced.Put(key, time.Now())
}

// AwaitReplacement waits until the last change of a delivery's mapping or integration is old enough not to be half of a larger change.
func (b *Basis) AwaitReplacement(ctx context.Context, d *event.Delivery) error {
	b.r.mu.RLock()
	age := min(time.Since(b.replaced.Get(mappingPrefix+d.Mapping)), time.Since(b.replaced.Get(integrationPrefix+d.Integration)))
	b.r.mu.RUnlock()
	if age < replacementTime {
		backoff.Sleep(ctx, replacementTime-age)
	}
	return ctx.Err()
}
