package node

import (
	"context"
	"fmt"
	"strings"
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

// replicaTrouble describes the log's replicas that are offline or lagging. It returns "" if enough replicas are
// current.
func (n *Node) replicaTrouble(ctx context.Context) string {
	peers, err := n.Journal.Replicas(ctx)
	if err != nil {
		return err.Error()
	}
	var trouble []string
	whole := 0
	for _, p := range peers {
		switch {
		case !p.Online:
			trouble = append(trouble, fmt.Sprintf("%s has been offline for %v", p.Name, p.Active.Round(time.Second)))
		case !p.Copy:
		case !p.Current:
			trouble = append(trouble, fmt.Sprintf("%s is behind by %d entries", p.Name, p.Lag))
		default:
			whole++
		}
	}
	want := min(len(n.cfg.Cluster.Join), 3)
	if n.cfg.Log.URL != "" {
		want = len(peers)
	}
	if whole < want {
		return strings.Join(append([]string{fmt.Sprintf("%d of %d log replicas are up to date", whole, want)}, trouble...), "; ")
	}
	return ""
}
