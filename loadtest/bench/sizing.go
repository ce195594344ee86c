package main

import (
	"fmt"
	"strconv"
	"time"

	"github.com/wedsync/wedsync/loadtest/internal/must"
)

const (
	sizingRate    = 20 // changes per second, which six nodes on two cores can sustain
	sizingChanges = 2 * changeWeddings
)

// sizing measures what a change costs each role. It has two workers, so that channels, weddings and integrations are
// often on different nodes.
func sizing(b *bench) []row {
	b = b.sharedBy(10 * changeSuppliers)
	cores := b.startTrio()
	first, second := b.join(cores[0], "worker-1", "worker"), b.join(cores[0], "worker-2", "worker")
	edge := b.join(cores[0], "edge", "edge")
	s := broadcasting(b.webhookSide(10*changeSuppliers, edge), timelineBody)
	b.offerChanges(s, prefixOf(0), changeWeddings) // to create the weddings

	at := cores.leader()
	leader, follower := cores[at], cores[(at+1)%len(cores)]
	before := follower.streamBytes()
	used := cpuDuring([]int{leader.PID(), follower.PID(), first.PID(), second.PID(), edge.PID()}, func() {
		b.offerChanges(s, prefixOf(1), sizingChanges)
	})
	after := follower.streamBytes()
	if cores.leader() != at {
		must.Failf("the log's leader changed during the measurement; repeat it on an idle machine")
	}
	cpu := func(role string, used time.Duration) row {
		return row{"  " + role, fmt.Sprintf("%.1f ms", perThousand(used, sizingChanges)), ""}
	}
	disk := func(stream string) float64 { return float64(after[stream]-before[stream]) / sizingChanges / 1000 }
	return []row{
		{fmt.Sprintf("CPU time per change with %d webhooks, at %d/s", changeSuppliers, sizingRate), "", ""},
		cpu("core leader", used[0]),
		cpu("core follower", used[1]),
		cpu("both workers", used[2]+used[3]),
		cpu("edge", used[4]),
		{"  disk per change on each core node: its events, its records", fmt.Sprintf("%.1f KB, %.1f KB", disk("EV"), disk("REC")), ""},
	}
}

// offerChanges publishes changes at sizingRate, and waits until every supplier has them.
func (b *bench) offerChanges(s *side, prefix string, count int) {
	calls := s.vendor.taken.Load() + int64(count*changeSuppliers)
	b.atRate(sizingRate, count, func(i int, _ time.Time) {
		p := &publisher{target: s.targets[0]}
		must.Do(p.dial())
		defer p.close()
		must.Do(p.publish("", "", prefix+strconv.Itoa(i)))
	})
	must.Do(s.vendor.taken.await(b.Ctx, calls))
}
