package main

import (
	"fmt"
	"os"
	"strconv"
	"time"

	"github.com/wedsync/wedsync/loadtest/internal/must"
)

const suppliers = 100

// load describes a closed-loop load: the number of concurrent publishers, and of channels per supplier.
type load struct {
	clients, channels int
}

// With few, latency limits the rate, because a channel's events are routed and delivered one at a time. With
// many, the CPU limits it.
var few, many = load{64, 1}, load{512, 10}

func (l load) String() string {
	return fmt.Sprintf("%d clients, %d channels", l.clients, suppliers*l.channels)
}

// throughput publishes as fast as the node responds, and times the deliveries.
func throughput(b *bench) []row {
	s := b.sustain(b.withSuppliers(suppliers), many, 60_000)
	return []row{
		{"accepted by HTTP and delivered, sustained", s.String(), ">= 4,500/s"},
		{"CPU time per 1,000 events: node + load + vendor", fmt.Sprintf("%.2f s (node %.2f s)", s.all, s.nodes), "<= 0.35 s"},
	}
}

// floodResult is the result of a closed-loop run.
type floodResult struct {
	rate, accepted float64 // events a second
	all, nodes     float64 // CPU seconds per 1,000 events
}

func (s floodResult) String() string {
	return fmt.Sprintf("%.0f/s (accepted at %.0f/s)", s.rate, s.accepted)
}

// sustain publishes on the suppliers' channels in turn, and times the deliveries.
func (b *bench) sustain(s *side, l load, events int) floodResult {
	const warm = 5_000
	channel := func(i int) (supplier, lane string) {
		return "s" + strconv.Itoa(i%suppliers), "x" + strconv.Itoa(i/suppliers%l.channels)
	}
	b.flood(l.clients, s.targets, "w", warm, channel)
	must.Do(s.vendor.taken.await(b.ctx, warm))
	var accepted time.Duration
	own := -cpuOf(os.Getpid()) // this process runs the load and the vendor
	u := useOf(s.targets, func() {
		accepted = timed(func() { b.flood(l.clients, s.targets, "e", events, channel) })
		must.Do(s.vendor.taken.await(b.ctx, int64(warm+events)))
	})
	own += cpuOf(os.Getpid())
	return floodResult{
		rate: float64(events) / u.took.Seconds(), accepted: float64(events) / accepted.Seconds(),
		all: perThousand(u.cpu+own, events), nodes: perThousand(u.cpu, events),
	}
}

// latency compares a node, a node limited to one processor, and the bare server, at 1,000 events a second. All
// three sync before they respond.
func latency(b *bench) (rows []row) {
	runs := b.steadily(steadyTurn, b.one(1), b.withEnv("GOMAXPROCS=1").one(1), b.bare(true))
	bare := runs[2].processors()
	for i, what := range []string{"at 1,000/s", "with GOMAXPROCS=1"} {
		r := runs[i]
		rows = append(rows,
			row{what + ": scheduled to delivered, p50", r.deliver.quantile(50).String(), "< 3 ms"},
			row{what + ": scheduled to delivered, p99", r.deliver.quantile(99).String(), "< 8 ms"},
			row{what + ": scheduled to accepted, p99", r.accept.quantile(99).String(), "< 8 ms"},
			row{what + ": cores used by the node", fmt.Sprintf("%.2f, %.1f times the %.2f of a bare server with a synced log", r.processors(), r.processors()/bare, bare), ""},
		)
	}
	return append(rows, row{"a bare server with a synced log: scheduled to delivered, p99", runs[2].deliver.quantile(99).String(), ""})
}

// steadyRun holds one side's results at a fixed rate.
type steadyRun struct {
	accept, deliver histogram // measured from each event's scheduled time
	use
}

// steadyTurn is the usual length of a turn in steadily.
const steadyTurn = 3 * time.Second

// steadily publishes 1,000 events a second to each side, in turns of the given length.
func (b *bench) steadily(length time.Duration, sides ...*side) []steadyRun {
	runs := make([]steadyRun, len(sides))
	for i := range runs {
		runs[i].accept, runs[i].deliver = newHistogram(), newHistogram()
	}
	uses := takeTurns(sides, func(i, turn int) {
		if accept, deliver := b.pace(sides[i], prefixOf(turn), 1000, length); turn > 0 {
			runs[i].accept.Merge(accept.Histogram)
			runs[i].deliver.Merge(deliver.Histogram)
		}
	})
	for i, u := range uses {
		runs[i].use = u
	}
	return runs
}

// pileUp connects the suppliers to v, and publishes count events for one more integration, whose vendor is down.
func (n *node) pileUp(v *vendor, count int) {
	n.connectAll(v, suppliers)
	v.broken.Store(true)
	n.connect("stuck", v.url+"/stuck")
	n.flood(many.clients, []target{n.target()}, "x", count, func(i int) (supplier, lane string) { return "stuck", "l" + strconv.Itoa(i%500) })
}

// stuck measures whether a backlog slows other deliveries. It runs two nodes at 500 events a second at the same
// time. One of them also has 100,000 pending deliveries for a vendor that is down.
func stuck(b *bench) []row {
	const waiting = 100_000
	b = b.sharedBy(1)
	quiet, v, n := b.withSuppliers(suppliers), b.startVendor(), b.start()
	n.pileUp(v, waiting)
	var before, after time.Duration
	for turn, length := range []time.Duration{3 * time.Second, 20 * time.Second} { // a warm-up, then the measured run
		p99 := func(s *side) time.Duration {
			_, deliver := b.pace(s, prefixOf(turn), 500, length)
			return deliver.quantile(99)
		}
		b.together(func() { before = p99(quiet) }, func() { after = p99(sideOf(v, n)) })
	}
	end := v.taken.Load() + waiting
	v.broken.Store(false)
	took := timed(func() { must.Do(v.taken.await(b.ctx, end)) })
	return []row{
		{"p99 at 500/s while a vendor is down with 100,000 pending", fmt.Sprintf("%v, without the backlog %v: %.2f times", after, before, float64(after)/float64(before)), "< 1.5 times"},
		{"draining the 100,000 after the vendor recovers", fmt.Sprintf("all arrived, %.0f/s", waiting/took.Seconds()), ""},
	}
}
