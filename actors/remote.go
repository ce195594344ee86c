package actors

import (
	"context"

	"github.com/wedsync/wedsync/actors/delivery"
	"github.com/wedsync/wedsync/actors/keeper"
	"github.com/wedsync/wedsync/actors/keeper/erasure"
	"github.com/wedsync/wedsync/actors/metrics/observer"
	"github.com/wedsync/wedsync/actors/monitoring/health"
	"github.com/wedsync/wedsync/actors/monitoring/status"
	"github.com/wedsync/wedsync/actors/pipeline/egress"
	"github.com/wedsync/wedsync/actors/tree/integration"
	"github.com/wedsync/wedsync/cluster/peers"
	"github.com/wedsync/wedsync/cluster/peers/remote"
)

// Peers exchanges requests and messages with the other nodes. *peers.Peers implements it. Its methods may be called concurrently.
type Peers interface {
	remote.Peers
	// Handle registers h as the handler for requests of the given kind from other nodes.
	Handle(kind string, h peers.Handler)
}

// PeerErrors lists, by code, the errors that must keep their identity when they are returned from another node.
var PeerErrors = map[string]error{"not_owned": delivery.ErrNoLeaseholder, "no_actor": keeper.ErrNoActor}

// serve registers the handlers for requests from other nodes.
func (s *System) serve(p Peers) {
	p.Handle(integration.Kind, s.integrations.Handler())
	s.weddingActors.Serve(p.Handle)
	p.Handle(health.Kind, s.health.Handler())
	p.Handle(erasure.Kind, remote.Serve(s.eraser.Serve))
	p.Handle(status.KindLive, remote.Serve(s.status.ServeLive))
	p.Handle(kindActors, remote.Serve(func(ctx context.Context, q observer.ActorQuery) (observer.ActorList, error) {
		return s.actorsOf(ctx, s.cfg.Node, q)
	}))
	if s.egress.Enabled() {
		p.Handle(egress.Kind, remote.Serve(s.egress.Serve))
	}
}

// otherNodes returns the other nodes that currently have shards assigned.
func (s *System) otherNodes() []string {
	if s.cfg.Peers == nil {
		return nil
	}
	return s.directory.OtherNodes()
}
