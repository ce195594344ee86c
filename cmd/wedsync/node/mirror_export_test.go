package node

import (
	"context"

	"github.com/wedsync/wedsync/edge/api"
)

// Mirror lets the external tests write as the outbox does, without a database.
func (n *Node) Mirror(ctx context.Context, w api.Writes) ([]error, error) {
	return n.api.Mirror(ctx, w)
}
