package nodes

import (
	"context"

	"github.com/wedsync/wedsync/actors/registry"
	"github.com/wedsync/wedsync/cluster/journal"
	"github.com/wedsync/wedsync/edge/access"
	"github.com/wedsync/wedsync/edge/op"
	"github.com/wedsync/wedsync/edge/problem"
)

type nodeStatus struct {
	Node      string         `json:"node"`
	Version   string         `json:"version"`
	Analytics bool           `json:"analytics" doc:"Whether ClickHouse is available."`
	Log       journal.Status `json:"log"`
}

func (svc *Service) declareAbout(r op.Router) {
	op.Add(r, "status", "GET /api/status", svc.status, op.Needs(access.StatusRead),
		"Get the status of the node and its log")
	op.Add(r, "master-key", "GET /api/master-key", svc.masterKey, op.Needs(access.StatusRead),
		"List the ids of the master keys that encrypt stored secrets, and which nodes have them")
	op.Add(r, "problems", "GET /api/problems", problems, op.Public(),
		"List error codes")
}

func (svc *Service) status(ctx context.Context, _ *op.None) (*nodeStatus, error) {
	log, err := svc.cfg.Log.Status(ctx)
	return &nodeStatus{svc.cfg.Node, svc.cfg.Version, svc.cfg.HasAnalytics(), log}, err
}

func (svc *Service) masterKey(ctx context.Context, _ *op.None) (*registry.MasterKeys, error) {
	all, err := svc.cfg.Registry.MasterKeys(ctx)
	return &all, err
}

func problems(context.Context, *op.None) (*op.Page[problem.Kind], error) {
	return op.Listed(problem.Kinds(), ""), nil
}
