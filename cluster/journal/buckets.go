package journal

import (
	"context"

	"github.com/wedsync/wedsync/cluster/journal/buckets"
)

// KV returns the named bucket, or ErrNotFound. The buckets are "config", "secrets", "seen" (entries expire after
// eight days) and "answers" (after one day). They keep only the latest value of each key. The buckets "clients"
// and "syncs" belong to Clients.
func (j *Journal) KV(ctx context.Context, bucket string) (*buckets.Bucket, error) {
	return j.Buckets.KV(ctx, bucket)
}
