// Package buckets reads, writes and watches the log's key-value buckets. It starts no lasting goroutines; a watch runs on its
// caller's.
package buckets

import (
	"context"
	"fmt"
	"sync/atomic"
	"time"

	"github.com/nats-io/nats.go/jetstream"
	"github.com/rs/zerolog"

	"github.com/wedsync/wedsync/cluster/journal/internal/durability"
	"github.com/wedsync/wedsync/cluster/journal/internal/jsclient"
	"github.com/wedsync/wedsync/cluster/journal/internal/natsconn"
	"github.com/wedsync/wedsync/cluster/journal/internal/space"
	"github.com/wedsync/wedsync/cluster/journal/internal/unread"
	"github.com/wedsync/wedsync/cluster/journal/layout"
	"github.com/wedsync/wedsync/cluster/stream"
)

// Set has a node's open buckets. It is safe for concurrent use, except for Add.
type Set struct {
	Node      string
	Conns     *natsconn.Conns
	Jet       *jsclient.Client
	Space     *space.Manager
	Syncer    *durability.Syncer
	Cursors   *unread.Cursors
	Shards    func() layout.Shards   // known once the marker bucket has been read
	CutOff    func(node string) bool // reports whether a node has left the other core nodes
	ListEvery time.Duration          // replaces listEvery in tests
	Logger    zerolog.Logger

	open map[string]*Bucket
}

// Add adds an opened bucket.
func (s *Set) Add(kv jetstream.KeyValue) {
	if s.open == nil {
		s.open = map[string]*Bucket{}
	}
	s.open[kv.Bucket()] = &Bucket{set: s, kv: kv, inFlight: new(atomic.Int64)}
}

// Get returns the named bucket, or nil if it is not open.
func (s *Set) Get(name string) *Bucket { return s.open[name] }

// KV returns the named bucket, or ErrNotFound.
func (s *Set) KV(_ context.Context, bucket string) (*Bucket, error) {
	if b := s.Get(bucket); b != nil {
		return b, s.Conns.Alive()
	}
	return nil, fmt.Errorf("bucket %q: %w", bucket, stream.ErrNotFound)
}

// Keys lists a bucket's keys, until ctx is done. It is not a method, because package journal exports those.
func Keys(ctx context.Context, b *Bucket) (<-chan string, error) {
	keys, err := b.kv.ListKeys(ctx)
	if err != nil {
		return nil, b.fail("listing", "", err)
	}
	return keys.Keys(), nil
}
