package main

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/wedsync/wedsync/loadtest/rig"
)

// roles holds the index of the node in each role.
type roles struct {
	topology
	leader    int
	owner     int // has the most shards, apart from the leader
	bystander int // a core node that is neither
}

func (r roles) followers() []int { return without(r.allCores(), r.leader) }

// isCurrent reports whether a member's replica keeps up. Under load, it is usually a few entries behind.
func isCurrent(m rig.Member) bool {
	const inFlight = 20
	if m.Log == "behind" {
		return m.Lag > 0 && m.Lag <= inFlight
	}
	return m.Log == "leader" || m.Log == "replica"
}

// roles polls the nodes until one reports the log's leader and the shard owners.
func (s *stage) roles() (r roles) {
	if s.alone() {
		return roles{topology: s.topology}
	}
	asked := 0
	s.await("the leader and the shard owners are known", time.Minute, func(ctx context.Context) (bool, error) {
		list, err := s.nodes[asked%s.size()].Members(ctx)
		if asked++; err == nil {
			r, err = s.rolesOf(list)
		}
		return true, err
	})
	return r
}

// rolesOf assigns roles to the nodes, which must all be up.
func (t topology) rolesOf(members []rig.Member) (roles, error) {
	shards := map[int]int{}
	r := roles{topology: t, leader: -1, owner: -1}
	for _, m := range members {
		i := slices.IndexFunc(t.all(), func(i int) bool { return nodeName(i) == m.Name })
		if i < 0 || m.State != "up" {
			continue
		}
		shards[i] = len(m.Shards)
		if m.Log == "leader" {
			r.leader = i
		}
	}
	if len(shards) < t.size() {
		return r, fmt.Errorf("%d of %d nodes are up", len(shards), t.size())
	}
	if r.leader < 0 && !t.external {
		return r, errors.New("no node leads the log")
	}
	for i := range t.size() {
		if i != r.leader && (r.owner < 0 || shards[i] > shards[r.owner]) {
			r.owner = i
		}
	}
	r.bystander = slices.IndexFunc(t.allCores(), func(i int) bool { return i != r.leader && i != r.owner })
	return r, nil
}
