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

// follow runs the watch of the keys.
func (r *Keyring) follow(ctx context.Context, loaded func()) error {
	first, ready, newest := map[string]*held{}, false, uint64(0)
	return r.cfg.Bucket.WatchKeys(ctx, recordPrefix+">", func(c journal.Change) {
		if strings.HasSuffix(c.Key, usedSuffix) {
			if ready {
				r.takeUse(*r.held.Load(), c.Key, c.Data)
			} else {
				r.takeUse(first, c.Key, c.Data)
			}
			return
		}
		all := first
		if ready {
			all = maps.Clone(*r.held.Load())
		}
		r.take(all, c)
		if newest = c.Revision; ready {
			r.seen.reach(newest, func() { r.held.Store(&all) })
		}
	}, func() {
		ready = true
		r.seen.reach(newest, func() { r.held.Store(&first) })
		loaded()
	})
}

// take brings a change in. A key that cannot be read lets nobody in.
func (r *Keyring) take(all map[string]*held, c journal.Change) {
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
	if was != nil {
		k.used = was.used
	}
	all[id] = k
}

// progress is how far a watch has come.
type progress struct {
	closed <-chan struct{}

	mu       sync.Mutex
	revision uint64
	changed  chan struct{} // closed at the next change
}

func newProgress(closed <-chan struct{}) *progress {
	return &progress{closed: closed, changed: make(chan struct{})}
}

// reach notes that the watch has come to a revision, once apply has taken it in.
func (p *progress) reach(revision uint64, apply func()) {
	p.mu.Lock()
	defer p.mu.Unlock()
	apply()
	p.revision = max(p.revision, revision)
	close(p.changed)
	p.changed = make(chan struct{})
}

// await waits until done, and returns which revision the watch has come to then.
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

// readers are the nodes that follow the same bucket.
func (p *progress) readers(nodes journal.Nodes, kind string, log zerolog.Logger) *journal.Readers {
	return journal.NewReaders(nodes, kind, log, func(ctx context.Context, _ string, revision uint64) error {
		_, err := p.await(ctx, func(at uint64) bool { return at >= revision })
		return err
	})
}
