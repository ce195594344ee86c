package api

import (
	"context"
	"errors"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/cluster"
	"github.com/wedsync/wedsync/edge/access"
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

func (a *API) routeClusterKeys(r router) {
	const again = " If a node does not respond, the response is 409 " + problem.NodesDiffer + " and names that node. The request is safe to retry."
	handle(r, "cluster-keys", "GET /api/cluster/keys", a.clusterKeys, needs(access.StatusRead),
		"List the ids of the cluster keys on each node", details("A node that is listed without keys did not respond."))
	handle(r, "add-cluster-key", "POST /api/cluster/keys", a.addClusterKey, needs(access.ClusterWrite),
		"Add a cluster key to all nodes without using it yet", details("Step 1 of 3 in rotating the cluster key without downtime."+again))
	handle(r, "use-cluster-key", "POST /api/cluster/keys/{id}/use", a.useClusterKey, needs(access.ClusterWrite),
		"Switch all nodes to a cluster key", details("Step 2 of 3. Fails if any node does not have the key."+again))
	handle(r, "remove-cluster-key", "DELETE /api/cluster/keys/{id}", a.removeClusterKey, needs(access.ClusterWrite),
		"Remove a cluster key from all nodes", details("Step 3 of 3. Fails if any node still uses the key."+again))
}

func (a *API) clusterKeys(ctx context.Context, _ *struct{}) (*body[page[cluster.NodeKeys]], error) {
	return a.onClusterKeys(func(keys ClusterKeys) ([]cluster.NodeKeys, error) {
		nodes, err := keys.List(ctx)
		if _, ok := errors.AsType[*cluster.UnevenError](err); ok { // nodes that did not respond are listed without keys
			err = nil
		}
		return nodes, err
	})
}

func (a *API) addClusterKey(ctx context.Context, in *addClusterKeyInput) (_ *body[page[cluster.NodeKeys]], err error) {
	k, err := cluster.ParseKey(in.Body.Key.Reveal())
	defer func() { a.audit(ctx, nil, "cluster_key.add", k.ID(), "", err) }()
	if err != nil {
		return nil, withFields(problem.New(problem.FieldInvalid, "%v", err), problem.Field{Field: "key", Reason: err.Error()})
	}
	return a.onClusterKeys(func(keys ClusterKeys) ([]cluster.NodeKeys, error) { return keys.Add(ctx, k) })
}

func (a *API) useClusterKey(ctx context.Context, in *clusterKeyInput) (_ *body[page[cluster.NodeKeys]], err error) {
	defer func() { a.audit(ctx, nil, "cluster_key.use", truncate(in.ID, 100), "", err) }()
	return a.onClusterKeys(func(keys ClusterKeys) ([]cluster.NodeKeys, error) { return keys.Use(ctx, in.ID) })
}

func (a *API) removeClusterKey(ctx context.Context, in *clusterKeyInput) (_ *body[page[cluster.NodeKeys]], err error) {
	defer func() { a.audit(ctx, nil, "cluster_key.remove", truncate(in.ID, 100), "", err) }()
	return a.onClusterKeys(func(keys ClusterKeys) ([]cluster.NodeKeys, error) { return keys.Remove(ctx, in.ID) })
}

// onClusterKeys runs a cluster key operation and converts its error to a problem.
func (a *API) onClusterKeys(do func(ClusterKeys) ([]cluster.NodeKeys, error)) (*body[page[cluster.NodeKeys]], error) {
	if a.cfg.ClusterKeys == nil {
		return nil, problem.New(problem.NodeAlone, "node %s is not part of a cluster, so it has no cluster key", a.cfg.Node)
	}
	nodes, err := do(a.cfg.ClusterKeys)
	var uneven *cluster.UnevenError
	switch {
	case errors.As(err, &uneven):
		err = problem.New(problem.NodesDiffer, "%v", err)
	case errors.Is(err, cluster.ErrNoKey):
		err = problem.New(problem.ClusterKeyUnknown, "%v", err)
	}
	return listed(nodes, ""), err
}
