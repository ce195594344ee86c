package node

import (
	"context"
	"time"
)

// A worker that has had no valid leases for unreachablePolls polls in a row gives up its shards. That takes longer
// than an election, which affects all workers alike.
const (
	leasePollInterval = 500 * time.Millisecond
	unreachablePolls  = 20
)

// followLeases announces by gossip when this worker loses or regains access to the log. Otherwise a worker that still
// gossips would stay assigned to shards that it cannot own. It returns when ctx is done.
func (n *Node) followLeases(ctx context.Context) error {
	look := time.Tick(leasePollInterval)
	polls := 0
	if self, _ := n.members.View().Member(n.cfg.Node.Name); self.Failed { // announced before this job was restarted
		polls = unreachablePolls
	}
	for {
		select {
		case <-look:
		case <-ctx.Done():
			return nil
		}
		if n.Journal.Leases().Valid() { // every node competes for the leaders' leases, so it always renews
			if polls >= unreachablePolls {
				n.log.Info().Msg("this worker reaches the log again")
				n.warn("gossip", n.gossip.SetFailed(false))
			}
			polls = 0
		} else if polls++; polls == unreachablePolls {
			n.log.Error().Msg("this worker cannot reach the log; handing over its shards to other nodes")
			n.warn("gossip", n.gossip.SetFailed(true))
		}
	}
}
