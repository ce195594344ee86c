package nodes

import (
	"context"
	"slices"
	"strconv"
	"strings"
	"sync"

	"github.com/wedsync/wedsync/actors/metrics/observer"
	"github.com/wedsync/wedsync/edge/op"
	"github.com/wedsync/wedsync/edge/problem"
)

// ActorFilter selects actors. Empty fields match everything.
type ActorFilter struct {
	Node  string `query:"node" doc:"Filters by node."`
	Shard string `query:"shard" doc:"Filters by shard number."`
	Kind  string `query:"kind" enum:"host,shard,integration,channel,wedding,job" doc:"Filters by kind. job lists the background jobs of all nodes, including edge nodes, instead of the actors."`
	ID    string `query:"id" maxLength:"256" doc:"Filters by the name of a channel or job or an integration's id, or by any part of it."`
	Limit int    `query:"limit" default:"50" minimum:"1" maximum:"500" doc:"The maximum number of actors to return."`
}

// jobKind is the kind that selects background jobs instead of actors.
const jobKind = "job"

func (svc *Service) listActors(ctx context.Context, in *ActorFilter) (*observer.ActorList, error) {
	if err := op.RequireAllOwners(ctx, "the list of actors covers all owners and channels"); err != nil {
		return nil, err
	}
	q := observer.ActorQuery{Kind: in.Kind, ID: in.ID, Limit: in.Limit}
	if in.Shard != "" {
		shard, err := strconv.Atoi(in.Shard)
		if shards := svc.cfg.Log.Shards(); err != nil || shard < 0 || shard >= shards {
			return nil, problem.New(problem.FieldInvalid, "there is no shard %.20q; use a number from 0 to %d", in.Shard, shards-1)
		}
		q.Shard = &shard
	}
	nodes := svc.actorNodes(ctx)
	if in.Node != "" {
		if _, member := svc.cfg.Members.View().Member(in.Node); !member && !slices.Contains(nodes, in.Node) {
			return nil, problem.New(problem.MemberUnknown, "there is no node %.100q; the nodes with actors are %s", in.Node, strings.Join(nodes, ", "))
		}
	}
	actorNodes, jobNodes := in.selected(nodes), in.selected(svc.withAllMembers(nodes))
	switch q.Kind {
	case "":
		return new(svc.actorsAndPanickedJobs(ctx, actorNodes, jobNodes, q)), nil
	case jobKind:
		return new(svc.cfg.Actors(ctx, jobNodes, q)), nil
	default:
		return new(svc.cfg.Actors(ctx, actorNodes, q)), nil
	}
}

// selected returns the nodes that the filter matches.
func (f *ActorFilter) selected(nodes []string) []string {
	return slices.DeleteFunc(slices.Clone(nodes), func(name string) bool { return f.Node != "" && name != f.Node })
}

// actorsAndPanickedJobs asks for both lists concurrently, so that a node that hangs delays the result only once.
func (svc *Service) actorsAndPanickedJobs(ctx context.Context, actorNodes, jobNodes []string, q observer.ActorQuery) observer.ActorList {
	jobQuery := q
	jobQuery.Kind = jobKind
	var jobs observer.ActorList
	var asking sync.WaitGroup
	asking.Go(func() { jobs = svc.cfg.Actors(ctx, jobNodes, jobQuery) })
	list := svc.cfg.Actors(ctx, actorNodes, q)
	asking.Wait()
	list.PanickedJobs = slices.DeleteFunc(jobs.Items, func(s observer.ActorStatus) bool { return s.LastPanic == nil })
	return list
}

// withAllMembers adds the nodes that own no shards, but still run jobs. The result is sorted.
func (svc *Service) withAllMembers(nodes []string) []string {
	all := slices.Clone(nodes)
	for _, m := range svc.cfg.Members.View().Members() {
		all = append(all, m.Name)
	}
	slices.Sort(all)
	return slices.Compact(all)
}

// actorNodes returns the sorted names of the nodes that can own shards. It includes nodes that have dropped out
// of gossip but still belong to the log's cluster, so that they are reported as missing.
func (svc *Service) actorNodes(ctx context.Context) []string {
	var names []string
	for _, m := range svc.cfg.Members.View().Members() {
		if m.Roles.MayOwnShards() {
			names = append(names, m.Name)
		}
	}
	ctx, cancel := context.WithTimeout(ctx, op.LogWait)
	defer cancel()
	replicas, _ := svc.cfg.Log.CoreNodes(ctx) // if the log does not respond, the gossip members are still worth asking
	for _, n := range replicas {
		names = append(names, n.Name)
	}
	slices.Sort(names)
	return slices.Compact(names)
}
