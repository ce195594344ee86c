package actors

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/wedsync/wedsync/actors/event"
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

// remoteCommands lists, by name, the commands that other nodes can send to an integration's actor.
var remoteCommands = map[string]any{"health": getHealth{}, "reset-breaker": resetBreaker{}, "reinstate": reinstate{}, "queue-ahead": queueAhead{}}

type integrationRequest struct {
	Integration string   `json:"integration"`
	Do          string   `json:"do"`
	Deliveries  []string `json:"deliveries,omitempty"` // delivery IDs, for doPendingStatus
}

// doPendingStatus is the name of getPendingStatus, the only command that has an argument.
const doPendingStatus = "awaited"

// serve registers the handlers for requests from other nodes.
func (s *System) serve(p Peers) {
	p.Handle(kindIntegration, func(ctx context.Context, _ string, body []byte) ([]byte, error) {
		var r integrationRequest
		if err := json.Unmarshal(body, &r); err != nil {
			return nil, err
		}
		message, ok := remoteCommands[r.Do]
		if r.Do == doPendingStatus {
			message, ok = getPendingStatus{r.Deliveries}, true
		}
		if !ok {
			return nil, fmt.Errorf("%w: %q", peers.ErrUnsupported, r.Do)
		}
		answer, err := s.askHere(ctx, r.Integration, message)
		if err != nil {
			return nil, err
		}
		switch answer.(type) {
		case event.Health, pendingStatus:
			return json.Marshal(answer)
		}
		return nil, nil
	})
	p.Handle(kindHealths, s.serveHealths)
	p.Handle(kindWedding, s.serveWedding)
	p.Handle(erasure.Kind, s.eraser.Serve)
	p.Handle(status.KindLive, s.status.ServeLive)
	p.Handle(kindActors, s.serveActors)
}

// askRemote sends a command to the node that owns the integration's shard.
func (s *System) askRemote(ctx context.Context, id string, message any) (any, error) {
	owner := s.cfg.Placement.Owner(s.cfg.Journal.ShardOf(id))
	if owner == "" || owner == s.cfg.Node { // the shard has no owner, or this node is still waiting for its lease
		return nil, ErrNotOwned
	}
	r := integrationRequest{Integration: id}
	if m, ok := message.(getPendingStatus); ok {
		r.Do, r.Deliveries = doPendingStatus, m.Deliveries
	}
	for name, m := range remoteCommands {
		if m == message {
			r.Do = name
		}
	}
	body, err := json.Marshal(r)
	if err != nil {
		return nil, err
	}
	answer, err := s.cfg.Peers.Ask(ctx, owner, kindIntegration, body)
	for _, away := range []error{peers.ErrUnreachable, peers.ErrBusy, context.DeadlineExceeded} {
		if errors.Is(err, away) { // a retry may reach that node or its successor
			return nil, fmt.Errorf("%w: %w", ErrNotOwned, err)
		}
	}
	if err != nil {
		return nil, err
	}
	switch message.(type) {
	case getHealth:
		var h event.Health
		err = json.Unmarshal(answer, &h)
		return h, err
	case getPendingStatus:
		var a pendingStatus
		err = json.Unmarshal(answer, &a)
		return a, err
	}
	return nil, nil
}

// askPeer sends a request to another node as JSON, and decodes the response.
func askPeer[T any](ctx context.Context, p Peers, node, kind string, request any) (response T, err error) {
	body, err := json.Marshal(request)
	if err == nil {
		body, err = p.Ask(ctx, node, kind, body)
	}
	if err == nil {
		err = json.Unmarshal(body, &response)
	}
	return response, err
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
