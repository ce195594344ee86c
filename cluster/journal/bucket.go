package journal

import (
	"context"
	"errors"
	"fmt"
	"strconv"

	"github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/jetstream"

	"github.com/wedsync/wedsync/cluster/stream"
)

// Bucket is a key-value store in the log. Keys consist of A-Za-z0-9 and -_/=. and must not start or end with a
// dot. It is safe for concurrent use.
type Bucket struct {
	j       *Journal
	kv      jetstream.KeyValue
	patient bool
}

// Patient returns a view of the bucket whose calls wait and retry while the log is unavailable, as Append does.
// A retried Create or Update can fail with ErrConflict because its own first attempt succeeded.
func (b *Bucket) Patient() *Bucket { return &Bucket{b.j, b.kv, true} }

func (b *Bucket) call(ctx context.Context, do func(context.Context) error) error {
	return b.j.withEviction(ctx, streamOf(b.kv.Bucket()), func(ctx context.Context) error {
		if !b.patient {
			return do(ctx)
		}
		return b.j.retrier.Write(ctx, do)
	})
}

type (
	// Value is an entry in a bucket.
	Value = stream.Value
	// Change is an update reported by Watch.
	Change = stream.Change
)

// KV returns the named bucket, or ErrNotFound. The buckets are "config", "secrets", "seen" (entries expire after
// eight days) and "answers" (after one day). They keep only the latest value of each key. The buckets "clients"
// and "syncs" have dedicated methods; see Client and Synced.
func (j *Journal) KV(_ context.Context, bucket string) (*Bucket, error) {
	if b := j.buckets[bucket]; b != nil {
		return b, j.alive()
	}
	return nil, fmt.Errorf("bucket %q: %w", bucket, ErrNotFound)
}

func (b *Bucket) fail(doing, key string, err error) error {
	return b.j.fail(fmt.Sprintf("%s %s/%s", doing, b.kv.Bucket(), key), err)
}

// Get returns the key's value, or ErrNotFound.
func (b *Bucket) Get(ctx context.Context, key string) (Value, error) {
	var e jetstream.KeyValueEntry
	err := b.call(ctx, func(ctx context.Context) (err error) {
		e, err = b.kv.Get(ctx, key)
		return err
	})
	if errors.Is(stream.KindOf(err), ErrNotFound) && b.j.replicated() { // the replica that responded may be lagging
		return b.ofLeader(ctx, key)
	}
	if err != nil {
		return Value{}, b.fail("reading", key, err)
	}
	return Value{Key: key, Data: e.Value(), Revision: e.Revision()}, nil
}

// ofLeader is like Get, but asks the leader of the bucket's stream.
func (b *Bucket) ofLeader(ctx context.Context, key string) (Value, error) {
	m, err := b.j.getFromLeader(ctx, streamOf(b.kv.Bucket()), `"last_by_subj":`+strconv.Quote(subjectOf(b.kv.Bucket(), key)))
	if err == nil && len(m.Header) > 0 {
		var h nats.Header
		if h, err = nats.DecodeHeadersMsg(m.Header); err == nil && isDeletion(h) {
			err = jetstream.ErrKeyNotFound
		}
	}
	if err != nil {
		return Value{}, b.fail("reading", key, err)
	}
	return Value{Key: key, Data: m.Data, Revision: m.Seq}, nil
}

// isDeletion reports whether a message in a bucket's stream is a delete marker (see kv.go in nats.go).
func isDeletion(h nats.Header) bool {
	return h.Get("KV-Operation") != "" || h.Get("Nats-Marker-Reason") != ""
}

// Put sets the key's value unconditionally.
func (b *Bucket) Put(ctx context.Context, key string, data []byte) (revision uint64, err error) {
	err = b.call(ctx, func(ctx context.Context) (err error) {
		revision, err = b.kv.Put(ctx, key, data)
		return err
	})
	return revision, b.fail("writing", key, err)
}

// Create sets the value of a new key. It fails with ErrConflict if the key exists.
func (b *Bucket) Create(ctx context.Context, key string, data []byte) (revision uint64, err error) {
	err = b.call(ctx, func(ctx context.Context) (err error) {
		revision, err = b.kv.Create(ctx, key, data)
		return err
	})
	if errors.Is(err, jetstream.ErrKeyExists) {
		return 0, fmt.Errorf("creating %s/%s: %w: the key already exists", b.kv.Bucket(), key, ErrConflict)
	}
	return revision, b.fail("creating", key, err)
}

// Update sets the key's value if the key is at the given revision. Otherwise it fails with ErrConflict.
func (b *Bucket) Update(ctx context.Context, key string, data []byte, revision uint64) (uint64, error) {
	before := revision
	err := b.call(ctx, func(ctx context.Context) (err error) {
		revision, err = b.kv.Update(ctx, key, data, before)
		return err
	})
	return revision, b.fail("updating", key, err)
}

// Delete removes the key and its value, even if the bucket is full. Deleting a missing key is not an error.
func (b *Bucket) Delete(ctx context.Context, key string) error {
	note := func(ctx context.Context) error { return b.kv.Delete(ctx, key) } // writes a delete marker for watchers
	err := b.call(ctx, note)
	if errors.Is(stream.KindOf(err), ErrFull) { // purge the value to make room for the marker
		if err = b.call(ctx, func(ctx context.Context) error { return b.purge(ctx, key) }); err == nil {
			err = b.call(ctx, note)
		}
	}
	return b.fail("deleting", key, err)
}

func (b *Bucket) purge(ctx context.Context, key string) error {
	s, err := b.j.js.Stream(ctx, streamOf(b.kv.Bucket()))
	if err != nil {
		return err
	}
	return s.Purge(ctx, jetstream.WithPurgeSubject(subjectOf(b.kv.Bucket(), key)))
}
