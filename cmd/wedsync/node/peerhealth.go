package node

import (
	"context"
	"encoding/json"
	"sync"
	"time"

	"github.com/wedsync/wedsync/cluster/job"
	"github.com/wedsync/wedsync/edge"
)

// troublesKind is the peer request that asks a node for its unhealthy components.
const troublesKind = "node.troubles"

// troublesWait is how long other nodes have to respond. It is short, so that a hung node does not delay the API
// request that needs the result.
const troublesWait = 250 * time.Millisecond

// answerTroubles starts to serve this node's health to other nodes.
func (n *Node) answerTroubles() {
	if n.peers != nil {
		n.peers.Handle(troublesKind, func(ctx context.Context, _ string, _ []byte) ([]byte, error) {
			return json.Marshal(troublesOf(n.server.Readiness(ctx)))
		})
	}
}

// troublesOf maps the name of each unhealthy component to its detail message.
func troublesOf(r edge.Readiness) map[string]string {
	all := map[string]string{}
	for name, c := range r.Components {
		if c.Status != "ok" {
			all[name] = c.Detail
		}
	}
	return all
}

// troubles returns the unhealthy components of each node. It omits nodes that do not respond.
func (n *Node) troubles(ctx context.Context) map[string]map[string]string {
	briefly, cancel := context.WithTimeout(ctx, troublesWait) // too short for this node's own checks of a busy log
	defer cancel()
	all := map[string]map[string]string{}
	var mu sync.Mutex
	add := func(node string, troubles map[string]string) {
		mu.Lock()
		defer mu.Unlock()
		all[node] = troubles
	}
	var asking job.Group
	asking.Go(func() error {
		add(n.cfg.Node.Name, troublesOf(n.server.Readiness(ctx)))
		return nil
	})
	if n.peers != nil {
		for _, name := range n.others().Others() {
			asking.Go(func() error {
				body, err := n.peers.Ask(briefly, name, troublesKind, nil)
				var troubles map[string]string
				if err == nil && json.Unmarshal(body, &troubles) == nil {
					add(name, troubles)
				}
				return nil
			})
		}
	}
	_ = asking.Wait() // the goroutines return no errors
	return all
}
