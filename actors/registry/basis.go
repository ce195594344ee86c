package registry

import (
	"context"
	"errors"
	"time"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/internal/shorthash"
	"github.com/wedsync/wedsync/cluster/backoff"
	"github.com/wedsync/wedsync/cluster/journal"
)

// A delivery carries a hash of what has entitled its integration to it: the mapping, the integration's owner and category, and the
// wedding's agency if that matters. While those are the same, it needs no further check. The hash depends only on contents, so it
// holds on every node and after a restart.

// SetBasis notes in a delivery that a match entitles its integration to it.
func (r *Registry) SetBasis(d *event.Delivery, m Match) {
	d.Mapping = m.Mapping
	d.Basis = r.basis(d, m.Entry, m.route)
}

// SameBasis reports whether what SetBasis has noted is unchanged for an integration. It uses only memory.
func (r *Registry) SameBasis(d *event.Delivery, e *Entry) bool {
	r.mu.RLock()
	route := r.index.mappings[d.Mapping]
	r.mu.RUnlock()
	return d.Basis == r.basis(d, e, route)
}

// basis returns the hash. The route may be nil. The caller must not hold r.mu.
func (r *Registry) basis(d *event.Delivery, e *Entry, route *route) uint32 {
	sum, agency := e.audience, r.AgencyOf(&e.Integration)
	if route != nil {
		sum += route.digest
		agency += route.agency
	}
	if weddings := r.weddings.Load(); agency != "" && weddings != nil {
		sum += shorthash.Number(agency, r.WeddingAgencyOn(d.Channel))
		for _, kind := range []event.IDKind{event.BareID, event.WeddingID, event.CoupleID} { // a delivery's ID has no kind
			sum += shorthash.Number(string(kind), (*weddings).AgencyOfNames([]event.WeddingName{{Kind: kind, ID: d.WeddingID}}))
		}
	}
	return uint32(sum)
}

// CatchUp waits until this node has applied the stored versions of a delivery's mapping and integration. Another node may have
// routed the delivery by newer ones than this node has.
func (r *Registry) CatchUp(ctx context.Context, d *event.Delivery) error {
	bucket, isLog := r.config.Store.Config.(logBucket)
	if !isLog {
		return nil
	}
	keys := []string{integrationPrefix + d.Integration}
	if d.Mapping != "" {
		keys = append(keys, mappingPrefix+d.Mapping)
	}
	for _, key := range keys {
		stored, err := bucket.Get(ctx, key)
		if err == nil {
			err = r.awaitRevision(ctx, recordKey{configBucket, key}, stored.Revision)
		}
		if err != nil && !errors.Is(err, journal.ErrNotFound) {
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
func (r *Registry) noteReplaced(key string) {
	r.replaced.RotateAt(replacementsKept)
	r.replaced.Put(key, time.Now())
}

// AwaitReplacement waits until the last change of a delivery's mapping or integration is old enough not to be half of a larger change.
func (r *Registry) AwaitReplacement(ctx context.Context, d *event.Delivery) error {
	r.mu.RLock()
	age := min(time.Since(r.replaced.Get(mappingPrefix+d.Mapping)), time.Since(r.replaced.Get(integrationPrefix+d.Integration)))
	r.mu.RUnlock()
	if age < replacementTime {
		backoff.Sleep(ctx, replacementTime-age)
	}
	return ctx.Err()
}
