// Package deps declares the dependencies that the services under actors/internal have in common.
package deps

import (
	"context"
	"time"

	"github.com/rs/zerolog"

	"github.com/wedsync/wedsync/actors/registry"
	"github.com/wedsync/wedsync/actors/routing"
	"github.com/wedsync/wedsync/cluster/journal"
)

// Asker sends a request to another node and returns its response.
type Asker interface {
	Ask(ctx context.Context, node, kind string, body []byte) ([]byte, error)
}

// Common is the part of a node's configuration that its services share. It does not change after construction.
type Common struct {
	Node       string // this node's name
	Journal    *journal.Journal
	Registry   *registry.Registry
	Router     *routing.Router
	Now        func() time.Time
	Log        zerolog.Logger
	Peers      Asker           // may be nil if OtherNodes returns no nodes
	OtherNodes func() []string // returns the other nodes that have shards assigned
}
