package registry

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"strings"
	"sync"

	"github.com/wedsync/wedsync/cluster/journal/bus"
)

// replica is this node's copy of the two buckets. Its writes go to the log, and return once the copy has applied them.
type replica struct {
	config  Config
	open    context.Context // done after Close
	readers *bus.Readers

	mu       sync.RWMutex // guards the fields below
	index    *index
	problems map[recordKey]Problem
	applied  map[string]uint64 // the last revision received from each bucket's watch
	changed  chan struct{}     // closed and replaced by the next change
}

func (r *replica) init(open context.Context, config Config) {
	r.config, r.open = config, open
	r.index = newIndex(&r.config)
	r.problems = map[recordKey]Problem{}
	r.applied = map[string]uint64{}
	r.changed = make(chan struct{})
	r.readers = bus.NewReaders(config.Nodes, "registry.applied", config.Logger, func(ctx context.Context, bucket string, revision uint64) error {
		return r.awaitRevision(ctx, recordKey{bucket: bucket}, revision)
	})
}

// put writes a record to the config bucket and waits until it takes effect. Revision 0 replaces any stored record.
func (r *replica) put(ctx context.Context, key string, data []byte, revision uint64) (uint64, error) {
	if r.open.Err() != nil {
		return 0, fmt.Errorf("%s: %w", key, ErrClosed)
	}
	if revision > 0 {
		return r.swap(ctx, recordKey{configBucket, key}, data, revision)
	}
	revision, err := r.config.Store.Config.Put(ctx, key, data)
	if err != nil {
		return 0, storeError(key, err)
	}
	return revision, r.awaitAllNodes(ctx, recordKey{configBucket, key}, revision)
}

// swap replaces the given revision of a record, or creates the record if that is 0, and waits until the change takes effect.
func (r *replica) swap(ctx context.Context, key recordKey, data []byte, revision uint64) (uint64, error) {
	revision, err := replace(ctx, r.bucket(key), key.key, data, revision)
	if err != nil {
		return 0, err
	}
	return revision, r.awaitAllNodes(ctx, key, revision)
}

// replace is the write of swap.
func replace(ctx context.Context, bucket Bucket, key string, data []byte, revision uint64) (_ uint64, err error) {
	if revision == 0 {
		revision, err = bucket.Create(ctx, key, data)
	} else {
		revision, err = bucket.Update(ctx, key, data, revision)
	}
	if err != nil {
		return 0, storeError(key, err)
	}
	return revision, nil
}

// retry calls write until it has no conflict. write returns the revision of the record that it has tried to replace.
func (r *replica) retry(ctx context.Context, key recordKey, write func() (was uint64, err error)) error {
	for {
		if err := r.writable(key); err != nil {
			return err
		}
		was, err := write()
		if !errors.Is(err, ErrConflict) {
			return err
		}
		if err := r.awaitConflictingWrite(ctx, key, was); err != nil {
			return err
		}
	}
}

func (r *replica) bucket(key recordKey) Bucket {
	if key.bucket == secretsBucket {
		return r.config.Store.Secrets
	}
	return r.config.Store.Config
}

// awaitAllNodes waits until this node and all others have applied the given revision.
func (r *replica) awaitAllNodes(ctx context.Context, key recordKey, revision uint64) error {
	if err := r.awaitRevision(ctx, key, revision); err != nil {
		return err
	}
	r.awaitOtherNodes(ctx, key.bucket)
	return nil
}

// remove deletes a record, even an unreadable one, and waits until the deletion takes effect. It returns
// ErrNotFound if the record does not exist.
func (r *replica) remove(ctx context.Context, key recordKey) error {
	return r.removeAt(ctx, key, 0)
}

// removeAt is like remove, but returns ErrConflict unless the record has the given revision. Revision 0 matches any.
func (r *replica) removeAt(ctx context.Context, key recordKey, revision uint64) error {
	return r.removeFrom(ctx, r.bucket(key), key, revision)
}

