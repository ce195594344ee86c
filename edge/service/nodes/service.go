// Package nodes has the cluster's nodes, their actors and keys, and the backup of the log.
package nodes

import (
	"context"
	"io"
	"sync/atomic"

	"github.com/wedsync/wedsync/actors/metrics/observer"
	"github.com/wedsync/wedsync/actors/registry"
	"github.com/wedsync/wedsync/cluster"
	"github.com/wedsync/wedsync/cluster/journal"
	"github.com/wedsync/wedsync/cluster/journal/backup"
	"github.com/wedsync/wedsync/cluster/journal/nodehealth"
	"github.com/wedsync/wedsync/edge/op"
)

// Config holds the service's dependencies.
type Config struct {
	Node        string // this node's name
	Version     string
	Registry    *registry.Registry
	Log         Log
	Members     interface{ View() *cluster.View }
	ClusterKeys ClusterKeys // nil on a standalone node
	Audit       *op.Audit

	HasAnalytics func() bool
	// Drain hands this node's shards over to other nodes until it restarts. It returns when they can take over.
	Drain func(ctx context.Context) error
	// Actors lists the actors of the named nodes.
	Actors func(ctx context.Context, nodes []string, q observer.ActorQuery) observer.ActorList
	// Troubles returns why components are unhealthy, by node and component, as /readyz reports it.
	Troubles func(ctx context.Context) map[string]map[string]string
}

// Log is implemented by *journal.Journal.
type Log interface {
	Status(ctx context.Context) (journal.Status, error)
	Shards() int
	CoreNodes(ctx context.Context) ([]nodehealth.CoreNode, error)
	RemovePeer(ctx context.Context, name string) error
	Backup(ctx context.Context, online bool, create func(file string) (io.Writer, error), told func(backup.Progress)) error
}

// ClusterKeys manages the shared cluster keys on all nodes. *cluster.Rotation implements it.
type ClusterKeys interface {
	List(ctx context.Context) ([]cluster.NodeKeys, error)
	Add(ctx context.Context, k cluster.Key) ([]cluster.NodeKeys, error)
	Use(ctx context.Context, id string) ([]cluster.NodeKeys, error)
	Remove(ctx context.Context, id string) ([]cluster.NodeKeys, error)
}

// Service has the operations. Its fields are those that in-process callers use. It is safe for concurrent use.
type Service struct {
	Actors       op.Func[ActorFilter, observer.ActorList]
	Members      op.Func[op.None, op.Page[Member]]
	RemoveMember op.Action[MemberRef]
	Drain        op.Action[op.None]

	cfg       Config
	profiling atomic.Bool // a CPU profile or an execution trace is being recorded
}

// New declares the operations in set.
func New(set *op.Set, cfg Config) *Service {
	svc := &Service{cfg: cfg}
	svc.declareMembers(set.Under("cluster"))
	svc.declareActors(set.Under("cluster"))
	svc.declareClusterKeys(set.Under("cluster"))
	svc.declareAbout(set.Under("about"))
	svc.declareBackup(set.Under("about"))
	svc.declarePprof(set.Under("about"))
	return svc
}
