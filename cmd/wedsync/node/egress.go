package node

import (
	"context"
	"slices"

	"github.com/wedsync/wedsync/actors"
	"github.com/wedsync/wedsync/cluster"
)

// vendorNetwork is the node's way to the vendors. *delivery.Sender implements it.
type vendorNetwork interface {
	actors.Caller
	Connect(ctx context.Context, address string) error
}

// successors returns the nodes that would own the shards without this node. For the only worker, those are the core nodes.
func (n *Node) successors() (names []string) {
	others := slices.DeleteFunc(n.members.View().Members(), func(m cluster.Member) bool { return m.Name == n.cfg.Node.Name })
	view := cluster.NewView(others...)
	for shard := range n.Journal.Shards() {
		if name := view.Owner(shard); name != "" && !slices.Contains(names, name) {
			names = append(names, name)
		}
	}
	return names
}
