package main

import (
	"fmt"
	"strconv"
	"sync"
	"time"

	"github.com/wedsync/wedsync/loadtest/internal/must"
)

// These measurements cover the main path, from an HTTP publish to the vendor. A window limits the events that
// are published but not yet delivered, so that publishing cannot outrun delivery. The same load goes to the bare
// server, and the ratio between the two results is comparable across machines.

const (
	windowChannels    = 512
	windowConnections = 64
	windowEvents      = 50_000

	noSync = "log.syncAlways=false"
)

// windowResult is the result of a run with a window.
type windowResult struct {
	rate, cpu float64 // events a second; the target's CPU seconds per 1,000 events
	rss       float64 // MB, the maximum after any turn
}

// per relates each use to the number of events that has caused it.
func per(events int, uses ...use) (runs []windowResult) {
	for _, u := range uses {
		runs = append(runs, windowResult{rate: float64(events) / u.took.Seconds(), cpu: perThousand(u.cpu, events), rss: u.rss})
	}
	return runs
}

func (t windowResult) String() string {
	return fmt.Sprintf("%.0f/s, %.2f s, %.0f MB", t.rate, t.cpu, t.rss)
}

// deliveries compares a node with the bare server, using 1 and 200 integrations and 200 and 1,000 events in
// flight. Both sync before they respond.
func deliveries(b *bench) (rows []row) {
	for _, integrations := range []int{1, 200} {
		for _, under := range []int{200, 1000} {
			end := b.Section()
			runs := b.inTurns(b.scaled(windowEvents), under, b.one(integrations), b.bare(true))
			end()
			run, bare := runs[0], runs[1]
			rows = append(rows,
				row{fmt.Sprintf("%d integrations, %d in flight: rate, CPU time per 1,000, memory", integrations, under), run.String(), "< 200 MB"},
				row{"  a bare server with a synced log", bare.String(), ""},
				row{"  the node's rate and CPU time relative to the bare server", fmt.Sprintf("%.2f, %.1f", run.rate/bare.rate, run.cpu/bare.cpu), "rate >= 0.5"},
			)
		}
	}
	return rows
}

// unsynced compares a node that has log.syncAlways=false with a bare server that does not sync.
func unsynced(b *bench) []row {
	end := b.Section()
	runs := b.inTurns(b.scaled(windowEvents), 1000, b.with(noSync).one(1), b.bare(false))
	end()
	paced := b.steadily(b.with(noSync).one(1), b.bare(false))
	run, bare := runs[0], runs[1]
	return []row{
		{"log.syncAlways=false, 1 integration, 1000 in flight: rate, CPU time per 1,000, memory", run.String(), "< 200 MB"},
		{"  a bare server with an unsynced log", bare.String(), ""},
		{"  the node's rate and CPU time relative to the bare server", fmt.Sprintf("%.2f, %.1f", run.rate/bare.rate, run.cpu/bare.cpu), ""},
		{"log.syncAlways=false, at 1,000/s: scheduled to delivered, p99", paced[0].deliver.Percentile(99).String(), ""},
		{"  a bare server with an unsynced log", paced[1].deliver.Percentile(99).String(), ""},
	}
}

// lasting measures a node after eleven minutes at 1,000 events a second, when its ten-minute deduplication
// window is full.
func lasting(b *bench) []row {
	s := b.withSuppliers(suppliers)
	b.pace(s, "b", 1000, 11*time.Minute)
	run := b.steadily(s)[0]
	return []row{
		{"at 1,000/s for eleven minutes: memory", fmt.Sprintf("%.0f MB", run.rss), "< 200 MB"},
		{"after that: scheduled to delivered, p99", run.deliver.Percentile(99).String(), "< 8 ms"},
		{"cores used by the node", fmt.Sprintf("%.2f", run.processors()), ""},
	}
}

// inTurns sends each side the given number of events after a warm-up, with at most under events in flight.
func (b *bench) inTurns(events, under int, sides ...*side) []windowResult {
	return per(events, takeTurns(sides, func(i, turn int) { b.flow(sides[i], prefixOf(turn), events/turns, under, 1) })...)
}

// flow publishes count events that cause each deliveries, with at most under events in flight, and returns when the
// vendor has all the deliveries. If there is no integration, it returns when all events are accepted.
func (b *bench) flow(s *side, prefix string, count, under, each int) {
	v := s.vendor
	if v.integrations == 0 {
		each = 0
	}
	room := make(chan struct{}, under*each)
	v.release.Store(&room)
	defer v.release.Store(nil)
	end := v.taken.Load() + int64(count*each)
	var entering sync.Mutex // otherwise several events could each hold a part of the room
	b.flood(windowConnections, s.targets, prefix, count, func(i int) (supplier, lane string) {
		entering.Lock()
		defer entering.Unlock()
		for range each {
			select {
			case room <- struct{}{}:
			case <-b.Ctx.Done():
			}
		}
		return v.channel(i)
	})
	must.Do(v.taken.await(b.Ctx, end))
}

// channel returns the channel for event i. Each channel is routed to one integration, if there are any.
func (v *vendor) channel(i int) (supplier, lane string) {
	c := i % windowChannels
	if v.integrations == 0 {
		return "nobody", "x" + strconv.Itoa(c)
	}
	return "s" + strconv.Itoa(c%v.integrations), "x" + strconv.Itoa(c)
}
