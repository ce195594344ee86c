// Package deps has the dependencies that the services under actors share.
package deps

import (
	"context"
	"time"

	"github.com/rs/zerolog"

	"github.com/wedsync/wedsync/actors/registry"
	"github.com/wedsync/wedsync/actors/routing"
	"github.com/wedsync/wedsync/cluster/clock"
	"github.com/wedsync/wedsync/cluster/journal/buckets"
	"github.com/wedsync/wedsync/cluster/journal/logparts"
	"github.com/wedsync/wedsync/cluster/peers/remote"
)

// Common is the part of a node's configuration that its services share. It does not change after construction.
type Common struct {
	Node       string // this node's name
	Journal    *logparts.Log
	Registry   *registry.Registry
	Router     *routing.Router
	Clock      *clock.Clock // runs the timers and loops
	Now        func() time.Time
	Log        zerolog.Logger
	Peers      remote.Asker    // may be nil if OtherNodes returns no nodes
	OtherNodes func() []string // returns the other nodes that have shards assigned
}

// LoopName returns the name under which the clock knows this node's instance of a loop that every node runs.
func (c *Common) LoopName(loop string) string { return loop + " on " + c.Node }

// Seen returns the bucket whose entries expire after eight days.
func (c *Common) Seen() *buckets.Bucket { return c.bucket("seen") }

// ConfigBucket returns the bucket that has the configuration.
func (c *Common) ConfigBucket() *buckets.Bucket { return c.bucket("config") }

func (c *Common) bucket(name string) *buckets.Bucket {
	b, _ := c.Journal.KV(context.Background(), name) // the bucket's own methods report a closed log
	return b
}
