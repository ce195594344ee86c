package journal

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
)

// CoreNode describes the replication state of one core node.
type CoreNode struct {
	Name    string        `json:"name"`
	Copy    bool          `json:"copy"`    // has a replica of the event log; with more core nodes than replicas, some do not
	Leader  bool          `json:"leader"`  // leads the event log
	Online  bool          `json:"online"`  // was heard from recently
	Current bool          `json:"current"` // its replica has all committed entries
	Lag     uint64        `json:"lag"`     // entries that it has yet to replicate
	Active  time.Duration `json:"active"`  // time since it was last heard from
}

// CoreNodes returns the state of the log's core nodes, sorted by name, or nil if the log is not clustered. A
// node that has left is listed, and counts toward the quorum size, until it is removed. If the log is
// unavailable, for example during an election, CoreNodes returns this node's own knowledge along with the error.
func (j *Journal) CoreNodes(ctx context.Context) ([]CoreNode, error) {
	if j.cfg.Cluster == nil {
		return nil, nil
	}
	info, err := j.streams[streamEvents].Info(ctx)
	if err != nil {
		known, _ := j.cores(ctx)
		return known, j.fail("listing the core nodes", err)
	}
	var nodes []CoreNode
	if c := info.Cluster; c != nil {
		if c.Leader != "" {
			nodes = append(nodes, CoreNode{Name: c.Leader, Copy: true, Leader: true, Online: true, Current: true})
		}
		for _, r := range c.Replicas {
			nodes = append(nodes, CoreNode{Name: r.Name, Copy: true, Online: !r.Offline, Current: r.Current, Lag: r.Lag, Active: r.Active})
		}
	}
	cores, err := j.cores(ctx)
	if err != nil {
		return nil, j.fail("listing the core nodes", err)
	}
	for _, p := range cores {
		i := slices.IndexFunc(nodes, func(other CoreNode) bool { return other.Name == p.Name })
		switch {
		case i < 0:
			nodes = append(nodes, p)
		case !p.Online && !nodes[i].Leader: // the leader has just responded, so it is online
			nodes[i].Online = false
		}
	}
	if err := j.restoreNames(ctx, nodes); err != nil {
		return nil, j.fail("looking up the names of the core nodes", err)
	}
	slices.SortFunc(nodes, func(a, b CoreNode) int { return cmp.Compare(a.Name, b.Name) })
	return nodes, nil
}

// coresSubject is the subject on which edge nodes request the list of core nodes. The response is JSON.
const coresSubject = "cores.ask"

// serveCores makes this core node handle the requests of edge nodes to list and remove core nodes.
func (j *Journal) serveCores() error {
	if err := j.serveRemovals(); err != nil {
		return err
	}
	_, err := j.sub.QueueSubscribe(coresSubject, "cores", func(m *nats.Msg) {
		answer, err := json.Marshal(j.ownCores())
		if err == nil {
			err = m.Respond(answer)
		}
		if err != nil {
			j.log.Warn().Err(err).Msg("failed to send the list of core nodes to another node")
		}
	})
	return err
}

// cores returns the members of the JetStream meta group, including those without a replica of the event log. On
// an edge node it returns nil if no core node handles coresSubject.
func (j *Journal) cores(ctx context.Context) ([]CoreNode, error) {
	if j.server != nil {
		return j.ownCores(), nil
	}
	m, err := j.query.RequestWithContext(ctx, coresSubject, nil)
	if errors.Is(err, nats.ErrNoResponders) {
		return nil, nil
	}
	if err != nil {
		return nil, err
	}
	return decodeCores(m.Data)
}

func decodeCores(data []byte) ([]CoreNode, error) {
	var nodes []CoreNode
	if err := json.Unmarshal(data, &nodes); err != nil {
		return nil, fmt.Errorf("decoding the list of core nodes: %w", err)
	}
	return nodes, nil
}

// ownCores returns the core nodes known to the local server, or nil if its JetStream has stopped. A node counts
// as online only while there is a route to it, because the server can report a dead node as online for minutes
// (nats-server 2.15.2).
func (j *Journal) ownCores() []CoreNode {
	info, err := j.server.Jsz(&server.JSzOptions{})
	if err != nil || info.Meta == nil {
		return nil
	}
	routes, err := j.server.Routez(&server.RoutezOptions{})
	if err != nil {
		return nil
	}
	connected := map[string]bool{j.cfg.Node: true}
	for _, r := range routes.Routes {
		connected[r.RemoteName] = true
	}
	nodes := make([]CoreNode, len(info.Meta.Replicas))
	for i, r := range info.Meta.Replicas {
		nodes[i] = CoreNode{Name: r.Name, Online: !r.Offline && connected[r.Name], Active: r.Active}
	}
	return nodes
}
