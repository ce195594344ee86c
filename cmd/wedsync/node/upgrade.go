package node

import (
	"context"
	"errors"
	"strings"

	"github.com/wedsync/wedsync/cluster/peers"
	"github.com/wedsync/wedsync/cluster/upgrade"
)

// upgradeGate returns the gate for the cluster's nodes, or nil on a single node.
func (n *Node) upgradeGate() *upgrade.Gate {
	if n.peers == nil {
		return nil
	}
	return upgrade.NewGate(n.runningNodes, n.probeLevel)
}

// runningNodes lists the members that have finished starting.
func (n *Node) runningNodes() (nodes []upgrade.Node) {
	for _, m := range n.members.View().Members() {
		if m.Endpoints.Peers != "" {
			nodes = append(nodes, upgrade.Node{Name: m.Name, Incarnation: m.Incarnation, Level: upgrade.Level(m.Level)})
		}
	}
	return nodes
}

// 6fb8f1f3 and 84fabde1 gossip the same metadata and handle the same kinds of requests, but only 84fabde1 knows the
// wedding command "merge". Both fields of the probe have the wrong type, so neither release runs it. Each names the
// first field that it knows in its error.
const (
	probeKind = "actors.wedding"
	probeBody = `{"command":{"merge":0,"prune":0}}`
)

// probeLevel is an upgrade.Probe.
func (n *Node) probeLevel(ctx context.Context, node string) (upgrade.Level, error) {
	_, err := n.peers.Ask(ctx, node, probeKind, []byte(probeBody))
	rejects := func(field string) bool { return err != nil && strings.Contains(err.Error(), "/command/"+field) }
	switch {
	case rejects("merge"):
		return upgrade.After6fb8f1f3, nil
	case rejects("prune"), errors.Is(err, peers.ErrUnsupported): // 5b36841 has no weddings
		return upgrade.Earliest, nil
	}
	return upgrade.Unannounced, err
}
