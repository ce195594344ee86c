// Package offsets stores how far the events of each shard are routed, and the backlog of events that the weddings may lack.
// It has one goroutine for each open Progress, and one for all of them.
package offsets

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"strconv"
	"sync"
	"time"

	"github.com/nats-io/nats.go/jetstream"
	"github.com/rs/zerolog"
	"golang.org/x/sync/singleflight"

	"github.com/wedsync/wedsync/cluster/journal/buckets"
	"github.com/wedsync/wedsync/cluster/journal/internal/debounce"
	"github.com/wedsync/wedsync/cluster/journal/internal/durability"
	"github.com/wedsync/wedsync/cluster/journal/internal/jsclient"
	"github.com/wedsync/wedsync/cluster/journal/internal/space"
	"github.com/wedsync/wedsync/cluster/journal/layout"
	"github.com/wedsync/wedsync/cluster/journal/logerr"
	"github.com/wedsync/wedsync/cluster/lease"
	"github.com/wedsync/wedsync/cluster/progress"
	"github.com/wedsync/wedsync/cluster/stream"
)

// Store has the routing offsets of all shards. It is safe for concurrent use.
type Store struct {
	Life     context.Context // ends when the log is closed
	Jet      *jsclient.Client
	JS       jetstream.JetStream
	Bucket   *buckets.Bucket // the routed bucket
	Space    *space.Manager
	Syncer   *durability.Syncer
	Shards   layout.Shards
	Replicas int
	Path     string // for error messages
	Logger   zerolog.Logger

	bundler      *offsetSaver       // written by Start only
	offsetRounds debounce.Rounds    // when the shards write their own keys
	sealing      singleflight.Group // see sealBundle
	backlogMu    sync.Mutex         // serializes this node's changes of the backlog
}

// The routed bucket has a key for each shard, with its offset. In format 2, that key can also refer to a bundle, in which the
// shard's leaseholder saves the later offsets of all its shards with one write (saver.go).
//
// Every write is a compare-and-swap. A takeover first seals the bundle and then rewrites the shard's key, so the previous
// leaseholder can change neither. The new leaseholder thus resumes from the latest offset that any reader has seen. A leaseholder that closes
// a shard leaves the final offset in the shard's key, without a reference, so a handover seals nothing.

// bundlePrefix, followed by a random ID, is the key of a bundle.
const bundlePrefix = "bundle."

// bundleRef says where a shard's later offsets are. The zero value means that there are none.
type bundleRef struct {
	Bundle string `json:"bundle,omitempty"`
	Slot   uint64 `json:"slot,omitempty"` // a bundle never reuses one
}

// shardOffset is the value of a shard's key. Its V is the log's format, so an earlier release cannot take the shard over.
type shardOffset struct {
	progress.Mark
	bundleRef
}

// bundle is the value of a bundle's key.
type bundle struct {
	Offsets map[uint64]json.RawMessage `json:"marks,omitempty"` // by slot
	Sealed  bool                       `json:"sealed,omitempty"`
}

func (m shardOffset) encode() []byte {
	data, _ := json.Marshal(m) // numbers and strings always encode
	return data
}

func (b bundle) encode() []byte {
	data, _ := json.Marshal(b) // the offsets are valid JSON
	return data
}

// Decode decodes the value of a shard's key.
func Decode(data []byte) (m shardOffset, err error) {
	m.Mark, err = progress.Decode(data)
	switch {
	case m.V > layout.Format:
		err = fmt.Errorf("%w: version %d", logerr.ErrNewer, m.V)
	case errors.Is(err, progress.ErrInvalid):
		err = fmt.Errorf("%w: %w", logerr.ErrForeign, err)
	case err == nil:
		err = json.Unmarshal(data, &m.bundleRef)
	}
	return m, err
}

// readRouted reads a key of the routed bucket from the leader. The sequence is 0 if the key does not exist.
func (st *Store) readRouted(ctx context.Context, key string) (jsclient.Message, error) {
	return st.Jet.Find(ctx, layout.StreamOf(layout.BucketRouted), jsclient.Last(layout.SubjectOf(layout.BucketRouted, key)))
}

// swapRouted writes a key of the routed bucket, and updates revision. It fails with ErrLost if another node has changed the key.
func (st *Store) swapRouted(ctx context.Context, key string, data []byte, revision *uint64) error {
	return stream.Bounded(ctx, SaveTimeout, func(ctx context.Context) error {
		written, err := st.Bucket.Update(ctx, key, data, *revision)
		if errors.Is(err, stream.ErrConflict) { // an earlier attempt may have succeeded without a response
			var v jsclient.Message
			if v, err = st.readRouted(ctx, key); err == nil && !bytes.Equal(v.Data, data) {
				err = lease.ErrLost
			}
			written = v.Seq
		}
		if err == nil {
			*revision = written
		}
		return err
	})
}

