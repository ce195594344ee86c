package actors

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/wedsync/wedsync/actors/internal/deps"
	"github.com/wedsync/wedsync/actors/internal/erasure"
	"github.com/wedsync/wedsync/actors/internal/status"
	"github.com/wedsync/wedsync/cluster/peers"
)

// Peers exchanges requests with the other nodes. *peers.Peers implements it. Its methods may be called concurrently.
type Peers interface {
	// Handle registers h as the handler for requests of the given kind from other nodes.
	Handle(kind string, h peers.Handler)
	// Ask sends a request to another node and returns its response. ctx always has a deadline.
	Ask(ctx context.Context, node, kind string, body []byte) ([]byte, error)
}

var _ Peers = (*peers.Peers)(nil)

// PeerErrors lists, by code, the errors that must keep their identity when they are returned from another node.
var PeerErrors = map[string]error{"not_owned": ErrNotOwned}

// Kinds of requests between nodes.
const (
	kindIntegration = "actors.integration"
	kindHealths     = "actors.healths"
)

const (
	// askTimeout is the timeout of a command, unless its context has an earlier deadline.
	askTimeout = 5 * time.Second
	// movePause is the delay between retries of a command while its shard is moving to another node.
	movePause = 100 * time.Millisecond
)

// serve registers the handlers for requests from other nodes.
func (s *System) serve(p Peers) {
	p.Handle(kindIntegration, deps.Serve(func(ctx context.Context, m command) (any, error) { return askHere[any](ctx, s, m) }))
	p.Handle(kindHealths, deps.Serve(s.serveHealths))
	p.Handle(kindWedding, s.serveWedding)
	p.Handle(erasure.Kind, deps.Serve(s.eraser.Serve))
	p.Handle(status.KindLive, deps.Serve(s.status.ServeLive))
	p.Handle(kindActors, deps.Serve(func(ctx context.Context, q ActorQuery) (ActorList, error) { return s.actorsOf(ctx, s.cfg.Node, q) }))
}

// askRemote sends a command to the node that owns the integration's shard.
func askRemote[T any](ctx context.Context, s *System, m command) (answer T, err error) {
	owner := s.cfg.Placement.Owner(s.cfg.Journal.ShardOf(m.Integration))
	if owner == "" || owner == s.cfg.Node { // the shard has no owner, or this node is still waiting for its lease
		return answer, ErrNotOwned
	}
	answer, err = deps.Ask[T](ctx, s.cfg.Peers, owner, kindIntegration, m)
	if errors.Is(err, peers.ErrUnreachable) || errors.Is(err, peers.ErrBusy) || errors.Is(err, context.DeadlineExceeded) {
		err = fmt.Errorf("%w: %w", ErrNotOwned, err) // a retry may reach that node or its successor
	}
	return answer, err
}

// otherNodes returns the other nodes that currently have shards assigned.
func (s *System) otherNodes() []string {
	if s.cfg.Peers == nil {
		return nil
	}
	var nodes []string
	for shard := range s.shards {
		if owner := s.cfg.Placement.Owner(shard); owner != "" && owner != s.cfg.Node && !slices.Contains(nodes, owner) {
			nodes = append(nodes, owner)
		}
	}
	return nodes
}
