package actors

import (
	"context"
	"errors"
	"time"

	"github.com/wedsync/wedsync/actors/metrics/observer"
	"github.com/wedsync/wedsync/cluster/peers"
	"github.com/wedsync/wedsync/cluster/peers/remote"
)

const (
	// kindActors is the kind of the request for another node's actors.
	kindActors = "actors.list"
	// actorsTimeout is how long another node has to list its actors.
	actorsTimeout = 2 * time.Second
)

// Actors lists the actors of the named nodes that match q, worst first. It does not wait for any actor. A node that
// does not respond within two seconds is reported in the list's Missing field. If q.Kind is "job", Actors lists the
// background jobs instead.
func (s *System) Actors(ctx context.Context, nodes []string, q observer.ActorQuery) observer.ActorList {
	ctx, cancel := context.WithTimeout(ctx, actorsTimeout)
	defer cancel()
	var lists []observer.ActorList
	remote.AskEach(nodes, func(node string) (observer.ActorList, error) { return s.actorsOf(ctx, node, q) }, func(node string, list observer.ActorList, err error) {
		if err != nil {
			list = observer.ActorList{Missing: []observer.MissingNode{{Node: node, Reason: missingReason(err)}}}
		}
		lists = append(lists, list)
	})
	return observer.Merge(q, lists...)
}

func (s *System) actorsOf(ctx context.Context, node string, q observer.ActorQuery) (list observer.ActorList, err error) {
	if node == s.cfg.Node {
		if q.Kind == observer.Job {
			return observer.ListJobs(node, q, s.cfg.Jobs.List()), nil
		}
		return s.runtime.Observer.List(node, q, s.cfg.Now()), nil
	}
	if s.cfg.Peers == nil {
		return list, peers.ErrUnreachable
	}
	return remote.Ask[observer.ActorList](ctx, s.cfg.Peers, node, kindActors, q)
}

// missingReason explains to an admin why a node did not list its actors.
func missingReason(err error) string {
	switch {
	case errors.Is(err, peers.ErrUnsupported):
		return "it is still starting"
	case errors.Is(err, peers.ErrUnreachable):
		return "it is not reachable"
	case errors.Is(err, context.DeadlineExceeded):
		return "it did not respond in time"
	}
	return err.Error()
}
