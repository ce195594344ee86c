package rig

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"time"

	"github.com/wedsync/wedsync/loadtest/nodeproc"
)

// pollInterval is the pause before a node is asked again.
const pollInterval = 100 * time.Millisecond

// Member is a node as "wedsync members" lists it.
type Member struct {
	Name      string
	State     string // such as up, draining or missing
	Log       string // the state of its replica, such as leader, replica or behind; none if it stores no log
	Lag       int    // how many entries its replica is behind
	Roles     []string
	Shards    []int // assigned to the node, which may not run them yet
	StartedAt string
	Addresses struct{ Gossip string }
}

// settled reports whether the member is up, and has a current replica if it is a core node.
func (m Member) settled() bool {
	if m.State != "up" {
		return false
	}
	if slices.Contains(m.Roles, "core") {
		return m.Log == "leader" || m.Log == "replica"
	}
	return m.Log == "none"
}

// Members returns the cluster's members as this node sees them, sorted by name.
func (n *Node) Members(ctx context.Context) ([]Member, error) {
	var list struct{ Items []Member }
	err := n.API.Call(ctx, http.MethodGet, "/api/cluster/members", nil, &list)
	return list.Items, err
}

// AwaitMembers waits until the node's list of members satisfies wanted. If ctx is done first, the error has the last list.
func (n *Node) AwaitMembers(ctx context.Context, wanted func([]Member) bool) error {
	last := errors.New("no response")
	for {
		members, err := n.Members(ctx)
		switch {
		case err == nil && wanted(members):
			return nil
		case err == nil:
			last = fmt.Errorf("the members are %+v", members)
		case ctx.Err() == nil:
			last = err
		}
		if err := nodeproc.Sleep(ctx, pollInterval); err != nil {
			return fmt.Errorf("asking %s: %w (%w)", n.Name, last, err)
		}
	}
}

// Agree waits until each of the nodes lists exactly these nodes as up, with no replica still catching up.
func Agree(ctx context.Context, nodes ...*Node) error {
	agrees := func(members []Member) bool {
		settled := slices.DeleteFunc(slices.Clone(members), func(m Member) bool { return !m.settled() })
		isOther := func(m Member) bool { return named(nodes, m.Name) == nil }
		return len(settled) == len(nodes) && !slices.ContainsFunc(settled, isOther)
	}
	for _, n := range nodes {
		if err := n.AwaitMembers(ctx, agrees); err != nil {
			return fmt.Errorf("waiting until %d nodes are up: %w", len(nodes), err)
		}
	}
	return nil
}

// Leader waits until the first of the nodes reports that one of them leads the log, and returns the leader.
func Leader(ctx context.Context, nodes ...*Node) (leader *Node, err error) {
	err = nodes[0].AwaitMembers(ctx, func(members []Member) bool {
		for _, m := range members {
			if n := named(nodes, m.Name); n != nil && m.Log == "leader" {
				leader = n
			}
		}
		return leader != nil
	})
	if err != nil {
		return nil, fmt.Errorf("waiting until the log has a leader: %w", err)
	}
	return leader, nil
}
