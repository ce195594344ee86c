package node

import (
	"context"

	"github.com/wedsync/wedsync/edge/outbox/mirror"
)

// Mirror lets the external tests write as the outbox does, without a database.
func (n *Node) Mirror(ctx context.Context, w mirror.Writes) ([]error, error) {
	return n.api.Mirror.Apply(ctx, w)
}
