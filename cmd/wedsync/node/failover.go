package node

import "context"

// leaveFailedCores moves this node's connections away from each core node that gossip declares dead, until the node is closed.
func (n *Node) leaveFailedCores() {
	before := n.gossip.View()
	stop := n.gossip.Subscribe(func() {
		now := n.gossip.View()
		if _, running := now.Member(n.cfg.Node.Name); !running { // this node has left, and still needs the log to stop
			return
		}
		for _, m := range before.Members() {
			if _, alive := now.Member(m.Name); !alive && m.Endpoints.LogClients != "" {
				n.Journal.LeaveServer(m.Endpoints.LogClients)
			}
		}
		before = now
	})
	n.onClose(func(context.Context) { stop() })
}
