package logops

import (
	"context"
	"encoding/json"
	"errors"

	"github.com/wedsync/wedsync/cluster/journal/buckets"
	"github.com/wedsync/wedsync/cluster/stream"
)

// PutJSON stores a value in a bucket.
func PutJSON(ctx context.Context, b *buckets.Bucket, key string, value any) error {
	data, err := json.Marshal(value)
	if err == nil {
		_, err = b.Put(ctx, key, data)
	}
	return err
}

// Change replaces a key's value by the result of edit, unless that is nil, and starts again after a conflict. edit gets the
// zero Value for a missing key. The revision is 0 if nothing was stored.
func Change(ctx context.Context, b *buckets.Bucket, key string, edit func(stream.Value) ([]byte, error)) (revision uint64, err error) {
	for {
		stored, err := b.Get(ctx, key)
		if err != nil && !errors.Is(err, stream.ErrNotFound) {
			return 0, err
		}
		data, err := edit(stored)
		switch {
		case data == nil || err != nil:
			return 0, err
		case stored.Revision == 0:
			revision, err = b.Create(ctx, key, data)
		default:
			revision, err = b.Update(ctx, key, data, stored.Revision)
		}
		if !errors.Is(err, stream.ErrConflict) {
			return revision, err
		}
	}
}
