package node

import (
	"context"
	"fmt"
	"time"

	"github.com/wedsync/wedsync/cluster"
)

// awaitCores blocks a core node that has no log data until enough other core nodes are visible. Otherwise a
// majority of empty nodes could create a new, empty log while the real one exists on nodes that are down.
func (n *Node) awaitCores(ctx context.Context) error {
	if n.gossip == nil || n.cfg.Log.AwaitRestore || !n.cfg.Cluster.roles().Has(cluster.Core) {
		return nil
	}
	changed := make(chan struct{}, 1)
	stop := n.members.Subscribe(func() {
		select {
		case changed <- struct{}{}:
		default:
		}
	})
	defer stop()
	say := time.NewTicker(5 * time.Second)
	defer say.Stop()
	for {
		why := cluster.CoresMissing(n.cfg.Node.Name, n.members.View().Members(), len(n.cfg.Cluster.Join))
		if why == "" {
			return nil
		}
		select {
		case <-changed:
		case <-say.C:
			n.log.Warn().Str("because", why).Msg("waiting for other core nodes before opening the log")
		case <-ctx.Done():
			return fmt.Errorf("log: %s: %w", why, ctx.Err())
		}
	}
}

// validateReplicas checks log.replicas for the embedded log.
func (c Config) validateReplicas(v *validator) {
	switch n := c.Log.Replicas; {
	case n == 0, c.Log.URL != "":
	case !c.Cluster.Enabled():
		v.wrong("log.replicas", n, "applies only to a cluster or an external log; remove the setting")
	case n != 3 && n != 5:
		v.wrong("log.replicas", n, "must be 3 or 5, or 0 for one replica on each core node")
	case c.Cluster.roles().Has(cluster.Core) && n > len(c.Cluster.Join):
		v.wrong("log.replicas", n, fmt.Sprintf("is more than the %d core nodes in cluster.join; list them all, or remove the setting", len(c.Cluster.Join)))
	}
}
