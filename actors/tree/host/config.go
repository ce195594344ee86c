package host

import (
	"context"
	"time"

	"github.com/wedsync/wedsync/actors/tree"
	"github.com/wedsync/wedsync/actors/tree/shard"
	"github.com/wedsync/wedsync/cluster/journal/logparts"
)

// Config has the host's dependencies. All fields are required.
type Config struct {
	Runtime   *tree.Runtime
	Workers   *tree.Workers // they claim and release the shards
	Directory *tree.Directory
	Journal   *logparts.Log
	Shard     shard.Config
	Timeout   time.Duration // how long calls in flight may take when a shard moves to another node

	// AwaitLoaded returns when the node has loaded the data that a shard's actors read from memory.
	AwaitLoaded func(context.Context) error
}
