package main

import (
	"fmt"
	"slices"

	"github.com/wedsync/wedsync/loadtest/internal/must"
	"github.com/wedsync/wedsync/loadtest/rig"
)

// trio is a cluster of three nodes on this machine.
type trio []*node

func (b *bench) startTrio() trio { return b.startCluster(3) }

// join starts a node with the given role in the trio's cluster, and waits until it is ready.
func (t trio) join(name, role string) *node {
	n := &node{Node: must.Get(t[0].cluster.Add(name, role)), bench: t[0].bench, cluster: t[0].cluster}
	n.restart()
	return n
}

// leader returns the index of the node that leads the log.
func (t trio) leader() int {
	nodes := t[0].cluster.Nodes
	return slices.Index(nodes, must.Get(rig.Leader(t[0].Ctx, nodes...)))
}

// clusterDeliveries compares three nodes with one node, using one integration and 1,000 events in flight. A
// third setup, three nodes that only store events, gives the upper bound for faster delivery.
func clusterDeliveries(b *bench) []row {
	runs := b.inTurns(b.scaled(windowEvents), 1000, b.one(1), b.three(1), b.three(0))
	compared := func(t windowResult) string { return fmt.Sprintf("%v; %.2f of one node's rate", t, t.rate/runs[0].rate) }
	return []row{
		{"one node, 1 integration, 1000 in flight", runs[0].String(), ""},
		{"three nodes, same load", compared(runs[1]), ""},
		{"three nodes that store the events and deliver none", compared(runs[2]), ""},
	}
}
