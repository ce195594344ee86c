package nodes

import (
	"context"
	"errors"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/cluster"
	"github.com/wedsync/wedsync/edge/access"
	"github.com/wedsync/wedsync/edge/op"
	"github.com/wedsync/wedsync/edge/problem"
)

type addClusterKeyInput struct {
	Body struct {
		Key event.Secret `json:"key" doc:"32 random bytes in base64."`
	}
}

type clusterKeyInput struct {
	ID string `path:"id" doc:"The key's id, as listed."`
}

func (svc *Service) declareClusterKeys(r op.Router) {
	const again = " If a node does not respond, the response is 409 " + problem.NodesDiffer + " and names that node. The request is safe to retry."
	op.Add(r, "cluster-keys", "GET /api/cluster/keys", svc.clusterKeys, op.Needs(access.StatusRead),
		"List the ids of the cluster keys on each node", op.Details("A node that is listed without keys did not respond."))
	op.Add(r, "add-cluster-key", "POST /api/cluster/keys", svc.addClusterKey, op.Needs(access.ClusterWrite),
		"Add a cluster key to all nodes without using it yet", op.Details("Step 1 of 3 in rotating the cluster key without downtime."+again))
	op.Add(r, "use-cluster-key", "POST /api/cluster/keys/{id}/use", svc.useClusterKey, op.Needs(access.ClusterWrite),
		"Switch all nodes to a cluster key", op.Details("Step 2 of 3. Fails if any node does not have the key."+again))
	op.Add(r, "remove-cluster-key", "DELETE /api/cluster/keys/{id}", svc.removeClusterKey, op.Needs(access.ClusterWrite),
		"Remove a cluster key from all nodes", op.Details("Step 3 of 3. Fails if any node still uses the key."+again))
}

func (svc *Service) clusterKeys(ctx context.Context, _ *op.None) (*op.Page[cluster.NodeKeys], error) {
	return svc.onClusterKeys(func(keys ClusterKeys) ([]cluster.NodeKeys, error) {
		nodes, err := keys.List(ctx)
		if _, ok := errors.AsType[*cluster.UnevenError](err); ok { // nodes that did not respond are listed without keys
			err = nil
		}
		return nodes, err
	})
}

func (svc *Service) addClusterKey(ctx context.Context, in *addClusterKeyInput) (_ *op.Page[cluster.NodeKeys], err error) {
	k, err := cluster.ParseKey(in.Body.Key.Reveal())
	defer func() { svc.cfg.Audit.Record(ctx, nil, "cluster_key.add", k.ID(), "", err) }()
	if err != nil {
		return nil, op.WithFields(problem.New(problem.FieldInvalid, "%v", err), problem.Field{Field: "key", Reason: err.Error()})
	}
	return svc.onClusterKeys(func(keys ClusterKeys) ([]cluster.NodeKeys, error) { return keys.Add(ctx, k) })
}

func (svc *Service) useClusterKey(ctx context.Context, in *clusterKeyInput) (_ *op.Page[cluster.NodeKeys], err error) {
	defer func() { svc.cfg.Audit.Record(ctx, nil, "cluster_key.use", op.Truncate(in.ID, 100), "", err) }()
	return svc.onClusterKeys(func(keys ClusterKeys) ([]cluster.NodeKeys, error) { return keys.Use(ctx, in.ID) })
}

func (svc *Service) removeClusterKey(ctx context.Context, in *clusterKeyInput) (_ *op.Page[cluster.NodeKeys], err error) {
	defer func() { svc.cfg.Audit.Record(ctx, nil, "cluster_key.remove", op.Truncate(in.ID, 100), "", err) }()
	return svc.onClusterKeys(func(keys ClusterKeys) ([]cluster.NodeKeys, error) { return keys.Remove(ctx, in.ID) })
}

// onClusterKeys runs a cluster key operation and converts its error to a problem.
func (svc *Service) onClusterKeys(do func(ClusterKeys) ([]cluster.NodeKeys, error)) (*op.Page[cluster.NodeKeys], error) {
	if svc.cfg.ClusterKeys == nil {
		return nil, problem.New(problem.NodeAlone, "node %s is not part of a cluster, so it has no cluster key", svc.cfg.Node)
	}
	nodes, err := do(svc.cfg.ClusterKeys)
	var uneven *cluster.UnevenError
	switch {
	case errors.As(err, &uneven):
		err = problem.New(problem.NodesDiffer, "%v", err)
	case errors.Is(err, cluster.ErrNoKey):
		err = problem.New(problem.ClusterKeyUnknown, "%v", err)
	}
	return op.Listed(nodes, ""), err
}
