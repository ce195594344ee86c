package cores

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/nats-io/nats-server/v2/server"
	"github.com/nats-io/nats.go"

	"github.com/wedsync/wedsync/cluster/journal/nodehealth"
)

// List returns the state of the core nodes, sorted by name. If the log is unavailable, it returns this node's own
// knowledge along with the error.
func (a *Admin) List(ctx context.Context) ([]nodehealth.CoreNode, error) {
	info, err := a.Client.Streams[a.Client.Main].Info(ctx)
	if err != nil {
		known, _ := a.members(ctx)
		return known, a.Fail("listing the core nodes", err)
	}
	var nodes []nodehealth.CoreNode
	if c := info.Cluster; c != nil {
		if c.Leader != "" {
			nodes = append(nodes, nodehealth.CoreNode{Name: c.Leader, Copy: true, Leader: true, Online: true, Current: true})
		}
		for _, r := range c.Replicas {
			nodes = append(nodes, nodehealth.CoreNode{Name: r.Name, Copy: true, Online: !r.Offline, Current: r.Current, Lag: r.Lag, Active: r.Active})
		}
		a.addLags(ctx, nodes, c.Leader)
	}
	members, err := a.members(ctx)
	if err != nil {
		return nil, a.Fail("listing the core nodes", err)
	}
	for _, p := range members {
		i := slices.IndexFunc(nodes, func(other nodehealth.CoreNode) bool { return other.Name == p.Name })
		switch {
		case i < 0:
			nodes = append(nodes, p)
		case !p.Online && !nodes[i].Leader: // the leader has just responded, so it is online
			nodes[i].Online = false
		}
	}
	if err := a.restoreNames(ctx, nodes); err != nil {
		return nil, a.Fail("looking up the names of the core nodes", err)
	}
	slices.SortFunc(nodes, func(a, b nodehealth.CoreNode) int { return cmp.Compare(a.Name, b.Name) })
	return nodes, nil
}

// coresSubject is the subject on which edge nodes request the list of core nodes. The response is JSON.
const coresSubject = "cores.ask"

// listTimeout limits a question to the local server. It also applies when the request to the log has timed out.
const listTimeout = 2 * time.Second

// members returns the members of the JetStream meta group, including those without a replica of the event log. On
// an edge node it returns nil if no core node handles coresSubject.
func (a *Admin) members(ctx context.Context) ([]nodehealth.CoreNode, error) {
	if a.Server != nil {
		select { // the server does not respond while its disk stalls
		case r := <-a.listing.DoChan("", func() (any, error) { return a.allCores(), nil }):
			nodes, _ := r.Val.([]nodehealth.CoreNode)
			return slices.Clone(nodes), nil
		case <-time.After(listTimeout):
			return nil, context.DeadlineExceeded
		}
	}
	m, err := a.Client.Query.RequestWithContext(ctx, coresSubject, nil)
	if errors.Is(err, nats.ErrNoResponders) {
		return nil, nil
	}
	if err != nil {
		return nil, err
	}
	return decodeCores(m.Data)
}

func decodeCores(data []byte) ([]nodehealth.CoreNode, error) {
	var nodes []nodehealth.CoreNode
	if err := json.Unmarshal(data, &nodes); err != nil {
		return nil, fmt.Errorf("decoding the list of core nodes: %w", err)
	}
	return nodes, nil
}

// allCores is like ownCores, but includes this node unless it was removed, and marks the nodes that store any stream as
// Partial.
func (a *Admin) allCores() []nodehealth.CoreNode {
	nodes := a.ownCores()
	if nodes != nil && !a.removed() && !slices.ContainsFunc(nodes, func(n nodehealth.CoreNode) bool { return n.Name == a.Node }) {
		nodes = append(nodes, nodehealth.CoreNode{Name: a.Node, Online: true})
	}
	if s := a.lastCheck.Load(); s != nil {
		for i := range nodes {
			nodes[i].Partial = s.stores(nodes[i].Name)
		}
	}
	return nodes
}

// ownCores returns the other core nodes known to the local server, or nil if its JetStream has stopped. A node
// counts as online only while there is a route to it, because the server can report a dead node as online for minutes
// (nats-server 2.15.2).
func (a *Admin) ownCores() []nodehealth.CoreNode {
	info, err := a.Server.Jsz(&server.JSzOptions{})
	if err != nil || info.Meta == nil {
		return nil
	}
	connected := a.connectedCores()
	nodes := make([]nodehealth.CoreNode, len(info.Meta.Replicas))
	for i, r := range info.Meta.Replicas {
		nodes[i] = nodehealth.CoreNode{Name: r.Name, Online: !r.Offline && connected[r.Name], Active: r.Active}
	}
	return nodes
}

// connectedCores returns the names of this node and of the core nodes to which it has a route.
func (a *Admin) connectedCores() map[string]bool {
	connected := map[string]bool{a.Node: true}
	if routes, err := a.Server.Routez(&server.RoutezOptions{}); err == nil {
		for _, r := range routes.Routes {
			connected[r.RemoteName] = true
		}
	}
	return connected
}

// removed reports whether the meta group is complete without this node. A server lists itself as a replica only while
// it has no leader.
func (a *Admin) removed() bool {
	info, err := a.Server.Jsz(&server.JSzOptions{})
	if err != nil || info.Meta == nil {
		return false
	}
	others := slices.DeleteFunc(info.Meta.Replicas, func(r *server.PeerInfo) bool { return r.Name == a.Node })
	return len(others) >= info.Meta.Size
}

// waitingCores returns the connected core nodes that are not among the members, sorted by name.
func (a *Admin) waitingCores(members []string) (waiting []string) {
	for name := range a.connectedCores() {
		if !slices.ContainsFunc(members, func(member string) bool { return peerID(member) == peerID(name) }) {
			waiting = append(waiting, name)
		}
	}
	slices.Sort(waiting)
	return waiting
}
