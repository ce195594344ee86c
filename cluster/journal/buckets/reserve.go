package buckets

import (
	"context"
	"errors"
	"fmt"
	"strings"

	"github.com/nats-io/nats.go/jetstream"

	"github.com/wedsync/wedsync/cluster/journal/internal/jsclient"
	"github.com/wedsync/wedsync/cluster/journal/layout"
	"github.com/wedsync/wedsync/cluster/stream"
)

// A bucket that cannot evict keeps a reserve, so that access can be revoked when the bucket is full. Deletions,
// writes that do not grow a value and writes through [Bucket.Reserved] may use the reserve. If the reserve is
// used up too, or an earlier release filled it, such a write enlarges the bucket.

// Reserved returns a view of the bucket whose writes succeed even if the bucket is full. Use it only for records
// whose number an owner cannot raise, such as an admin's revocations and the state of alerts.
func (b *Bucket) Reserved() *Bucket {
	view := *b
	view.reserved = true
	return &view
}

// Size returns the bucket's size limit in bytes.
func (b *Bucket) Size(ctx context.Context) (size int64, err error) {
	info, err := b.info(ctx)
	return info.Config.MaxBytes, b.set.Jet.Fail("reading the size of "+b.kv.Bucket(), err)
}

// info returns the state of the bucket's stream. It asks again if the leader does not respond in time.
func (b *Bucket) info(ctx context.Context) (info jetstream.StreamInfo, err error) {
	err = b.set.Jet.Retrier.Read(ctx, stream.TryTimeout, func(ctx context.Context) error {
		answer, err := b.set.Jet.AskLeader(ctx, "INFO."+layout.StreamOf(b.kv.Bucket()), "")
		if err != nil {
			return err
		}
		return jsclient.DecodeResponse(answer, &info)
	})
	return info, err
}

// keepsReserve reports whether ordinary writes to the key must leave the reserve free.
func (b *Bucket) keepsReserve(key string) bool {
	switch b.kv.Bucket() {
	case layout.BucketConfig, layout.BucketSecrets:
		return true
	case layout.BucketAnswers:
		return strings.Contains(key, ".") // other keys are evictable
	}
	return false
}

// write calls do, which stores size bytes under the key, unless that would take space from the reserve.
func (b *Bucket) write(ctx context.Context, key string, size int, do func(context.Context) error) error {
	need := int64(len(key) + size + layout.EntryOverhead)
	switch {
	case b.reserved:
		return b.force(ctx, need, do)
	case !b.keepsReserve(key):
		return b.call(ctx, do)
	}
	inFlight := b.inFlight.Add(need)
	defer b.inFlight.Add(-need)
	replaces := false
	err := b.call(ctx, func(ctx context.Context) error {
		asking, cancel := context.WithTimeout(ctx, jsclient.Timeout)
		defer cancel()
		info, err := b.info(asking)
		if err != nil {
			return err
		}
		if limit := info.Config.MaxBytes; limit <= 0 || int64(info.State.Bytes)+inFlight <= limit-limit/layout.ReserveShare {
			return do(ctx)
		}
		old, err := FromLeader(ctx, b, key)
		if err != nil && !errors.Is(err, stream.ErrNotFound) {
			return err
		}
		if replaces = err == nil && size <= len(old.Data); replaces {
			return nil
		}
		return fmt.Errorf("%w: the remaining space is reserved for revocations and alerts, so %w", stream.ErrFull, &layout.FullError{Part: b.kv.Bucket()})
	})
	if replaces {
		return b.force(ctx, need, do)
	}
	return err
}

// force is like call, but enlarges a full bucket by at least need bytes.
func (b *Bucket) force(ctx context.Context, need int64, do func(context.Context) error) error {
	return b.set.Space.Force(ctx, layout.StreamOf(b.kv.Bucket()), need, func() error { return b.call(ctx, do) })
}