// readShardKey returns the value of a shard's key and its revision. If there is none, the revision is 0.
func (st *Store) readShardKey(ctx context.Context, shard int) (m shardOffset, revision uint64, err error) {
	v, err := st.readRouted(ctx, strconv.Itoa(shard))
	if err != nil || v.Seq == 0 {
		return shardOffset{Next: 1}, 0, err
	}
	m, err = Decode(v.Data)
	return m, v.Seq, err
}

// readBundle returns a bundle and its revision. A missing bundle is empty.
func (st *Store) readBundle(ctx context.Context, id string) (b bundle, revision uint64, err error) {
	v, err := st.readRouted(ctx, bundlePrefix+id)
	if err == nil && v.Seq > 0 {
		err = json.Unmarshal(v.Data, &b)
	}
	return b, v.Seq, err
}

// bundleSource returns the bundle with an ID. It is safe for concurrent use.
type bundleSource func(ctx context.Context, id string) (bundle, error)

// CachedBundles returns a source that reads each bundle once, for one pass over the shards.
func (st *Store) CachedBundles() bundleSource {
	var mu sync.Mutex
	cache := map[string]bundle{}
	return func(ctx context.Context, id string) (bundle, error) {
		mu.Lock()
		defer mu.Unlock()
		if b, ok := cache[id]; ok {
			return b, nil
		}
		b, _, err := st.readBundle(ctx, id)
		if err == nil {
			cache[id] = b
		}
		return b, err
	}
}

// sealBundle is a bundleSource that first makes the bundle final. A failed node's shards are taken over concurrently, so
// concurrent calls share their requests, which no single caller can cancel.
func (st *Store) sealBundle(_ context.Context, id string) (bundle, error) {
	result, err, _ := st.sealing.Do(id, func() (any, error) {
		ctx, cancel := context.WithTimeout(st.Life, TakeOverTry)
		defer cancel()
		for {
			b, revision, err := st.readBundle(ctx, id)
			if err != nil || b.Sealed {
				return b, err
			}
			b.Sealed = true
			if _, err := st.Bucket.Reserved().Update(ctx, bundlePrefix+id, b.encode(), revision); !errors.Is(err, stream.ErrConflict) {
				return b, err
			}
		}
	})
	b, _ := result.(bundle)
	return b, err
}

// Read returns a shard's latest offset, and the revision of the shard's key. If there is no offset, the revision is 0.
func (st *Store) Read(ctx context.Context, shard int) (progress.Mark, uint64, error) {
	return st.readOffsetFrom(ctx, shard, st.CachedBundles())
}

// readOffsetFrom does the work of Read with the given source of bundles.
func (st *Store) readOffsetFrom(ctx context.Context, shard int, bundles bundleSource) (progress.Mark, uint64, error) {
	m, revision, err := st.readShardKey(ctx, shard)
	if err != nil || m.Bundle == "" {
		return m.Mark, revision, err
	}
	b, err := bundles(ctx, m.Bundle)
	if later := b.Offsets[m.Slot]; err == nil && later != nil {
		m, err = Decode(later)
	}
	return m.Mark, revision, err
}

// RemoveUnusedBundles removes the bundles to which no shard refers, for example after a node has stopped. It removes only
// the revisions from before it read the shards, so it cannot remove an offset that is valid.
func (st *Store) RemoveUnusedBundles(ctx context.Context) error {
	unused, err := st.Bundles(ctx)
	if err != nil {
		return err
	}
	for shard := 0; shard < int(st.Shards) && len(unused) > 0; shard++ {
		m, _, err := st.readShardKey(ctx, shard)
		if err != nil {
			return err
		}
		delete(unused, m.Bundle)
	}
	for _, m := range unused {
		if err := st.Syncer.DropReplaced(ctx, layout.StreamOf(layout.BucketRouted)); err != nil { // or a power cut could restore a reference
			return err
		}
		if err := st.Space.PurgeSubject(ctx, layout.StreamOf(layout.BucketRouted), m.Subject, m.Seq+1); err != nil {
			return err
		}
	}
	return nil
}

// Bundles reads all bundles from the leader, and returns them by ID.
func (st *Store) Bundles(ctx context.Context) (map[string]jsclient.Message, error) {
	return st.Jet.LastOfEach(ctx, layout.StreamOf(layout.BucketRouted), layout.SubjectOf(layout.BucketRouted, bundlePrefix))
}

// TakeOverTry is the timeout of one attempt to take over a shard. The log never responds to a request that it got
// during an election.
const TakeOverTry = 2 * time.Second