// removeFrom is like removeAt, but writes through a view of the record's bucket.
func (r *replica) removeFrom(ctx context.Context, bucket Bucket, key recordKey, revision uint64) error {
	r.mu.RLock()
	was, tenant := r.revision(key), r.index.tenantOf(key)
	r.mu.RUnlock()
	switch {
	case r.open.Err() != nil:
		return fmt.Errorf("%s: %w", key.key, ErrClosed)
	case was == 0:
		return fmt.Errorf("%s: %w", key.key, ErrNotFound)
	case revision != 0 && was != revision:
		return fmt.Errorf("%s: %w", key.key, ErrConflict)
	}
	if err := deleteRecord(ctx, bucket, key.key, tenant, revision); err != nil {
		return storeError(key.key, err)
	}
	if err := r.await(ctx, func() bool { return r.revision(key) != was }); err != nil {
		return notVisibleError(key.key, err)
	}
	r.awaitOtherNodes(ctx, key.bucket)
	return nil
}

// awaitOtherNodes waits until the other nodes have caught up with this node's view of a bucket. An event that is
// published after a mapping was stored must be routed by that mapping, whichever node owns its channel.
func (r *replica) awaitOtherNodes(ctx context.Context, bucket string) {
	r.mu.RLock()
	revision := r.applied[bucket]
	r.mu.RUnlock()
	r.readers.Await(ctx, bucket, revision)
}

// await waits until done returns true. It calls done with r.mu held, initially and after each change.
func (r *replica) await(ctx context.Context, done func() bool) error {
	for {
		r.mu.RLock()
		over, changed := done(), r.changed
		r.mu.RUnlock()
		if over {
			return nil
		}
		select {
		case <-changed:
		case <-ctx.Done():
			return context.Cause(ctx)
		case <-r.open.Done():
			return ErrClosed
		}
	}
}

// awaitRevision waits until this node has applied the given revision.
func (r *replica) awaitRevision(ctx context.Context, key recordKey, revision uint64) error {
	if err := r.await(ctx, func() bool { return r.applied[key.bucket] >= revision }); err != nil {
		return notVisibleError(key.key, err)
	}
	return nil
}

// awaitConflictingWrite waits, after a conflict, until this node has applied the write that replaced revision was.
func (r *replica) awaitConflictingWrite(ctx context.Context, key recordKey, was uint64) error {
	if err := r.await(ctx, func() bool { return r.revision(key) != was }); err != nil {
		return fmt.Errorf("%s: %w: waiting for the other write: %w", key.key, ErrConflict, err)
	}
	return nil
}

// revision returns the last revision seen for key, or 0 if there is none. The caller must hold r.mu.
func (r *replica) revision(key recordKey) uint64 {
	if p, ok := r.problems[key]; ok {
		return p.Revision
	}
	if id, ok := strings.CutPrefix(key.key, mappingPrefix); ok {
		return cmp.Or(r.index.mappings[id], &route{}).mapping.Revision
	}
	if name, agency, _ := strings.Cut(key.key, "."); name == settingsKey {
		return cmp.Or(r.index.stored(agency), &Stored{}).revision
	}
	if id, ok := strings.CutPrefix(key.key, contactPrefix); ok && r.index.contacts[id] != nil {
		return r.index.contacts[id].Revision
	}
	s := cmp.Or(r.index.integrations[strings.TrimPrefix(key.key, integrationPrefix)], &slot{})
	if key.bucket == secretsBucket {
		return s.secretsRevision
	}
	return s.revision
}

// isStored reports whether there is a record under the key, readable or not.
func (r *replica) isStored(key recordKey) bool {
	r.mu.RLock()
	defer r.mu.RUnlock()
	return r.revision(key) != 0
}

// writable returns an error if the record under key is unreadable (see Problem). The index then holds an older
// version, which must not overwrite the stored one.
func (r *replica) writable(key recordKey) error {
	if r.open.Err() != nil {
		return fmt.Errorf("%s: %w", key.key, ErrClosed)
	}
	r.mu.RLock()
	defer r.mu.RUnlock()
	if p, bad := r.problems[key]; bad {
		return fmt.Errorf("%s: %s: %w", key.key, p.Reason, ErrConflict)
	}
	return nil
}
