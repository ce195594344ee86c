package node

import (
	"context"
	"encoding/json"
	"sync"
	"time"

	"github.com/wedsync/wedsync/actors/monitoring/incidents"
	"github.com/wedsync/wedsync/cluster/job"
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
			return json.Marshal(n.ownTroubles(ctx))
		})
	}
}

// ownTroubles maps the name of each unhealthy component to its detail message.
func (n *Node) ownTroubles(ctx context.Context) map[string]string {
	all := map[string]string{}
	for name, c := range n.server.Readiness(ctx).Components {
		if c.Status != "ok" {
			all[name] = c.Detail
		}
	}
	if detail := n.Journal.Integrity.DamageTrouble(); detail != "" {
		all[incidents.DamageComponent] = detail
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
		add(n.cfg.Node.Name, n.ownTroubles(ctx))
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
