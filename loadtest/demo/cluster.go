package demo

import (
	"context"
	"errors"
	"io"
	"net/http"
	"time"

	"github.com/wedsync/wedsync/loadtest/internal/must"
	"github.com/wedsync/wedsync/loadtest/nodeproc"
	"github.com/wedsync/wedsync/loadtest/rig"
	"github.com/wedsync/wedsync/loadtest/vendors"
)

// ClusterConfig configures RunCluster. Binary, Timeout and Out are required.
type ClusterConfig struct {
	Binary  string        // path of the wedsync binary
	Timeout time.Duration // for starting the cluster and playing the scenes
	Out     io.Writer     // receives the narration
	Colour  bool
	// Then is called after the last scene has passed, unless it is nil. The cluster stays up until it returns.
	Then func(ClusterResult, ClusterAccess) error
}

// ClusterResult is what RunCluster has observed.
type ClusterResult struct {
	Killed      string  `json:"killed"`      // the node that led the log
	Successor   string  `json:"successor"`   // the node that owned the wedding after the crash
	Events      int     `json:"events"`      // seen by the watching client
	Delivered   uint64  `json:"delivered"`   // according to ClickHouse
	Duplicates  int     `json:"duplicates"`  // arrived at a vendor again, with the same ID
	Corrections int     `json:"corrections"` // repeated a value under a new ID
	SuccessRate float64 `json:"success_rate"`
	InTimeRate  float64 `json:"in_time_rate"` // the share of the deliveries that met the latency objective
}

// ClusterAccess says how to reach the demo's cluster.
type ClusterAccess struct {
	URL, WebSocketURL string // of the edge node
	Key               string // API key
	Dir               string // has ClickHouse's data, and each node's data directory and log
	Wedding, Channel  string
	Ceremony          time.Time // after the last change
	OwnerPID          int       // the process of the node that owns the wedding
}

// RunCluster starts three core nodes, an edge node and ClickHouse, and kills the log's leader during a change. It returns an
// error unless every change reaches the client, the suppliers and ClickHouse. It leaves no processes or files behind.
func RunCluster(ctx context.Context, cfg ClusterConfig) (err error) {
	ctx, cancel := context.WithTimeout(ctx, cfg.Timeout)
	defer cancel()
	s := &clusterStage{}
	s.story = &story{out: cfg.Out, colour: cfg.Colour, seconds: true}
	s.Receipts = &Receipts{}
	if s.Vendors, err = vendors.StartAll(ctx, vendors.Config{Notify: s.Receipts.Add}); err != nil {
		return err
	}
	defer func() { err = errors.Join(err, s.Vendors.Close()) }()

	s.story.scene("1. Gossip", "three core nodes and an edge node find each other")
	s.cluster, err = rig.Install(ctx, rig.Config{Binary: cfg.Binary, Cores: 3, Isolated: true})
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, s.cluster.Close()) }()

	return s.within(ctx, func() {
		s.join()
		s.story.scene("2. Actors", "a wedding with three suppliers spreads over the nodes")
		s.plan()
		s.story.scene("3. Crash", "the node that leads the log dies in the middle of a change")
		s.crash()
		s.story.scene("4. Return", "the dead node starts again on its old data")
		s.rejoin()
		s.story.scene("5. Arrivals", "counted at the client and at the suppliers")
		s.countArrivals()
		s.story.scene("6. Objectives", "read back from ClickHouse")
		s.showObjectives()
		if cfg.Then != nil {
			must.Do(cfg.Then(s.outcome, s.access()))
		}
	})
}

// clusterStage holds the state of a running cluster demo. All its requests go to the edge node.
type clusterStage struct {
	stage

	cluster *rig.Installation
	shard   int      // the wedding's
	changes []change // accepted so far
	outcome ClusterResult
}

func (s *clusterStage) access() ClusterAccess {
	return ClusterAccess{
		URL: s.Node.URL, WebSocketURL: s.webSocketURL(), Key: s.Node.Key, Dir: s.cluster.Dir,
		Wedding: clusterWedding, Channel: clusterChannel, Ceremony: s.changes[len(s.changes)-1].ceremony,
		OwnerPID: s.ownerOf(s.shard).PID(),
	}
}

// pollInterval is the pause before the cluster is asked again.
const pollInterval = 100 * time.Millisecond

// retry repeats idempotent requests while the cluster is unavailable, as it is during an election.
func (s *clusterStage) retry(requests func()) {
	for {
		err := must.Catch(requests)
		if err == nil {
			return
		}
		if isRefusal(err) || nodeproc.Sleep(s.Ctx, pollInterval) != nil {
			must.Do(err)
		}
	}
}

// isRefusal reports whether a request would fail again if it were repeated.
func isRefusal(err error) bool {
	response, ok := errors.AsType[*nodeproc.StatusError](err)
	return ok && response.Status < http.StatusInternalServerError
}

func (s *clusterStage) get(path string, out any) {
	s.retry(func() { s.call(http.MethodGet, path, nil, out) })
}
