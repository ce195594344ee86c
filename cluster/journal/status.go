package journal

import (
	"context"
	"time"

	"github.com/wedsync/wedsync/cluster/job"
	"github.com/wedsync/wedsync/cluster/journal/layout"
	"github.com/wedsync/wedsync/cluster/journal/retention"
)

// Status is a snapshot of the log's state.
type Status struct {
	Epoch       string                `json:"epoch"`
	Store       string                `json:"store"` // directory or URL
	Mode        string                `json:"mode"`  // "standalone", "cluster" or "external"
	Streams     []layout.StreamStatus `json:"streams"`
	Shards      []ShardStatus         `json:"shards"`
	Retention   retention.Retention   `json:"retention"`
	DiskFree    int64                 `json:"diskFree,omitempty"` // free bytes on the embedded store's disk
	Undecodable uint64                `json:"undecodable"`        // stored messages that could not be decoded, since Open
	LiveMissed  uint64                `json:"liveMissed"`         // live entries dropped because a listener was too slow, since Open
}

// ShardStatus is the backlog of a shard, including work that was handed out but not yet acknowledged.
type ShardStatus struct {
	Shard       int    `json:"shard"`
	RouteLag    uint64 `json:"routeLag"`    // events
	DeliveryLag uint64 `json:"deliveryLag"` // deliveries in the work queue, excluding scheduled ones
}

// statusAtOnce is how many shards Status queries concurrently.
const statusAtOnce = 16

// Status returns the current state of the log. It takes a few milliseconds, so calling it once a second is fine.
func (j *Journal) Status(ctx context.Context) (Status, error) {
	s := Status{
		Epoch: j.Epoch(), Store: j.path, Mode: j.plan.Mode,
		Undecodable: j.conns.Undecodable.Load(), LiveMissed: j.hub.Dropped(),
		Shards: make([]ShardStatus, j.Shards()),
	}
	if j.Health.Disk != nil {
		s.DiskFree = j.Health.Disk.Available()
	}
	var err error
	if s.Streams, err = j.catalog.Statuses(ctx); err != nil {
		return Status{}, err
	}
	if s.Retention, err = j.Retention.Actual(ctx, time.Now()); err != nil {
		return Status{}, err
	}
	bundles := j.Routing.CachedBundles()
	g, asking := job.WithContext(ctx)
	g.SetLimit(statusAtOnce)
	for i := range s.Shards {
		g.Go(func() error {
			shard := &s.Shards[i]
			shard.Shard = i
			var err error
			if shard.RouteLag, err = j.Routing.RouteLag(asking, i, bundles); err == nil {
				shard.DeliveryLag, err = j.jet.CountFrom(asking, layout.Work, layout.WorkOf(i), 1)
			}
			return err
		})
	}
	if err := g.Wait(); err != nil {
		return Status{}, j.conns.Fail("reading the log's status", err)
	}
	return s, nil
}

// CaughtUp returns nil if this node's shards and watches have passed on everything that was written before the call.
// Otherwise the error names a message that is still unread. Events and queue entries count as passed on when the caller of
// NextEvents or NextQueued asks for more.
func (j *Journal) CaughtUp(ctx context.Context) error { return j.cursors.CaughtUp(ctx) }
