package access

import (
	"context"
	"fmt"
	"maps"
	"strings"
	"sync"
	"sync/atomic"

	"github.com/rs/zerolog"

	"github.com/wedsync/wedsync/cluster/job"
	"github.com/wedsync/wedsync/cluster/journal/buckets"
	"github.com/wedsync/wedsync/cluster/journal/bus"
	"github.com/wedsync/wedsync/cluster/stream"
)

// maxWrites is the size of a replica's queue of background writes.
const maxWrites = 256

// replica keeps a copy of a bucket's records in memory. Their names are their bucket keys without the prefix.
type replica[T any] struct {
	bucket Bucket
	prefix string
	// decode reads a record that replaces was. If it returns false, the record is treated as deleted.
	decode func(name string, v stream.Value, was T) (T, bool)
	// absorb reports whether a value is not a record, and has been applied to one in place. It is optional.
	absorb func(all map[string]T, name string, data []byte) bool
	// expired selects the records that each change drops. It is optional.
	expired func(name string, record T) bool

	records atomic.Pointer[map[string]T] // copy-on-write
	writes  chan func(context.Context)
	readers *bus.Readers // waits on the other nodes that watch the same records
	cancel  context.CancelFunc
	closed  <-chan struct{}
	running sync.WaitGroup

	mu       sync.Mutex
	revision uint64        // the newest that has been applied
	changed  chan struct{} // closed at the next change
}

// open loads the records and follows them until Close. name identifies them in the list of jobs and in requests
// between nodes.
func (r *replica[T]) open(ctx context.Context, nodes bus.Nodes, name string, jobs *job.Supervisor, log zerolog.Logger) error {
	life, cancel := context.WithCancel(context.WithoutCancel(ctx)) //nolint:gosec // Close calls it
	r.cancel, r.closed, r.changed, r.writes = cancel, life.Done(), make(chan struct{}), make(chan func(context.Context), maxWrites)
	r.records.Store(&map[string]T{})
	r.readers = bus.NewReaders(nodes, "access."+name, log, func(ctx context.Context, _ string, revision uint64) error {
		_, err := r.await(ctx, func(at uint64) bool { return at >= revision })
		return err
	})
	r.running.Go(func() { jobs.Loop(life, name+"-writer", r.writeQueued) })
	err := buckets.Follow(ctx, life, &r.running, jobs.Watch(name+"-watch", r.follow))
	if err != nil {
		r.Close()
	}
	return err
}

// Close stops watching the log. It is safe to call more than once.
func (r *replica[T]) Close() {
	r.cancel()
	r.running.Wait()
}

// all returns the records by name. The caller must not modify the map.
func (r *replica[T]) all() map[string]T { return *r.records.Load() }

// applied returns the revision of the newest change that the records include.
func (r *replica[T]) applied() uint64 {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.revision
}

// later queues a write to the log. It returns false if the queue is full.
func (r *replica[T]) later(write func(context.Context)) bool {
	select {
	case r.writes <- write:
		return true
	default:
		return false
	}
}

// writeQueued makes the writes that later has queued, until ctx is done.
func (r *replica[T]) writeQueued(ctx context.Context) {
	for {
		select {
		case write := <-r.writes:
			write(ctx)
		case <-ctx.Done():
			return
		}
	}
}

// follow watches the bucket. It collects the initial records in one map, instead of copying it for each.
func (r *replica[T]) follow(ctx context.Context, loaded func()) error {
	initial, newest := map[string]T{}, uint64(0)
	return r.bucket.WatchKeys(ctx, r.prefix+">", func(c stream.Change) {
		name, current := strings.TrimPrefix(c.Key, r.prefix), initial
		if initial == nil {
			current = r.all()
		}
		if r.absorb != nil && r.absorb(current, name, c.Data) {
			return
		}
		if newest = c.Revision; initial != nil {
			r.apply(initial, name, c)
		} else {
			r.change(newest, func(all map[string]T) { r.apply(all, name, c) })
		}
	}, func() {
		r.change(newest, func(all map[string]T) { clear(all); maps.Copy(all, initial) })
		initial = nil
		loaded()
	})
}

func (r *replica[T]) apply(all map[string]T, name string, c stream.Change) {
	was := all[name]
	if delete(all, name); c.Deleted {
		return
	}
	if record, ok := r.decode(name, c.Value, was); ok {
		all[name] = record
	}
}

// change swaps in an edited copy of the records, and wakes the waiters. revision is 0 if this node anticipates a write.
func (r *replica[T]) change(revision uint64, edit func(map[string]T)) {
	r.mu.Lock()
	defer r.mu.Unlock()
	all := maps.Clone(r.all())
	if edit(all); r.expired != nil {
		maps.DeleteFunc(all, r.expired)
	}
	r.records.Store(&all)
	close(r.changed)
	r.revision, r.changed = max(r.revision, revision), make(chan struct{})
}

// await waits until done returns true, and returns the revision at that point.
func (r *replica[T]) await(ctx context.Context, done func(revision uint64) bool) (uint64, error) {
	for {
		r.mu.Lock()
		changed, revision, ok := r.changed, r.revision, done(r.revision)
		r.mu.Unlock()
		if ok {
			return revision, nil
		}
		select {
		case <-changed:
		case <-ctx.Done():
			return 0, fmt.Errorf("the change is stored, but this node has not applied it yet: %w", context.Cause(ctx))
		case <-r.closed:
			return 0, ErrClosed
		}
	}
}

// enforce waits until done returns true on this node, and then until the other nodes have caught up.
func (r *replica[T]) enforce(ctx context.Context, done func(revision uint64) bool) error {
	revision, err := r.await(ctx, done)
	if err == nil {
		r.readers.Await(ctx, "", revision)
	}
	return err
}
