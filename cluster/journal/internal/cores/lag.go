package cores

import (
	"context"
	"time"

	"github.com/nats-io/nats-server/v2/server"

	"github.com/wedsync/wedsync/cluster/journal/nodehealth"
)

// A returning node catches up on each stream separately, and the event log is not the slowest. Until it has finished, the
// loss of another node stops the writes to the remaining streams.

const (
	// lagsSubject, followed by a peer ID, is the subject on which that core node reports its followers' lags as JSON.
	lagsSubject = "cores.lags."
	lagsTimeout = 500 * time.Millisecond
	// usualLag is the number of entries by which a replica may trail a busy stream.
	usualLag = 100
)

// largeLags returns, by node, the largest unusual lag in the streams that the named node leads.
func largeLags(streams []server.StreamDetail, leader string) map[string]uint64 {
	lags := map[string]uint64{}
	for _, s := range streams {
		if s.Cluster == nil || s.Cluster.Leader != leader {
			continue
		}
		for _, r := range s.Cluster.Replicas {
			if r.Lag > usualLag {
				lags[r.Name] = max(lags[r.Name], r.Lag)
			}
		}
	}
	return lags
}

// lastLags serves lagsSubject. The result is up to checkEvery old.
func (a *Admin) lastLags([]byte) any {
	if s := a.lastCheck.Load(); s != nil {
		return s.lags
	}
	return nil
}

// addLags marks the nodes that are far behind in any of the leader's streams.
func (a *Admin) addLags(ctx context.Context, nodes []nodehealth.CoreNode, leader string) {
	var lags map[string]uint64
	_ = ask(ctx, a.Client.Query, lagsTimeout, lagsSubject+peerID(leader), "", &lags) // without a response, the lags stay unknown
	for i, n := range nodes {
		if lag := lags[n.Name]; lag > n.Lag {
			nodes[i].Current = false
			nodes[i].Lag = lag
		}
	}
}
