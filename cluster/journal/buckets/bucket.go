package buckets

import (
	"context"
	"errors"
	"fmt"
	"regexp"
	"sync/atomic"
	"time"

	"github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/jetstream"

	"github.com/wedsync/wedsync/cluster/journal/internal/disksync"
	"github.com/wedsync/wedsync/cluster/journal/internal/jsclient"
	"github.com/wedsync/wedsync/cluster/journal/layout"
	"github.com/wedsync/wedsync/cluster/stream"
)

// Bucket is a key-value store in the log. Keys consist of A-Za-z0-9 and -_/=. and must not start or end with a dot. It is safe
// for concurrent use.
type Bucket struct {
	set      *Set
	kv       jetstream.KeyValue
	inFlight *atomic.Int64 // bytes of the writes in progress that must leave the reserve free; shared by all views
	patient  bool
	reserved bool
	expires  time.Time // of the delete markers; zero for never
}

// Patient returns a view of the bucket whose calls wait and retry while the log is unavailable, as Append does.
// A retried Create or Update can fail with ErrConflict because its own first attempt succeeded.
func (b *Bucket) Patient() *Bucket {
	view := *b
	view.patient = true
	return &view
}

func (b *Bucket) call(ctx context.Context, do func(context.Context) error) error {
	return b.set.Space.WithEviction(ctx, layout.StreamOf(b.kv.Bucket()), func(ctx context.Context) error {
		switch {
		case b.patient:
			return b.set.Jet.Retrier.Write(ctx, do)
		case !b.set.Jet.Replicated():
			return do(ctx)
		case b.kv.Bucket() == layout.BucketShards, b.kv.Bucket() == layout.BucketRouted: // shards wait for these writes, and repeat them
			return b.set.Conns.UntilMoved(ctx, layout.StreamOf(b.kv.Bucket()), 0, do)
		}
		return b.set.Conns.UntilMoved(ctx, layout.StreamOf(b.kv.Bucket()), stream.TryTimeout, do)
	})
}

func (b *Bucket) fail(doing, key string, err error) error {
	return b.set.Jet.Fail(fmt.Sprintf("%s %s/%s", doing, b.kv.Bucket(), key), layout.WithFullPart(layout.StreamOf(b.kv.Bucket()), err))
}

// validKey matches the keys that nats.go accepts. Any other could contain a wildcard.
var validKey = regexp.MustCompile(`^[-/_=a-zA-Z0-9]+(\.[-/_=a-zA-Z0-9]+)*$`)

// Get returns the key's value, or ErrNotFound.
func (b *Bucket) Get(ctx context.Context, key string) (stream.Value, error) {
	if b.set.Jet.Replicated() && validKey.MatchString(key) { // another replica may be lagging or frozen
		return FromLeader(ctx, b, key)
	}
	var e jetstream.KeyValueEntry
	err := b.call(ctx, func(ctx context.Context) (err error) {
		e, err = b.kv.Get(ctx, key)
		return err
	})
	if err != nil {
		return stream.Value{}, b.fail("reading", key, err)
	}
	return stream.Value{Key: key, Data: e.Value(), Revision: e.Revision()}, nil
}

// FromLeader reads a key from the leader of the bucket's stream. It is not a method, because package journal exports those.
func FromLeader(ctx context.Context, b *Bucket, key string) (stream.Value, error) {
	m, err := b.set.Jet.GetFromLeader(ctx, layout.StreamOf(b.kv.Bucket()), jsclient.Last(layout.SubjectOf(b.kv.Bucket(), key)))
	if err == nil && len(m.Header) > 0 {
		var h nats.Header
		if h, err = nats.DecodeHeadersMsg(m.Header); err == nil && isDeletion(h) {
			err = jetstream.ErrKeyNotFound
		}
	}
	if err != nil {
		return stream.Value{}, b.fail("reading", key, err)
	}
	return stream.Value{Key: key, Data: m.Data, Revision: m.Seq}, nil
}

// isDeletion reports whether a message in a bucket's stream is a delete marker (see kv.go in nats.go).
func isDeletion(h nats.Header) bool {
	return h.Get("KV-Operation") != "" || h.Get("Nats-Marker-Reason") != ""
}

// Put sets the key's value unconditionally.
func (b *Bucket) Put(ctx context.Context, key string, data []byte) (revision uint64, err error) {
	err = b.write(ctx, key, len(data), b.replacing(key, &revision, func(ctx context.Context) (uint64, error) {
		return b.kv.Put(ctx, key, data)
	}))
	return revision, b.fail("writing", key, b.sync(ctx, revision, err))
}

