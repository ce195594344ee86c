package lease

import (
	"context"
	"errors"
	"time"

	"github.com/rs/zerolog"

	"github.com/wedsync/wedsync/cluster/stream"
)

// ErrLost means that a lease is permanently lost.
var ErrLost = errors.New("the lease was lost: another node may own it")

// Store is the key-value bucket in the log that stores the leases of all nodes.
type Store interface {
	Get(ctx context.Context, key string) (stream.Value, error)
	// Update fails with stream.ErrConflict unless the key is at the given revision. Revision 0 means that the
	// key must not exist.
	Update(ctx context.Context, key string, data []byte, revision uint64) (uint64, error)
	// Watch calls change for every existing key, then calls ready, then reports changes until ctx is done.
	Watch(ctx context.Context, change func(stream.Change), ready func()) error
}

// Config configures the leases of one node.
type Config struct {
	Store  Store
	Node   string          // unique name of this node
	TTL    time.Duration   // how long leases stay valid without a renewal
	Alone  bool            // no other node uses the store, so leases never expire
	Closed <-chan struct{} // closed when the log closes, which makes blocked calls fail
	Logger zerolog.Logger
	Clock  func() time.Duration // default: Uptime
}
