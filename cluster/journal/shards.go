package journal

import (
	"context"

	"github.com/wedsync/wedsync/cluster/journal/layout"
	"github.com/wedsync/wedsync/cluster/journal/shards"
	"github.com/wedsync/wedsync/cluster/lease"
)

// Shard takes over shard n under its lease. Work that was handed out earlier but not acknowledged is redelivered
// first, in order. Any earlier Shard for n from this journal is closed. It fails with ErrLost if the lease is
// not valid, and with ErrUnavailable if the log does not respond in time.
func (j *Journal) Shard(ctx context.Context, n int, lease *lease.Lease) (*shards.Shard, error) {
	return j.shards.TakeOver(ctx, n, lease)
}

// LastSeen returns a sequence that the event stream has recently reached, if this node has a shard. It makes no request.
func (j *Journal) LastSeen() uint64 { return j.shards.LastSeen() }

// Leases returns this node's lease manager. The first call starts it.
func (j *Journal) Leases() *lease.Leases {
	j.mu.Lock()
	defer j.mu.Unlock()
	if j.leases == nil {
		j.leases = lease.New(lease.Config{
			Store: j.Buckets.Get(layout.BucketShards), Node: j.cfg.Node, TTL: j.cfg.LeaseTTL, Alone: j.plan.Alone(), Closed: j.life.Done(),
			Logger: j.log.With().Str("component", "leases").Logger(),
		})
	}
	return j.leases
}
