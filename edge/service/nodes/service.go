// Package nodes has the cluster's nodes, their actors and keys, and the backup of the log.
package nodes

import (
	"context"
	"io"
	"net/http"
	"sync/atomic"

	"github.com/wedsync/wedsync/actors/metrics/observer"
	"github.com/wedsync/wedsync/actors/registry"
	"github.com/wedsync/wedsync/cluster"
	"github.com/wedsync/wedsync/cluster/journal"
	"github.com/wedsync/wedsync/cluster/journal/backup"
	"github.com/wedsync/wedsync/cluster/journal/nodehealth"
	"github.com/wedsync/wedsync/edge/access"
	"github.com/wedsync/wedsync/edge/op"
	"github.com/wedsync/wedsync/edge/problem"
)

// Config holds the service's dependencies.
type Config struct {
	Node        string // this node's name
	Version     string
	Registry    *registry.Registry
	Log         Log
	Members     interface{ View() *cluster.View }
	ClusterKeys *cluster.Rotation // nil on a standalone node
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

// Service has the operations. Its fields are those that in-process callers use. It is safe for concurrent use.
type Service struct {
	Members      op.Func[op.None, op.Page[Member]]
	RemoveMember op.Action[MemberRef]
	Drain        op.Action[op.None]
	Actors       op.Func[ActorFilter, observer.ActorList]

	cfg       Config
	profiling atomic.Bool // a CPU profile or an execution trace is being recorded
}

// New declares the operations in set.
func New(set *op.Set, cfg Config) *Service {
	svc := &Service{cfg: cfg}
	r := set.Under("cluster")
	svc.Members = op.Add(r, "members", "GET /api/cluster/members", svc.listMembers, op.Needs(access.StatusRead),
		"List the nodes with their roles and status",
		op.Details("Returns this node's view. Nodes agree within a second of a change. A standalone node lists only itself."))
	svc.RemoveMember = op.AddAction(r, "remove-member", "DELETE /api/cluster/members/{name}", svc.removeMember, op.Needs(access.ClusterWrite),
		"Remove a core node that will not return", op.Responds(http.StatusNoContent),
		op.Details("The node's data is replicated to another core node that has no replica yet, if there is one. Stop the node before you remove it."))
	svc.Drain = op.AddAction(r, "drain", "POST /api/cluster/drain", svc.drain, op.Needs(access.ClusterWrite),
		"Hand over this node's shards to the other nodes", op.Responds(http.StatusNoContent),
		op.Details("Returns when the handover is complete, or 503 if it is still in progress. In that case, repeat the request. "+
			"The node keeps serving clients until it is stopped, and takes shards again after a restart."))

	svc.Actors = op.Add(r, "actors", "GET /api/actors", svc.listActors, op.Needs(access.StatusRead),
		"List the actors of all nodes, worst first",
		op.Details("Actors are sorted by state, then by restarts and mailbox depth. The list includes actors that are stuck or waiting for a restart. "+
			"Idle channels, weddings and integrations have no actor. The API key must have access to all owners and channels."))

	const again = " If a node does not respond, the response is 409 " + problem.NodesDiffer + " and names that node. The request is safe to retry."
	op.Add(r, "cluster-keys", "GET /api/cluster/keys", svc.clusterKeys, op.Needs(access.StatusRead),
		"List the ids of the cluster keys on each node", op.Details("A node that is listed without keys did not respond."))
	op.Add(r, "add-cluster-key", "POST /api/cluster/keys", svc.addClusterKey, op.Needs(access.ClusterWrite),
		"Add a cluster key to all nodes without using it yet", op.Details("Step 1 of 3 in rotating the cluster key without downtime."+again))
	op.Add(r, "use-cluster-key", "POST /api/cluster/keys/{id}/use", svc.useClusterKey, op.Needs(access.ClusterWrite),
		"Switch all nodes to a cluster key", op.Details("Step 2 of 3. Fails if any node does not have the key."+again))
	op.Add(r, "remove-cluster-key", "DELETE /api/cluster/keys/{id}", svc.removeClusterKey, op.Needs(access.ClusterWrite),
		"Remove a cluster key from all nodes", op.Details("Step 3 of 3. Fails if any node still uses the key."+again))

	r = set.Under("about")
	op.Add(r, "status", "GET /api/status", svc.status, op.Needs(access.StatusRead),
		"Get the status of the node and its log")
	op.Add(r, "master-key", "GET /api/master-key", svc.masterKey, op.Needs(access.StatusRead),
		"List the ids of the master keys that encrypt stored secrets, and which nodes have them")
	op.Add(r, "problems", "GET /api/problems", problems, op.Public(),
		"List error codes")

	op.AddRaw(r, "backup-log", "GET /api/log/backup", svc.backupLog, op.Needs(access.Admin),
		"Download a backup of the log while the node is running", op.Timeout(backupTimeout), op.Produces("multipart/mixed"),
		op.Details("Returns multipart/mixed with one part per file. The last part is manifest.json. If the backup fails, the last part is "+
			backupProblem+`, which describes the error. "wedsync log backup" saves the parts to a directory. Secrets stay encrypted.`))

	// The profiles are behind the key check. Package pprof also adds them to http.DefaultServeMux, which a node
	// never serves.
	op.AddRaw(r, "go-profile", "GET /api/debug/pprof/{name}", svc.goProfile, op.Needs(access.Admin),
		"Download a Go profile of this node", op.Timeout(pprofTimeout), op.Produces("application/octet-stream", "text/plain"),
		op.Details(`Read the result with "go tool pprof", or a trace with "go tool trace".`))
	return svc
}