// Create sets the value of a new key. It fails with ErrConflict if the key exists.
func (b *Bucket) Create(ctx context.Context, key string, data []byte) (revision uint64, err error) {
	err = b.write(ctx, key, len(data), b.replacing(key, &revision, func(ctx context.Context) (uint64, error) {
		return b.kv.Create(ctx, key, data)
	}))
	if errors.Is(err, jetstream.ErrKeyExists) {
		return 0, fmt.Errorf("creating %s/%s: %w: the key already exists", b.kv.Bucket(), key, stream.ErrConflict)
	}
	return revision, b.fail("creating", key, b.sync(ctx, revision, err))
}

// Update sets the key's value if the key is at the given revision. Otherwise it fails with ErrConflict.
func (b *Bucket) Update(ctx context.Context, key string, data []byte, revision uint64) (uint64, error) {
	before := revision
	err := b.write(ctx, key, len(data), b.replacing(key, &revision, func(ctx context.Context) (uint64, error) {
		return b.kv.Update(ctx, key, data, before)
	}))
	return revision, b.fail("updating", key, b.sync(ctx, revision, err))
}

// Delete removes the key and its value, even if the bucket is full. Deleting a missing key is not an error.
func (b *Bucket) Delete(ctx context.Context, key string) error {
	return b.delete(ctx, key, func(ctx context.Context) error { return b.kv.Delete(ctx, key) })
}

// DeleteWithNote is like Delete, but stores a short note in the delete marker. Watch reports the note as the data
// of the deletion.
func (b *Bucket) DeleteWithNote(ctx context.Context, key string, note []byte) error {
	return b.delete(ctx, key, b.marking(key, note))
}

// DeleteRevision is like DeleteWithNote, but fails with ErrConflict unless the key is at the given revision.
func (b *Bucket) DeleteRevision(ctx context.Context, key string, note []byte, revision uint64) error {
	return b.writeMarker(ctx, key, b.marking(key, note, jetstream.WithExpectLastSequencePerSubject(revision)))
}

// marking returns a function that publishes a delete marker with a note.
func (b *Bucket) marking(key string, note []byte, options ...jetstream.PublishOpt) func(context.Context) error {
	return func(ctx context.Context) error {
		marker := &nats.Msg{Subject: layout.SubjectOf(b.kv.Bucket(), key), Header: nats.Header{"KV-Operation": {"DEL"}}, Data: note}
		if !b.expires.IsZero() {
			marker.Header.Set(expiresHeader, b.expires.UTC().Format(time.RFC3339))
		}
		_, err := b.set.Conns.JS.PublishMsg(ctx, marker, options...)
		return err
	}
}

// delete calls mark, which writes the delete marker that watchers need. A missing key gets no marker if the marker
// could use up the reserve.
func (b *Bucket) delete(ctx context.Context, key string, mark func(context.Context) error) error {
	if b.keepsReserve(key) {
		switch _, err := FromLeader(ctx, b, key); {
		case errors.Is(err, stream.ErrNotFound): // a concurrent deletion may not be on disk yet
			return b.fail("deleting", key, b.sync(ctx, disksync.All, nil))
		case err != nil:
			return err
		}
	}
	return b.writeMarker(ctx, key, mark)
}

func (b *Bucket) writeMarker(ctx context.Context, key string, mark func(context.Context) error) error {
	err := b.force(ctx, int64(len(key)+layout.EntryOverhead), b.replacing(key, new(uint64), func(ctx context.Context) (uint64, error) {
		return disksync.All, mark(ctx)
	}))
	return b.fail("deleting", key, b.sync(ctx, disksync.All, err))
}

// replacing returns a function that calls write through Syncer.Replace, and stores its result in revision.
func (b *Bucket) replacing(key string, revision *uint64, write func(context.Context) (uint64, error)) func(context.Context) error {
	return func(ctx context.Context) (err error) {
		*revision, err = b.set.Syncer.Replace(ctx, layout.StreamOf(b.kv.Bucket()), layout.SubjectOf(b.kv.Bucket(), key), write)
		return err
	}
}

// sync completes a write that returned the given revision and error. If the write succeeded and the bucket is
// synced on demand, sync waits until the revision is on disk.
func (b *Bucket) sync(ctx context.Context, revision uint64, err error) error {
	if err != nil {
		return err
	}
	return b.set.Syncer.Stream(ctx, layout.StreamOf(b.kv.Bucket()), revision)
}
