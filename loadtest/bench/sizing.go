package main

import (
	"fmt"
	"slices"
	"strconv"
	"time"

	"github.com/wedsync/wedsync/loadtest/internal/latency"
	"github.com/wedsync/wedsync/loadtest/internal/must"
)

// sizing measures what a change costs the busiest node of each layout, which limits the cluster's rate.
func sizing(b *bench) (rows []row) {
	for _, workers := range []int{0, 3, 6} {
		rows = append(rows, b.layoutCost(workers)...)
	}
	return rows
}

// layoutCost lets three core nodes and some workers take turns with a single node.
func (b *bench) layoutCost(workers int) []row {
	defer b.Section()()
	const integrations = 10 * changeSuppliers
	b = b.sharedBy(integrations)
	single, cores := b.start(), b.startTrio()
	var pids []int
	for _, n := range cores {
		pids = append(pids, n.PID())
	}
	for i := range workers {
		pids = append(pids, cores.join("worker-"+strconv.Itoa(i+1), "worker").PID())
	}
	cluster := b.webhookSide(integrations, cores...)
	sides := []*side{broadcasting(b.webhookSide(integrations, single), timelineBody), broadcasting(cluster, timelineBody)}

	count := b.scaled(changesPerTurn)
	costs := make([]float64, len(pids)) // in milliseconds for one change
	alone := per(turns*count, takeTurns(sides, func(i, turn int) {
		used := cpuDuring(pids, func() { b.flow(sides[i], prefixOf(turn), count, changesInFlight, changeSuppliers) })
		if sides[i] == cluster && turn > 0 {
			for k := range used {
				costs[k] += perThousand(used[k], turns*count)
			}
		}
	})...)[0].cpu

	busiest := func(role string, costs []float64) row {
		most := slices.Max(costs)
		return row{"  the busiest " + role, fmt.Sprintf("%.1f ms, %.2f of a single node", most, most/alone), ""}
	}
	rows := []row{
		{fmt.Sprintf("CPU time per change with %d webhooks, on three core nodes and %d workers", changeSuppliers, workers), "", ""},
		{"  a single node in the same run", fmt.Sprintf("%.1f ms", alone), ""},
		busiest("core node", costs[:len(cores)]),
	}
	if workers > 0 {
		rows = append(rows, busiest("worker", costs[len(cores):]))
	}
	return rows
}

// quietChange measures one change at a time on three core nodes, where nothing else fills their batches.
func quietChange(b *bench) []row {
	const changes, pause = 60, 400 * time.Millisecond
	var sides []*side
	for _, build := range b.builds() {
		sides = append(sides, broadcasting(build.three(10*changeSuppliers), timelineBody))
	}
	took := make([]latency.Samples, len(sides))
	takeRounds(b.scaled(changes), sides, func(i, turn int) {
		b.Sleep(pause)
		p := sides[i].targets[0].newPublisher()
		must.Do(p.Dial())
		defer p.Close()
		calls := sides[i].vendor.taken.Load() + changeSuppliers
		took[i] = append(took[i], timed(func() {
			must.Do(p.publish("", "", prefixOf(turn)+strconv.Itoa(turn*changeWeddings)))
			must.Do(sides[i].vendor.taken.await(b.Ctx, calls))
		}))
	})
	median := func(i int) float64 { return took[i].Milliseconds(50) }
	return []row{b.compared("one change on a quiet cluster, published to the last delivery: p50, ms", "", median)}
}
