package admin_test

import (
	"context"
	"net/http"
	"net/url"
	"testing"

	"github.com/wedsync/wedsync/cluster"
	"github.com/wedsync/wedsync/cluster/journal"
	"github.com/wedsync/wedsync/cluster/journal/nodehealth"
	"github.com/wedsync/wedsync/edge/access"
	"github.com/wedsync/wedsync/edge/api"
)

// nodes is a fixed list of cluster members.
type nodes []cluster.Member

func (n nodes) View() *cluster.View { return cluster.NewView(n...) }

// replicatedLog is an event log that reports a fixed list of replicas.
type replicatedLog struct {
	*journal.Journal
	peers   []nodehealth.CoreNode
	removed string
}

func (l *replicatedLog) Shards() int { return 8 }

func (l *replicatedLog) CoreNodes(context.Context) ([]nodehealth.CoreNode, error) {
	return l.peers, nil
}

func (l *replicatedLog) RemovePeer(_ context.Context, name string) error {
	l.removed = name
	return nil
}

func TestNodesPageDrainsAndRemovesNodes(t *testing.T) {
	t.Parallel()
	core := cluster.Core | cluster.Edge
	held := &replicatedLog{peers: []nodehealth.CoreNode{
		{Name: "n1", Copy: true, Leader: true, Online: true, Current: true},
		{Name: "n2", Copy: true, Online: true, Lag: 1234},
		{Name: "n4", Copy: true, Lag: 9},
		{Name: "n5", Copy: true, Online: true, Current: true},
	}}
	drained := false
	n := start(t, func(c *api.Config) {
		held.Journal, c.Log = c.Log.(*journal.Journal), held
		c.Members = nodes{
			{Name: "n1", Roles: core, State: cluster.Up, Addr: "a:1", Incarnation: 1000, Version: "1.2.3", Endpoints: cluster.Endpoints{HTTP: "a:80"}},
			{Name: "n2", Roles: cluster.Core, State: cluster.Up, Addr: "b:1", Incarnation: 1000},
			{Name: "n3", Roles: cluster.Core, State: cluster.Joining, Addr: "c:1", Incarnation: 1000},
			{Name: "n5", Roles: cluster.Core, State: cluster.Up, Addr: "e:1", Incarnation: 1000, Failed: true},
		}
		c.Drain = func(context.Context) error { drained = true; return nil }
	})
	b := n.signedIn(t, adminKey)
	b.get("/admin/cluster").shows(t, "2 of 5 nodes are up", "behind by 1,234 entries", "Leader", "Replica, behind", "1,234", "Missing", "Failed", "Joining", "serving this page", "a:80", "Drain…", "Remove n4 permanently?",
		"move to the other nodes", "is replicated to any core node that lacks it")
	viewer := n.signedIn(t, n.key(t, access.Key{Name: "viewer", Scopes: []access.Scope{access.StatusRead}}))
	seen := viewer.get("/admin/cluster")
	seen.shows(t, "Leader")
	seen.hides(t, "Drain", "Remove")
	for _, path := range []string{"/admin/cluster/drain", "/admin/cluster/nodes/n4/remove"} {
		if got := viewer.post(path, url.Values{"name": {"n4"}, "node": {"n1"}}, htmx()...); got.status != http.StatusForbidden {
			t.Errorf("%s with a read-only key: %d", path, got.status)
		}
	}
	if got := b.post("/admin/cluster/drain", url.Values{"node": {"n2"}}, htmx()...); got.status != http.StatusUnprocessableEntity || drained {
		t.Errorf("the page of another node: %d %s", got.status, got.body)
	}
	b.post("/admin/cluster/drain", url.Values{"node": {"n1"}}, htmx()...).shows(t, "handed over")
	if got := b.post("/admin/cluster/nodes/n4/remove", url.Values{"name": {"n5"}}, htmx()...); got.status != http.StatusUnprocessableEntity || held.removed != "" {
		t.Errorf("with another name: %d, removed %q", got.status, held.removed)
	}
	if got := b.post("/admin/cluster/nodes/n2/remove", url.Values{"name": {"n2"}}, htmx()...); got.status != http.StatusConflict || held.removed != "" {
		t.Errorf("a node that is alive: %d, removed %q", got.status, held.removed)
	}
	b.post("/admin/cluster/nodes/n4/remove", url.Values{"name": {"n4"}}, htmx()...).shows(t, "n4 was removed")
	if !drained || held.removed != "n4" {
		t.Errorf("drained: %t, removed %q", drained, held.removed)
	}
}

func TestSingleNodeCannotBeDrained(t *testing.T) {
	t.Parallel()
	b := start(t).signedIn(t, adminKey)
	page := b.get("/admin/cluster")
	page.shows(t, "Single node", "The node is up")
	page.hides(t, "Drain…", "Remove…")
	if got := b.post("/admin/cluster/drain", url.Values{"node": {"n1"}}, htmx()...); got.status != http.StatusConflict {
		t.Errorf("draining it: %d %s", got.status, got.body)
	}
}

// The cluster page agrees with the incident banner above it.
func TestNodesPageReportsLostQuorum(t *testing.T) {
	t.Parallel()
	held := &replicatedLog{peers: []nodehealth.CoreNode{{Name: "n1", Copy: true, Online: true}, {Name: "n2", Copy: true}, {Name: "n3", Copy: true}}}
	n := start(t, func(c *api.Config) { held.Journal, c.Log = c.Log.(*journal.Journal), held })
	n.signedIn(t, adminKey).get("/admin/cluster").shows(t, "Nothing can be stored</strong>: ", "n2 and n3")
}
