package main

import (
	"crypto/rand"
	"encoding/base64"
	"fmt"
	"net/http"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/wedsync/wedsync/loadtest/internal/must"
	"github.com/wedsync/wedsync/loadtest/nodeproc"
)

// trio is a cluster of three nodes on this machine.
type trio []*node

// startTrio starts three nodes with empty stores together and waits until all are ready.
func (b *bench) startTrio() (t trio) {
	raw := make([]byte, 32)
	_, _ = rand.Read(raw) // never fails
	seeds := []string{must.Get(nodeproc.FreeBind()), must.Get(nodeproc.FreeBind()), must.Get(nodeproc.FreeBind())}
	for i, seed := range seeds {
		t = append(t, b.launch("--name", "n"+strconv.Itoa(i+1), "--bind", seed, "--join", strings.Join(seeds, ","),
			"--cluster-key", base64.StdEncoding.EncodeToString(raw)))
	}
	for _, n := range t {
		n.await()
	}
	return t
}

// join starts a node with the given roles in core's cluster, and waits until it is ready.
func (b *bench) join(core *node, name, roles string) *node {
	return b.start("--name", name, "--roles", roles, "--bind", must.Get(nodeproc.FreeBind()), "--join", core.flag("--join"), "--cluster-key", core.flag("--cluster-key"))
}

// flag returns the value of one of the node's flags.
func (n *node) flag(name string) string { return n.cfg.Flags[slices.Index(n.cfg.Flags, name)+1] }

// leader returns the index of the node that leads the log.
func (t trio) leader() (leader int) {
	t[0].Until("the log has a leader", 200*time.Millisecond, func() bool {
		type member struct{ Name, Log string }
		var members struct{ Items []member }
		t[0].call(http.MethodGet, "/api/cluster/members", nil, &members)
		leader = slices.IndexFunc(t, func(n *node) bool { return slices.Contains(members.Items, member{n.flag("--name"), "leader"}) })
		return leader >= 0
	})
	return leader
}

// clusterDeliveries compares three nodes with one node, using one integration and 1,000 events in flight. A
// third setup, three nodes that only store events, gives the upper bound for faster delivery.
func clusterDeliveries(b *bench) []row {
	runs := b.inTurns(b.scaled(windowEvents), 1000, b.one(1), b.three(1), b.three(0))
	compared := func(t windowResult) string { return fmt.Sprintf("%v; %.2f of one node's rate", t, t.rate/runs[0].rate) }
	return []row{
		{"one node, 1 integration, 1000 in flight", runs[0].String(), ""},
		{"three nodes, same load", compared(runs[1]), ""},
		{"three nodes that store the events and deliver none", compared(runs[2]), ""},
	}
}
