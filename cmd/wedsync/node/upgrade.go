package node

import (
	"context"
	"fmt"
	"strings"

	"github.com/wedsync/wedsync/cluster/upgrade"
)

// upgradeGate returns the gate for the cluster's nodes, or nil on a single node.
func (n *Node) upgradeGate() *upgrade.Gate {
	if n.peers == nil {
		return nil
	}
	return upgrade.NewGate(n.runningNodes)
}

// runningNodes lists the members that have finished starting.
func (n *Node) runningNodes() (nodes []upgrade.Node) {
	for _, m := range n.members.View().Members() {
		if m.Endpoints.Peers != "" {
			nodes = append(nodes, upgrade.Node{Name: m.Name, Level: upgrade.Level(m.Level)})
		}
	}
	return nodes
}

// membersByRelease returns the members that can run beside this node, and those that are too old. Both include starting nodes.
func (n *Node) membersByRelease() (supported, old []string) {
	if n.gossip == nil {
		return nil, nil
	}
	for _, m := range n.gossip.View().Members() {
		if upgrade.Level(m.Level) < upgrade.After475938d1 {
			old = append(old, m.Name)
		} else {
			supported = append(supported, m.Name)
		}
	}
	return supported, old
}

// oldMembersError returns the reason why this node cannot run beside some old members, or nil if there are none.
func oldMembersError(old []string) error {
	if len(old) == 0 {
		return nil
	}
	return fmt.Errorf("this release cannot run beside %s, whose release is older than 1.8 (commit efdd5517); "+
		"first upgrade all nodes to 1.8 and then to this release, or stop all nodes and start them with this release (docs/operate/upgrade.md)",
		strings.Join(old, ", "))
}

// refuseOldMembers fails if a member is too old to run beside this node.
func (n *Node) refuseOldMembers(context.Context) error {
	_, old := n.membersByRelease()
	return oldMembersError(old)
}

// releaseTrouble names the members that are too old to run beside this node, or returns "" if there are none.
func (n *Node) releaseTrouble(ctx context.Context) string {
	if err := n.refuseOldMembers(ctx); err != nil {
		return err.Error()
	}
	return ""
}
