package registry

import (
	"context"
	"errors"
	"time"

	"github.com/wedsync/wedsync/cluster/journal/buckets"
	"github.com/wedsync/wedsync/cluster/stream"
)

// logBucket is a Bucket in the log, which keeps a reserve and lets delete markers expire.
type logBucket interface {
	Reserved() *buckets.Bucket
	ExpiringAt(time.Time) *buckets.Bucket
}

var _ logBucket = (*buckets.Bucket)(nil)

// fencedWrite is a write to the config bucket that fails if its key has been written or deleted since it was read.
// Bucket.Create is not enough for that, because it succeeds after another node has created and deleted the key.
type fencedWrite struct {
	key      recordKey
	last     uint64 // the result of lastWrite
	data     []byte // nil deletes the key
	reserved bool   // see buckets.Bucket.Reserved
	expiring bool   // the delete marker expires
}

// markerKeptFor is the life of an expiring delete marker. Within it, every node sees the deletion, and every wedding forgets the integration.
const markerKeptFor = 60 * 24 * time.Hour

// lastWrite returns the revision of a record or of its deletion, or 0 if the key was never used.
func (r *replica) lastWrite(key recordKey) uint64 {
	r.mu.RLock()
	defer r.mu.RUnlock()
	return r.lastWriteLocked(key)
}

func (r *replica) lastWriteLocked(key recordKey) uint64 {
	return max(r.revision(key), r.index.deletions[key.key])
}

// noteDeletion keeps the revision of each delete marker in the config bucket.
func (x *index) noteDeletion(bucket string, c stream.Change) {
	if bucket == configBucket && c.Deleted {
		x.deletions[c.Key] = c.Revision
	}
}

// writeAfter makes a write, and waits until this node has applied it. If it returns ErrConflict, this node has applied
// the other write.
func (r *replica) writeAfter(ctx context.Context, w fencedWrite) (uint64, error) {
	revision, err := r.sendFenced(ctx, w)
	if err != nil && !errors.Is(err, ErrConflict) {
		return 0, err
	}
	if failed := r.await(ctx, func() bool { return r.lastWriteLocked(w.key) > w.last }); failed != nil {
		return 0, notVisibleError(w.key.key, failed)
	}
	return revision, err
}

func (r *replica) sendFenced(ctx context.Context, w fencedWrite) (uint64, error) {
	bucket := r.config.Store.Config
	log, isLog := bucket.(logBucket)
	if w.data == nil {
		if isLog && w.expiring {
			bucket = log.ExpiringAt(r.config.Now().Add(markerKeptFor))
		}
		err := r.removeFrom(ctx, bucket, w.key, w.last)
		if errors.Is(err, ErrNotFound) {
			err = ErrConflict
		}
		return 0, err
	}
	if isLog && w.reserved {
		bucket = log.Reserved()
	}
	revision, err := bucket.Update(ctx, w.key.key, w.data, w.last)
	if errors.Is(err, stream.ErrConflict) && w.last != 0 && !r.isStored(w.key) { // the delete marker may have expired
		revision, err = bucket.Update(ctx, w.key.key, w.data, 0)
	}
	return revision, storeError(w.key.key, err)
}
