package nodes

import (
	"context"
	"errors"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/cluster"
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

func (svc *Service) clusterKeys(ctx context.Context, _ *op.None) (*op.Page[cluster.NodeKeys], error) {
	return svc.onClusterKeys(func(keys *cluster.Rotation) ([]cluster.NodeKeys, error) {
		nodes, err := keys.List(ctx)
		if _, ok := errors.AsType[*cluster.UnevenError](err); ok { // nodes that did not respond are listed without keys
			err = nil
		}
		return nodes, err
	})
}

func (svc *Service) addClusterKey(ctx context.Context, in *addClusterKeyInput) (_ *op.Page[cluster.NodeKeys], err error) {
	k, err := cluster.ParseKey(in.Body.Key.Reveal())
	defer svc.cfg.Audit.Finish(ctx, "cluster_key.add", k.ID(), "", &err)
	if err != nil {
		return nil, op.WithFields(problem.New(problem.FieldInvalid, "%v", err), problem.Field{Field: "key", Reason: err.Error()})
	}
	return svc.onClusterKeys(func(keys *cluster.Rotation) ([]cluster.NodeKeys, error) { return keys.Add(ctx, k) })
}

func (svc *Service) useClusterKey(ctx context.Context, in *clusterKeyInput) (_ *op.Page[cluster.NodeKeys], err error) {
	defer svc.cfg.Audit.Finish(ctx, "cluster_key.use", op.Truncate(in.ID, 100), "", &err)
	return svc.onClusterKeys(func(keys *cluster.Rotation) ([]cluster.NodeKeys, error) { return keys.Use(ctx, in.ID) })
}

func (svc *Service) removeClusterKey(ctx context.Context, in *clusterKeyInput) (_ *op.Page[cluster.NodeKeys], err error) {
	defer svc.cfg.Audit.Finish(ctx, "cluster_key.remove", op.Truncate(in.ID, 100), "", &err)
	return svc.onClusterKeys(func(keys *cluster.Rotation) ([]cluster.NodeKeys, error) { return keys.Remove(ctx, in.ID) })
}

// onClusterKeys runs a cluster key operation and converts its error to a problem.
func (svc *Service) onClusterKeys(do func(*cluster.Rotation) ([]cluster.NodeKeys, error)) (*op.Page[cluster.NodeKeys], error) {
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
