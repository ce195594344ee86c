package main

import (
	"cmp"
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
	t[0].until("the log has a leader", 200*time.Millisecond, func() bool {
		type member struct{ Name, Log string }
		var members struct{ Items []member }
		must.Do(t[0].api.Call(t[0].ctx, http.MethodGet, "/api/cluster/members", nil, &members))
		leader = slices.IndexFunc(t, func(n *node) bool { return slices.Contains(members.Items, member{n.flag("--name"), "leader"}) })
		return leader >= 0
	})
	return leader
}

// clustered compares three nodes on this machine with a single node. They take turns, because the machine's
// speed varies. The two setups peak under different loads, so each runs both loads and its better result counts.
func clustered(b *bench) (rows []row) {
	const rounds, events = 3, 30_000
	loads := []load{few, many}
	alone := func(l load) floodResult {
		defer b.section()()
		v, n := b.startVendor(), b.start()
		n.connectAll(v, suppliers)
		result := b.sustain(sideOf(v, n), l, events)
		must.Do(n.stop())
		return result
	}
	together := func(l load) floodResult {
		defer b.section()()
		v, t := b.startVendor(), b.startTrio()
		if rows == nil {
			rows = b.idleCluster(sideOf(v, t...))
		}
		t[0].connectAll(v, suppliers)
		return b.sustain(sideOf(v, t...), l, events)
	}
	ones, threes := make([][]floodResult, len(loads)), make([][]floodResult, len(loads))
	for range rounds {
		for i, l := range loads {
			ones[i], threes[i] = append(ones[i], alone(l)), append(threes[i], together(l))
		}
	}
	var one, three float64
	for i, l := range loads {
		a, t := median(ones[i]), median(threes[i])
		one, three = max(one, a.rate), max(three, t.rate)
		rows = append(rows,
			row{fmt.Sprintf("one node, %v: accepted by HTTP and delivered, sustained", l), a.String(), ""},
			row{fmt.Sprintf("three nodes, three replicas, %v: same measurement", l), t.String(), ""},
			row{"CPU time per 1,000 events: one node, three nodes", fmt.Sprintf("%.2f s, %.2f s", a.nodes, t.nodes), ""},
		)
	}
	return append(rows, row{"throughput of three nodes relative to one node", fmt.Sprintf("%.2f", three/one), ""})
}

// clusterDeliveries compares three nodes with one node, using one integration and 1,000 events in flight. A
// third setup, three nodes that only store events, gives the upper bound for faster delivery.
func clusterDeliveries(b *bench) []row {
	runs := b.inTurns(windowEvents, 1000, b.one(1), b.three(1), b.three(0))
	compared := func(t windowResult) string { return fmt.Sprintf("%v; %.2f of one node's rate", t, t.rate/runs[0].rate) }
	return []row{
		{"one node, 1 integration, 1000 in flight", runs[0].String(), ""},
		{"three nodes, same load", compared(runs[1]), ""},
		{"three nodes that store the events and deliver none", compared(runs[2]), ""},
	}
}

// median returns the run with the median rate.
func median(all []floodResult) floodResult {
	slices.SortFunc(all, func(a, b floodResult) int { return cmp.Compare(a.rate, b.rate) })
	return all[len(all)/2]
}

// idleCluster measures the memory and CPU use of idle nodes.
func (b *bench) idleCluster(s *side) []row {
	b.sleep(5 * time.Second)
	u := useOf(s.targets, func() { b.sleep(20 * time.Second) })
	return []row{
		{"idle cluster node: resident memory, the largest of three", fmt.Sprintf("%.0f MB", u.rss), "< 100 MB"},
		{"idle cluster node: average CPU use, in percent of a core", fmt.Sprintf("%.1f %%", 100*u.processors()/float64(len(s.targets))), "< 3 %"},
	}
}
