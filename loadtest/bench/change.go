package main

import (
	"fmt"
	"strconv"
	"strings"
	"sync/atomic"

	"github.com/wedsync/wedsync/loadtest/internal/latency"
	"github.com/wedsync/wedsync/loadtest/internal/must"
)

// The product's main job: one change to a wedding reaches each of its suppliers.
const (
	changeSuppliers = 15  // of each wedding
	changeWeddings  = 300 // they share 150 suppliers
	changesPerTurn  = 900
	changesInFlight = windowConnections
)

// change compares a node with the bare server, which syncs once and makes the same signed calls. A second node delivers
// the same number of events without facts.
func change(b *bench) []row {
	runs := b.changesInTurns(
		broadcasting(b.one(10*changeSuppliers), timelineBody),
		broadcasting(b.bare(true), timelineBody),
		broadcasting(b.one(10*changeSuppliers), noteBody),
	)
	return []row{
		{fmt.Sprintf("one change to a wedding with %d suppliers: rate, CPU time per 1,000, memory", changeSuppliers), runs[0].String(), ""},
		{"  a bare server that syncs once and makes the same calls", runs[1].String(), ""},
		{"  the same deliveries without facts", runs[2].String(), ""},
		{"  the rate relative to the bare server", fmt.Sprintf("%.2f", runs[0].rate/runs[1].rate), ">= 0.5"},
		{"  the rate relative to deliveries without facts", fmt.Sprintf("%.2f", runs[0].rate/runs[2].rate), ">= 0.8"},
	}
}

// noteBody is an event about the nth wedding that states no facts.
func noteBody(id string, n int) string { return messageBody(id, "w"+strconv.Itoa(n)) }

// changesInTurns sends changes to each side as fast as it takes them.
func (b *bench) changesInTurns(sides ...*side) []windowResult {
	count := b.scaled(changesPerTurn)
	return per(turns*count, takeTurns(sides, func(i, turn int) {
		b.flow(sides[i], prefixOf(turn), count, changesInFlight, changeSuppliers)
	})...)
}

// broadcasting makes a side's publishers send each event to all suppliers of a wedding.
func broadcasting(s *side, body func(id string, wedding int) string) *side {
	perRole := max(s.vendor.integrations/changeSuppliers, 1)
	broadcast := func(_, id string) string {
		n := numberIn(id) % changeWeddings
		channels := make([]string, changeSuppliers)
		for i := range channels { // one supplier for each role
			channels[i] = fmt.Sprintf(`"supplier:dashboard:s%d:x"`, supplierOf(n, i, perRole))
		}
		return `{"channels":[` + strings.Join(channels, ",") + "]," + body(id, n)[1:]
	}
	for i := range s.targets {
		s.targets[i].path, s.targets[i].body = "/api/events", broadcast
	}
	return s
}

// supplierOf returns the number of the supplier who has a role at the nth wedding.
func supplierOf(n, role, perRole int) int { return perRole*role + (n+role*(n/perRole))%perRole }

// timeChanges publishes count changes, and returns how long each took to reach its last supplier. A wedding has at most one in
// flight, so that none is skipped as superseded.
func (b *bench) timeChanges(s *side, prefix string, count int) latency.Samples {
	free := make(chan int, changeWeddings)
	for wedding := range changeWeddings {
		free <- wedding
	}
	took := make(latency.Samples, count)
	var begun atomic.Int64
	b.Parallel(changesInFlight, changesInFlight, func(int) {
		p := s.targets[0].newPublisher()
		must.Do(p.Dial())
		defer p.Close()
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
