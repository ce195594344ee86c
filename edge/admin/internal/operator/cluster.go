package operator

import (
	"cmp"
	"net/url"
	"slices"
	"strconv"
	"strings"

	"github.com/a-h/templ"

	"github.com/wedsync/wedsync/analytics/alerts"
	"github.com/wedsync/wedsync/edge/access"
	"github.com/wedsync/wedsync/edge/admin/internal/site"
	"github.com/wedsync/wedsync/edge/op"
	"github.com/wedsync/wedsync/edge/problem"
	"github.com/wedsync/wedsync/edge/service/nodes"
)

func (h *Handler) routeCluster(s *site.Router) {
	s.Page(site.Page{Path: site.ClusterPath, Name: "Cluster", Icon: "cluster", Group: site.OperationsGroup, Scope: access.StatusRead, Show: h.cluster})
	s.Act(site.ClusterPath+"/drain", func(v *site.Visit) (templ.Component, error) {
		if node := v.PostFormValue("node"); node != v.Server.Config.Node { // a load balancer sent the form to another node
			return nil, problem.New(problem.FieldInvalid, "this request reached node %s, not %.100q; to drain a node, open this page at that node's own address", v.Server.Config.Node, node)
		}
		return site.Done(v.Server.Config.Node + " has handed over its shards. It keeps serving clients until it is stopped."), v.Nodes.Drain(v.Context(), op.None{})
	})
	s.Act(site.ClusterPath+"/nodes/{name}/remove", func(v *site.Visit) (templ.Component, error) {
		name := v.PathValue("name")
		if v.FormValue("name") != name {
			return nil, problem.New(problem.FieldInvalid, "enter the node's name to confirm its removal: %.100s", name)
		}
		return site.Done(name + " was removed from the cluster. Its data is replicated to any core node that lacks it."), v.Nodes.RemoveMember(v.Context(), nodes.MemberRef{Name: name})
	})
}

// Values of nodes.Member's State, Roles and Log fields.
const (
	nodeUp       = "up"
	nodeMissing  = "missing"
	nodeFailed   = "failed"
	nodeDraining = "draining"
	coreRole     = "core"
	workerRole   = "worker"
	logLeads     = "leader"
	logPartial   = "partial"
)

// clusterView is the view model of the cluster page.
type clusterView struct {
	nodes  []nodes.Member
	shards int // total over all nodes
	up     int
	leader string
	stores bool   // the event log has a quorum
	lost   string // why the event log cannot store anything, from the incident; empty if it can
	lag    uint64 // lag of the slowest replica
	others bool   // another worker or core node is up to take over this node's shards
	self   nodes.Member
}

func (h *Handler) cluster(v *site.Visit) (site.Screen, error) {
	nodes, err := op.Items(v.Nodes.Members(v.Context(), op.None{}))
	if err != nil {
		return site.Screen{}, err
	}
	c := clusterView{nodes: nodes}
	copies, whole := 0, 0 // replicas of the event log, and how many are up
	for _, n := range nodes {
		if n.Log != "none" && n.Log != logPartial {
			copies++
			if n.State != nodeMissing {
				whole++
			}
		}
		c.shards += len(n.Shards)
		c.lag = max(c.lag, n.Lag)
		if n.State == nodeUp {
			c.up++
		}
		if n.Log == logLeads {
			c.leader = n.Name
		}
		if n.Name == v.Server.Config.Node {
			c.self = n
		} else if n.State == nodeUp && (slices.Contains(n.Roles, coreRole) || slices.Contains(n.Roles, workerRole)) {
			c.others = true
		}
	}
	if v.May(access.IntegrationsRead) {
		_, _ = v.CachedIncidents() // on error, use the last known incidents
	}
	for _, i := range v.Server.Incidents.Peek(v) {
		if i.Kind == alerts.LogDown {
			c.lost = i.Effect
		}
	}
	if c.stores = whole > copies/2; !c.stores {
		c.leader = "" // a leader notices a lost quorum only later
	}
	return site.Screen{
		Title: "Cluster", Body: clusterBody(v, &c), Live: []site.Part{{ID: "cluster", Body: clusterPart(v, &c)}, {ID: "cluster-dialogs", Body: clusterDialogs(v, &c)}},
	}, nil
}

