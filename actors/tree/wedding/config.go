package wedding

import (
	"context"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/wedsync/wedsync/actors/keeper"
)

// Config has the dependencies of a node's wedding actors. All fields are required.
type Config struct {
	// NewKeeper returns the Keeper of a wedding. epoch is the shard's lease epoch, or 0 if unsaved changes were lost.
	NewKeeper func(id string, epoch uint64) Keeper
	Actors    prometheus.Gauge // the number of actors in memory
}

// Keeper holds a stored wedding in memory. *keeper.Keeper implements it, and documents the methods.
type Keeper interface {
	Process(ctx context.Context, requests []keeper.Request) ([]keeper.Result, error)
	Flush(ctx context.Context) error
	Dirty() bool
	Calling() bool
	Newest() int64
}
