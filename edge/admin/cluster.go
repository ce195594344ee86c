package admin

import (
	"cmp"
	"net/url"
	"slices"
	"strconv"
	"strings"

	"github.com/a-h/templ"

	"github.com/wedsync/wedsync/analytics/alerts"
	"github.com/wedsync/wedsync/edge/access"
	"github.com/wedsync/wedsync/edge/api"
	"github.com/wedsync/wedsync/edge/problem"
)

const clusterPath = "/admin/cluster"

func (a *Admin) routeCluster(s *site) {
	s.page(page{path: clusterPath, name: "Cluster", icon: "cluster", group: operationsGroup, scope: access.StatusRead, show: a.cluster})
	s.act(clusterPath+"/drain", func(v *visit) (templ.Component, error) {
		if node := v.PostFormValue("node"); node != a.cfg.Node { // a load balancer sent the form to another node
			return nil, problem.New(problem.FieldInvalid, "this request reached node %s, not %.100q; to drain a node, open this page at that node's own address", a.cfg.Node, node)
		}
		return done(a.cfg.Node + " has handed over its shards. It keeps serving clients until it is stopped."), v.Drain(v.Context())
	})
	s.act(clusterPath+"/nodes/{name}/remove", func(v *visit) (templ.Component, error) {
		name := v.PathValue("name")
		if v.FormValue("name") != name {
			return nil, problem.New(problem.FieldInvalid, "enter the node's name to confirm its removal: %.100s", name)
		}
		return done(name + " was removed from the cluster. Its data is replicated to any core node that lacks it."), v.RemoveMember(v.Context(), name)
	})
}

// Values of api.Member's State, Roles and Log fields.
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
	nodes  []api.Member
	shards int // total over all nodes
	up     int
	leader string
	stores bool   // the event log has a quorum
	lost   string // why the event log cannot store anything, from the incident; empty if it can
	lag    uint64 // lag of the slowest replica
	others bool   // another worker or core node is up to take over this node's shards
	self   api.Member
}

func (a *Admin) cluster(v *visit) (screen, error) {
	nodes, err := v.Members(v.Context())
	if err != nil {
		return screen{}, err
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
		if n.Name == a.cfg.Node {
			c.self = n
		} else if n.State == nodeUp && (slices.Contains(n.Roles, coreRole) || slices.Contains(n.Roles, workerRole)) {
			c.others = true
		}
	}
	if v.may(access.IntegrationsRead) {
		_, _ = v.incidents() // on error, use the last known incidents
	}
	for _, i := range v.admin.incidents.peek(v) {
		if i.Kind == alerts.LogDown {
			c.lost = i.Effect
		}
	}
	if c.stores = whole > copies/2; !c.stores {
		c.leader = "" // a leader notices a lost quorum only later
	}
	return screen{
		title: "Cluster", body: clusterBody(v, &c), live: []part{{"cluster", clusterPart(v, &c)}, {"cluster-dialogs", clusterDialogs(v, &c)}},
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
		return c.leader + " is the event log's leader. The slowest replica is behind by " + countOf(c.lag, "entry.", "entries.")
	}
	return c.leader + " is the event log's leader."
}

// drains reports whether this node can be drained.
func (c *clusterView) drains() bool {
	return c.others && c.self.State == nodeUp && len(c.self.Shards) > 0
}

// removable reports whether a node is missing but still counts as a member of the event log.
func removable(n *api.Member) bool { return n.State == nodeMissing }

func removeURL(name string) string { return clusterPath + "/nodes/" + url.PathEscape(name) + "/remove" }

// nodeTone returns the state whose icon and color represent a node.
func nodeTone(n *api.Member) string {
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
func nodeWords(n *api.Member) string {
	if len(n.Troubles) > 0 {
		return sentence(strings.Join(n.Troubles, "; "))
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
func logWords(n *api.Member) string {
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
func owns(n *api.Member, shard int) bool { return slices.Contains(n.Shards, shard) }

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
	return "Its " + countOf(len(c.self.Shards), "shard moves", "shards move") + " to the other nodes, one at a time. Deliveries pause briefly, and none are lost. " +
		"The node keeps serving clients and can then be stopped. It takes no new shards until it is restarted."
}

// removeWords returns the text of the dialog that confirms removing a node.
func removeWords(name string) string {
	return "The data on " + name + " is replicated to any core node that lacks it, and " + name + " cannot rejoin with its current data. " +
		"Remove a node only if it will not come back. Otherwise, restart it."
}
