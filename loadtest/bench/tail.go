package main

import (
	"fmt"
	"strconv"
	"sync/atomic"

	"github.com/wedsync/wedsync/loadtest/internal/latency"
	"github.com/wedsync/wedsync/loadtest/internal/must"
)

// tail measures the time from publishing a change until the last of its suppliers has it.
func tail(b *bench) (rows []row) {
	var sides []*side
	for _, build := range b.builds() {
		sides = append(sides, broadcasting(build.one(10*changeSuppliers), timelineBody))
	}
	count, took := b.scaled(changesPerTurn), make([]latency.Samples, len(sides))
	runs := per(turns*count, takeTurns(sides, func(i, turn int) {
		if times := b.timeChanges(sides[i], prefixOf(turn), count); turn > 0 {
			took[i] = append(took[i], times...)
		}
	})...)
	add := func(what, target string, value func(i int) float64) {
		rows = append(rows, b.compared(what, target, value))
	}
	add(fmt.Sprintf("changes per second, %d in flight, %d webhooks each", changesInFlight, changeSuppliers), "", func(i int) float64 { return runs[i].rate })
	add("  CPU time per change, ms", "", func(i int) float64 { return runs[i].cpu })
	add("  published to the last delivery: p50, ms", "", func(i int) float64 { return took[i].Milliseconds(50) })
	add("  p99, ms", "", func(i int) float64 { return took[i].Milliseconds(99) })
	add("  p99 relative to p50", "<= 5", func(i int) float64 { return took[i].Milliseconds(99) / took[i].Milliseconds(50) })
	return rows
}

// timeChanges publishes count changes. A wedding has at most one in flight, so that none is skipped as superseded.
func (b *bench) timeChanges(s *side, prefix string, count int) latency.Samples {
	free := make(chan int, changeWeddings)
	for wedding := range changeWeddings {
		free <- wedding
	}
	took := make(latency.Samples, count)
	var begun atomic.Int64
	b.Parallel(changesInFlight, changesInFlight, func(int) {
		p := &publisher{target: s.targets[0]}
		must.Do(p.dial())
		defer p.close()
		for n := int(begun.Add(1)); n <= count; n = int(begun.Add(1)) {
			wedding := receive(b.Ctx, free)
			id, calls := prefix+strconv.Itoa(n*changeWeddings+wedding), newCounter(changeSuppliers)
			s.vendor.awaited.Store(id, calls)
			took[n-1] = timed(func() {
				must.Do(p.publish("", "", id))
				must.Do(calls.await(b.Ctx, changeSuppliers))
			})
			s.vendor.awaited.Delete(id)
			free <- wedding
		}
	})
	return took
}
