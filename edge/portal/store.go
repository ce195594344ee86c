package portal

import (
	"context"
	"encoding/json"
	"errors"
	"strings"

	"github.com/wedsync/wedsync/cluster/journal"
	"github.com/wedsync/wedsync/cluster/journal/buckets"
	"github.com/wedsync/wedsync/cluster/journal/logops"
	"github.com/wedsync/wedsync/cluster/stream"
)

// read decodes a key's value and returns its revision, even if the value is invalid. A missing key has the revision 0.
func read(ctx context.Context, bucket *buckets.Bucket, key string, into any) (revision uint64, err error) {
	value, err := bucket.Get(ctx, key)
	if err == nil {
		return value.Revision, json.Unmarshal(value.Data, into)
	}
	if errors.Is(err, journal.ErrNotFound) {
		return 0, nil
	}
	return 0, err
}

// modify applies edit to a key's value, or to the zero value, and stores the result if edit returns true. After a concurrent
// update, it tries again.
func modify[T any](ctx context.Context, bucket *buckets.Bucket, key string, edit func(*T) (bool, error)) (value *T, err error) {
	_, err = logops.Change(ctx, bucket, key, func(stored stream.Value) ([]byte, error) {
		value = new(T)
		if err := json.Unmarshal(stored.Data, value); err != nil && stored.Revision > 0 {
			return nil, err
		}
		if changed, err := edit(value); err != nil || !changed {
			return nil, err
		}
		return json.Marshal(value)
	})
	return value, err
}

// each calls do for every value whose key has the prefix, and passes the rest of the key.
func each(ctx context.Context, bucket *buckets.Bucket, prefix string, do func(id string, data []byte) error) error {
	all, err := bucket.List(ctx, prefix+"*")
	for _, value := range all {
		err = errors.Join(err, do(strings.TrimPrefix(value.Key, prefix), value.Data))
	}
	return err
}
