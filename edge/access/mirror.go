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
	"github.com/wedsync/wedsync/cluster/journal"
)

// maxWrites is the size of a mirror's queue of background writes.
const maxWrites = 256

// mirror keeps a copy of a bucket's records in memory. Their names are their bucket keys without the prefix.
type mirror[T any] struct {
	bucket Bucket
	prefix string
	// decode reads a record that replaces was. If it returns false, the record is treated as deleted.
	decode func(name string, v journal.Value, was T) (T, bool)
	// absorb reports whether a value is not a record, and has been applied to one in place. It is optional.
	absorb func(all map[string]T, name string, data []byte) bool
	// expired selects the records that each change drops. It is optional.
	expired func(name string, record T) bool

	records atomic.Pointer[map[string]T] // copy-on-write
	writes  chan func(context.Context)
	readers *journal.Readers // waits on the other nodes that watch the same records
	cancel  context.CancelFunc
	closed  <-chan struct{}
	running sync.WaitGroup

	mu       sync.Mutex
	revision uint64        // the newest that has been applied
	changed  chan struct{} // closed at the next change
}

// open loads the records and follows them until Close. name identifies them in the list of jobs and in requests
// between nodes.
func (m *mirror[T]) open(ctx context.Context, nodes journal.Nodes, name string, jobs *job.Supervisor, log zerolog.Logger) error {
	life, cancel := context.WithCancel(context.WithoutCancel(ctx)) //nolint:gosec // Close calls it
	m.cancel, m.closed, m.changed, m.writes = cancel, life.Done(), make(chan struct{}), make(chan func(context.Context), maxWrites)
	m.records.Store(&map[string]T{})
	m.readers = journal.NewReaders(nodes, "access."+name, log, func(ctx context.Context, _ string, revision uint64) error {
		_, err := m.await(ctx, func(at uint64) bool { return at >= revision })
		return err
	})
	m.running.Go(func() { jobs.Loop(life, name+"-writer", m.writeQueued) })
	err := journal.Follow(ctx, life, &m.running, jobs.Watch(name+"-watch", m.follow))
	if err != nil {
		m.Close()
	}
	return err
}

// Close stops watching the log. It is safe to call more than once.
func (m *mirror[T]) Close() {
	m.cancel()
	m.running.Wait()
}

// all returns the records by name. The caller must not modify the map.
func (m *mirror[T]) all() map[string]T { return *m.records.Load() }

// applied returns the revision of the newest change that the records include.
func (m *mirror[T]) applied() uint64 {
	m.mu.Lock()
	defer m.mu.Unlock()
	return m.revision
}

// later queues a write to the log. It returns false if the queue is full.
func (m *mirror[T]) later(write func(context.Context)) bool {
	select {
	case m.writes <- write:
		return true
	default:
		return false
	}
}

// writeQueued makes the writes that later has queued, until ctx is done.
func (m *mirror[T]) writeQueued(ctx context.Context) {
	for {
		select {
		case write := <-m.writes:
			write(ctx)
		case <-ctx.Done():
			return
		}
	}
}

// follow watches the bucket. It collects the initial records in one map, instead of copying it for each.
func (m *mirror[T]) follow(ctx context.Context, loaded func()) error {
	initial, newest := map[string]T{}, uint64(0)
	return m.bucket.WatchKeys(ctx, m.prefix+">", func(c journal.Change) {
		name, current := strings.TrimPrefix(c.Key, m.prefix), initial
		if initial == nil {
			current = m.all()
		}
		if m.absorb != nil && m.absorb(current, name, c.Data) {
			return
		}
		if newest = c.Revision; initial != nil {
			m.apply(initial, name, c)
		} else {
			m.change(newest, func(all map[string]T) { m.apply(all, name, c) })
		}
	}, func() {
		m.change(newest, func(all map[string]T) { clear(all); maps.Copy(all, initial) })
		initial = nil
		loaded()
	})
}

func (m *mirror[T]) apply(all map[string]T, name string, c journal.Change) {
	was := all[name]
	if delete(all, name); c.Deleted {
		return
	}
	if record, ok := m.decode(name, c.Value, was); ok {
		all[name] = record
	}
}

// change swaps in an edited copy of the records, and wakes the waiters. revision is 0 if this node anticipates a write.
func (m *mirror[T]) change(revision uint64, edit func(map[string]T)) {
	m.mu.Lock()
	defer m.mu.Unlock()
	all := maps.Clone(m.all())
	if edit(all); m.expired != nil {
		maps.DeleteFunc(all, m.expired)
	}
	m.records.Store(&all)
	close(m.changed)
	m.revision, m.changed = max(m.revision, revision), make(chan struct{})
}

// await waits until done returns true, and returns the revision at that point.
func (m *mirror[T]) await(ctx context.Context, done func(revision uint64) bool) (uint64, error) {
	for {
		m.mu.Lock()
		changed, revision, ok := m.changed, m.revision, done(m.revision)
		m.mu.Unlock()
		if ok {
			return revision, nil
		}
		select {
		case <-changed:
		case <-ctx.Done():
			return 0, fmt.Errorf("the change is stored, but this node has not applied it yet: %w", context.Cause(ctx))
		case <-m.closed:
			return 0, ErrClosed
		}
	}
}

// enforce waits until done returns true on this node, and then until the other nodes have caught up.
func (m *mirror[T]) enforce(ctx context.Context, done func(revision uint64) bool) error {
	revision, err := m.await(ctx, done)
	if err == nil {
		m.readers.Await(ctx, "", revision)
	}
	return err
}
