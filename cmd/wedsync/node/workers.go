package node

import (
	"context"
	"strings"
)

// workerTrouble explains why this worker gets no shards although it is up. It returns "" if nothing prevents it.
func (n *Node) workerTrouble(context.Context) string {
	old := n.members.View().PredatesWorkers()
	if len(old) == 0 {
		return ""
	}
	return "workers own no shards until these nodes are upgraded to a release that knows the worker role: " + strings.Join(old, ", ")
}
