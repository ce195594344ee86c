package access

import (
	"context"
	"fmt"
	"maps"
	"strings"
	"sync"

	"github.com/rs/zerolog"

	"github.com/wedsync/wedsync/cluster/journal"
)

// follow watches the bucket for key changes.
func (r *Keyring) follow(ctx context.Context, loaded func()) error {
	first, ready, newest := map[string]*cachedKey{}, false, uint64(0)
	return r.cfg.Bucket.WatchKeys(ctx, recordPrefix+">", func(c journal.Change) {
		if strings.HasSuffix(c.Key, usedSuffix) {
			if ready {
				r.applyUse(*r.cache.Load(), c.Key, c.Data)
			} else {
				r.applyUse(first, c.Key, c.Data)
			}
			return
		}
		all := first
		if ready {
			all = maps.Clone(*r.cache.Load())
		}
		r.applyChange(all, c)
		if newest = c.Revision; ready {
			r.seen.reach(newest, func() { r.cache.Store(&all) })
		}
	}, func() {
		ready = true
		r.seen.reach(newest, func() { r.cache.Store(&first) })
		loaded()
	})
}

// applyChange applies a bucket change to all. An unreadable key is treated as deleted.
func (r *Keyring) applyChange(all map[string]*cachedKey, c journal.Change) {
	id := strings.TrimPrefix(c.Key, recordPrefix)
	was := all[id]
	delete(all, id)
	if c.Deleted {
		return
	}
	k, err := decode(id, c.Data)
	if err != nil {
		r.cfg.Logger.Error().Err(err).Str("key", c.Key).Uint64("revision", c.Revision).Msg("a stored API key is unreadable; requests that use it are rejected")
		return
	}
	if k.revision = c.Revision; was != nil {
		k.used = was.used
	}
	all[id] = k
}

// progress tracks the latest bucket revision that a watch has applied.
type progress struct {
	closed <-chan struct{}

	mu       sync.Mutex
	revision uint64
	changed  chan struct{} // closed at the next change
}

// reach calls apply, records the revision and wakes the waiters.
func (p *progress) reach(revision uint64, apply func()) {
	p.mu.Lock()
	defer p.mu.Unlock()
	apply()
	p.revision = max(p.revision, revision)
	close(p.changed)
	p.changed = make(chan struct{})
}

// await waits until done returns true, and returns the revision at that point.
func (p *progress) await(ctx context.Context, done func(revision uint64) bool) (uint64, error) {
	for {
		p.mu.Lock()
		changed, revision, ok := p.changed, p.revision, done(p.revision)
		p.mu.Unlock()
		if ok {
			return revision, nil
		}
		select {
		case <-changed:
		case <-ctx.Done():
			return 0, fmt.Errorf("the change is stored, but this node has not applied it yet: %w", context.Cause(ctx))
		case <-p.closed:
			return 0, ErrClosed
		}
	}
}

// watcher owns the goroutines that keep a copy of a bucket's records in memory.
type watcher struct {
	cancel  context.CancelFunc
	watch   sync.WaitGroup
	seen    *progress        // how far the copy has followed the bucket
	readers *journal.Readers // waits on the other nodes that watch the same records
}

// start returns the context of the goroutines, which outlives ctx. kind names the records in requests between nodes.
func (w *watcher) start(ctx context.Context, nodes journal.Nodes, kind string, log zerolog.Logger) (watching context.Context) {
	watching, w.cancel = context.WithCancel(context.WithoutCancel(ctx))
	w.seen = &progress{closed: watching.Done(), changed: make(chan struct{})}
	w.readers = journal.NewReaders(nodes, kind, log, func(ctx context.Context, _ string, revision uint64) error {
		_, err := w.seen.await(ctx, func(at uint64) bool { return at >= revision })
		return err
	})
	return watching
}

// Close stops watching the log. It is safe to call more than once.
func (w *watcher) Close() {
	w.cancel()
	w.watch.Wait()
}
