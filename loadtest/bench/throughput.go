package main

import (
	"cmp"
	"fmt"
	"os"
	"slices"
	"strconv"
	"time"

	"github.com/wedsync/wedsync/loadtest/internal/must"
)

// load describes a closed-loop load: the number of concurrent publishers, and of channels per supplier.
type load struct{ clients, channels int }

// With few, latency limits the rate, because a channel's events are routed and delivered one at a time. With
// many, the CPU limits it.
var few, many = load{64, 1}, load{manyPublishers, 10}

func (l load) String() string {
	return fmt.Sprintf("%d clients, %d channels", l.clients, suppliers*l.channels)
}

// floodResult is the result of a closed-loop run.
type floodResult struct {
	rate, accepted float64 // events a second
	all, nodes     float64 // CPU seconds per 1,000 events
}

func (s floodResult) String() string {
	return fmt.Sprintf("%.0f/s (accepted at %.0f/s)", s.rate, s.accepted)
}

// throughput publishes as fast as the node responds, and times the deliveries.
func throughput(b *bench) []row {
	s := b.sustain(b.withSuppliers(suppliers), many, 60_000)
	return []row{
		{"accepted by HTTP and delivered, sustained", s.String(), ">= 4,500/s"},
		{"CPU time per 1,000 events: node + load + vendor", fmt.Sprintf("%.2f s (node %.2f s)", s.all, s.nodes), "<= 0.35 s"},
	}
}

// sustain publishes on the suppliers' channels in turn, and times the deliveries.
func (b *bench) sustain(s *side, l load, events int) floodResult {
	send := func(prefix string, count int) (accepted time.Duration) {
		end := s.vendor.taken.Load() + int64(count)
		accepted = timed(func() {
			b.flood(l.clients, s.targets, prefix, count, func(i int) (supplier, lane string) {
				return "s" + strconv.Itoa(i%suppliers), "x" + strconv.Itoa(i/suppliers%l.channels)
			})
		})
		must.Do(s.vendor.taken.await(b.Ctx, end))
		return accepted
	}
	send("w", 5_000) // a warm-up
	var accepted time.Duration
	own := -cpuOf(os.Getpid()) // this process runs the load and the vendor
	u := useOf(s.targets, func() { accepted = send("e", events) })
	own += cpuOf(os.Getpid())
	return floodResult{float64(events) / u.took.Seconds(), float64(events) / accepted.Seconds(), perThousand(u.cpu+own, events), perThousand(u.cpu, events)}
}

// clustered compares three nodes on this machine with a single node. They take turns, because the machine's
// speed varies. The two setups peak under different loads, so each runs both loads and its better median counts.
func clustered(b *bench) (rows []row) {
	const rounds, events = 3, 30_000
	ones, threes := map[load][]floodResult{}, map[load][]floodResult{}
	for range rounds {
		for _, l := range []load{few, many} {
			end := b.Section()
			v, n := b.startVendor(), b.start()
			n.connectAll(v, suppliers)
			ones[l] = append(ones[l], b.sustain(sideOf(v, n), l, events))
			must.Do(n.stop())
			end()
			v, t := b.startVendor(), b.startTrio()
			if rows == nil {
				rows = b.idleCluster(sideOf(v, t...))
			}
			t[0].connectAll(v, suppliers)
			threes[l] = append(threes[l], b.sustain(sideOf(v, t...), l, events))
			end()
		}
	}
	median := func(all []floodResult) floodResult {
		slices.SortFunc(all, func(a, b floodResult) int { return cmp.Compare(a.rate, b.rate) })
		return all[rounds/2]
	}
	var one, three float64
	for _, l := range []load{few, many} {
		a, t := median(ones[l]), median(threes[l])
		one, three = max(one, a.rate), max(three, t.rate)
		rows = append(rows,
			row{fmt.Sprintf("one node, %v: accepted by HTTP and delivered, sustained", l), a.String(), ""},
			row{fmt.Sprintf("three nodes, three replicas, %v: same measurement", l), t.String(), ""},
			row{"CPU time per 1,000 events: one node, three nodes", fmt.Sprintf("%.2f s, %.2f s", a.nodes, t.nodes), ""},
		)
	}
	return append(rows, row{"throughput of three nodes relative to one node", fmt.Sprintf("%.2f", three/one), ""})
}

// idleCluster measures the memory and CPU use of idle nodes.
func (b *bench) idleCluster(s *side) []row {
	b.Sleep(5 * time.Second)
	u := useOf(s.targets, func() { b.Sleep(20 * time.Second) })
	return []row{
		{"idle cluster node: resident memory, the largest of three", fmt.Sprintf("%.0f MB", u.rss), "< 100 MB"},
		{"idle cluster node: average CPU use, in percent of a core", fmt.Sprintf("%.1f %%", 100*u.processors()/float64(len(s.targets))), "< 3 %"},
	}
}
