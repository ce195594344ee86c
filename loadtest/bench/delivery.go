package main

import (
	"fmt"
	"strconv"
	"time"

	"github.com/wedsync/wedsync/loadtest/internal/latency"
	"github.com/wedsync/wedsync/loadtest/internal/must"
)

const (
	suppliers = 100
	// manyPublishers is enough concurrent publishers to fill a node as fast as the CPU allows.
	manyPublishers = 512
)

// latencies compares a node, a node limited to one processor, and the bare server, at 1,000 events a second. All
// three sync before they respond.
func latencies(b *bench) (rows []row) {
	runs := b.steadily(b.one(1), b.withEnv("GOMAXPROCS=1").one(1), b.bare(true))
	bare := runs[2].processors()
	for i, what := range []string{"at 1,000/s", "with GOMAXPROCS=1"} {
		r := runs[i]
		rows = append(rows,
			row{what + ": scheduled to delivered, p50", r.deliver.Percentile(50).String(), "< 3 ms"},
			row{what + ": scheduled to delivered, p99", r.deliver.Percentile(99).String(), "< 8 ms"},
			row{what + ": scheduled to accepted, p99", r.accept.Percentile(99).String(), "< 8 ms"},
			row{what + ": cores used by the node", fmt.Sprintf("%.2f, %.1f times the %.2f of a bare server with a synced log", r.processors(), r.processors()/bare, bare), ""},
		)
	}
	return append(rows, row{"a bare server with a synced log: scheduled to delivered, p99", runs[2].deliver.Percentile(99).String(), ""})
}

// steadyRun holds one side's results at a fixed rate.
type steadyRun struct {
	accept, deliver latency.Samples // measured from each event's scheduled time
	use
}

// steadyTurn is the length of a turn in steadily.
const steadyTurn = 3 * time.Second

// steadily publishes 1,000 events a second to each side, in turns.
func (b *bench) steadily(sides ...*side) []steadyRun {
	runs := make([]steadyRun, len(sides))
	uses := takeTurns(sides, func(i, turn int) {
		accept, deliver := b.pace(sides[i], prefixOf(turn), 1000, steadyTurn)
		if turn > 0 {
			runs[i].accept = append(runs[i].accept, accept...)
			runs[i].deliver = append(runs[i].deliver, deliver...)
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
	n.flood(manyPublishers, []target{n.target()}, "x", count, func(i int) (supplier, lane string) { return "stuck", "l" + strconv.Itoa(i%500) })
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
			return deliver.Percentile(99)
		}
		b.Together(func() { before = p99(quiet) }, func() { after = p99(sideOf(v, n)) })
	}
	end := v.taken.Load() + waiting
	v.broken.Store(false)
	took := timed(func() { must.Do(v.taken.await(b.Ctx, end)) })
	return []row{
		{"p99 at 500/s while a vendor is down with 100,000 pending", fmt.Sprintf("%v, without the backlog %v: %.2f times", after, before, float64(after)/float64(before)), "< 1.5 times"},
		{"draining the 100,000 after the vendor recovers", fmt.Sprintf("all arrived, %.0f/s", waiting/took.Seconds()), ""},
	}
}
