package node

import (
	"context"

	"github.com/wedsync/wedsync/actors"
)

// vendorNetwork is the node's way to the vendors. *delivery.Sender implements it.
type vendorNetwork interface {
	actors.Caller
	Connect(ctx context.Context, address string) error
}