// logLead describes the state of the event log.
func (c *clusterView) logLead() string {
	switch {
	case len(c.nodes) == 1:
		return c.nodes[0].Name + " stores the entire event log."
	case c.leader == "" && c.stores:
		return "The event log has no leader. Events wait a few seconds until a new leader is elected."
	case c.leader == "":
		return "Deliveries resume when the nodes are back."
	case c.lag > 0:
		return c.leader + " is the event log's leader. The slowest replica is behind by " + site.CountOf(c.lag, "entry.", "entries.")
	}
	return c.leader + " is the event log's leader."
}

// drains reports whether this node can be drained.
func (c *clusterView) drains() bool {
	return c.others && c.self.State == nodeUp && len(c.self.Shards) > 0
}

// removable reports whether a node is missing but still counts as a member of the event log.
func removable(n *nodes.Member) bool { return n.State == nodeMissing }

func removeURL(name string) string {
	return site.ClusterPath + "/nodes/" + url.PathEscape(name) + "/remove"
}

// nodeTone returns the state whose icon and color represent a node.
func nodeTone(n *nodes.Member) string {
	logTroubled := n.Log == "behind" || n.Log == "offline" || n.Log == "unknown"
	switch {
	case n.State == nodeMissing || n.State == nodeFailed:
		return "open"
	case n.State != nodeUp || len(n.Troubles) > 0 || logTroubled:
		return "degraded"
	}
	return "healthy"
}

// nodeWords describes a node's problems, or explains its state.
func nodeWords(n *nodes.Member) string {
	if len(n.Troubles) > 0 {
		return site.Sentence(strings.Join(n.Troubles, "; "))
	}
	switch n.State {
	case nodeMissing:
		return "This node does not respond. Restart it, or remove it if it will not come back."
	case nodeFailed:
		if !slices.Contains(n.Roles, coreRole) {
			return "This worker cannot reach the event log. Other nodes have taken over its shards."
		}
		return "This node's storage has failed, for example because its disk is full. Other nodes have taken over its shards. See the node's log for the cause."
	case nodeDraining:
		return "This node is handing over its shards. You can stop it when it has none left."
	case "joining":
		return "This node is catching up with the event log and will join shortly."
	}
	return ""
}

// logWords describes a node's role in the event log.
func logWords(n *nodes.Member) string {
	words := map[string]string{
		logLeads:   "Leader",
		"replica":  "Replica",
		"behind":   "Replica, behind",
		logPartial: "Replica of some streams",
		"offline":  "Offline",
		"alone":    "Single node",
		"none":     "No replica",
	}
	return cmp.Or(words[n.Log], "Unknown: the event log does not respond")
}

// owns reports whether a node owns a shard.
func owns(n *nodes.Member, shard int) bool { return slices.Contains(n.Shards, shard) }

// ranges formats ascending numbers as ranges, such as "0–3, 7".
func ranges(all []int) string {
	var parts []string
	for i, n := range all {
		if i > 0 && all[i-1] == n-1 {
			first, _, _ := strings.Cut(parts[len(parts)-1], "–")
			parts[len(parts)-1] = first + "–" + strconv.Itoa(n)
		} else {
			parts = append(parts, strconv.Itoa(n))
		}
	}
	return cmp.Or(strings.Join(parts, ", "), "none")
}

// drainWords returns the text of the dialog that confirms draining this node.
func (c *clusterView) drainWords() string {
	return "Its " + site.CountOf(len(c.self.Shards), "shard moves", "shards move") + " to the other nodes, one at a time. Deliveries pause briefly, and none are lost. " +
		"The node keeps serving clients and can then be stopped. It takes no new shards until it is restarted."
}

// removeWords returns the text of the dialog that confirms removing a node.
func removeWords(name string) string {
	return "The data on " + name + " is replicated to any core node that lacks it, and " + name + " cannot rejoin with its current data. " +
		"Remove a node only if it will not come back. Otherwise, restart it."
}
