package keeper

import (
	"context"
	"sync"

	"github.com/wedsync/wedsync/cluster/stream"
)

// readCacheBytes is the size at which a readCache takes no further weddings.
const readCacheBytes = 64 << 20

// readCache has the stored weddings that one request has read. They are encoded, because each reader may change its copy.
type readCache struct {
	mu     sync.Mutex
	stored map[string]stream.Value
	bytes  int
}

type readCacheKey struct{}

// WithReadCache returns a context in which [Service.Read] gets each wedding from the log only once. It is for a request
// that changes nothing and waits for no change.
func WithReadCache(ctx context.Context) context.Context {
	return context.WithValue(ctx, readCacheKey{}, &readCache{stored: map[string]stream.Value{}})
}

// fetch returns a stored wedding from the context's cache, or else from the log.
func (st *Store) fetch(ctx context.Context, key string) (stream.Value, error) {
	cache, ok := ctx.Value(readCacheKey{}).(*readCache)
	if !ok {
		return st.journal.Weddings().Get(ctx, key)
	}
	if stored, ok := cache.get(key); ok {
		return stored, nil
	}
	stored, err := st.journal.Weddings().Get(ctx, key)
	if err == nil {
		cache.put(key, stored)
	}
	return stored, err
}

func (c *readCache) get(key string) (stream.Value, bool) {
	c.mu.Lock()
	defer c.mu.Unlock()
	stored, ok := c.stored[key]
	return stored, ok
}

func (c *readCache) put(key string, stored stream.Value) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.bytes < readCacheBytes {
		c.stored[key] = stored
		c.bytes += len(stored.Data)
	}
}
