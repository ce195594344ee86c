package api

import (
	"context"

	"github.com/wedsync/wedsync/actors/adapter/contract"
	"github.com/wedsync/wedsync/actors/registry"
	"github.com/wedsync/wedsync/cluster/journal"
	"github.com/wedsync/wedsync/edge/access"
	"github.com/wedsync/wedsync/edge/internal/lists"
	"github.com/wedsync/wedsync/edge/problem"
)

type nodeStatus struct {
	Node      string         `json:"node"`
	Version   string         `json:"version"`
	Analytics bool           `json:"analytics" doc:"Whether ClickHouse is available."`
	Log       journal.Status `json:"log"`
}

func (a *API) routeAbout(r router) {
	handle(r, "status", "GET /api/status", a.status, needs(access.StatusRead),
		"Get the status of the node and its log")
	handle(r, "master-key", "GET /api/master-key", a.masterKey, needs(access.StatusRead),
		"List the ids of the master keys that encrypt stored secrets, and which nodes have them")
	handle(r.under("integrations"), "vendors", "GET /api/vendors", a.vendors, needs(),
		"List vendors and the settings that each requires")
	handle(r, "problems", "GET /api/problems", problems, public(),
		"List error codes")
}

func (a *API) status(ctx context.Context, _ *struct{}) (*body[nodeStatus], error) {
	log, err := a.cfg.History.Status(ctx)
	return &body[nodeStatus]{nodeStatus{a.cfg.Node, a.cfg.Version, a.cfg.Analytics() != nil, log}}, err
}

func (a *API) masterKey(ctx context.Context, _ *struct{}) (*body[registry.MasterKeys], error) {
	all, err := a.cfg.Controls.MasterKeys(ctx)
	return &body[registry.MasterKeys]{all}, err
}

func (a *API) vendors(context.Context, *struct{}) (*body[page[contract.Description]], error) {
	return listed(lists.Map(contract.Vendors(), a.describe), ""), nil
}

func problems(context.Context, *struct{}) (*body[page[problem.Kind]], error) {
	return listed(problem.Kinds(), ""), nil
}
