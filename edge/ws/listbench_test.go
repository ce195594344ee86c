package ws_test

import (
	"fmt"
	"runtime"
	"slices"
	"testing"
	"time"

	"github.com/wedsync/wedsync/actors/wedding"
	"github.com/wedsync/wedsync/edge/ws"
)

// BenchmarkLists opens 2,000 suppliers' lists among 20,000 weddings with five suppliers each. It then changes one wedding every
// 25 ms, and measures the time from storing the event until those five have their row.
func BenchmarkLists(b *testing.B) {
	const weddings, suppliers, team = 20_000, 2_000, 5
	teamOf := func(w int) (ids []string) {
		for i := range team {
			ids = append(ids, fmt.Sprint("p", (w+i*(1+w/suppliers)*37)%suppliers))
		}
		return ids
	}
	o := &observedWeddings{}
	n := startWeddingNode(b, o.install, func(c *ws.Config) { c.CheckInterval = 0 })
	n.store(weddings, teamOf)
	must(n.weddings.Find(b.Context(), wedding.Query{Limit: 1})) // waits for the index
	conns := map[string]*rawConn{}
	for i := range suppliers {
		id := fmt.Sprint("p", i)
		conns[id] = dialConnected(b, n.node, liveToken(b, ownerViewer("supplierId", id)))
	}

	heap, began := liveHeap(), time.Now()
	for _, c := range conns {
		c.subscribe(listChannel)
	}
	for _, c := range conns {
		if u := updateIn(b, c.nextData()); len(u.Items) != weddings*team/suppliers {
			b.Fatalf("a list has %d rows", len(u.Items))
		}
		c.replies = nil
	}
	opening := time.Since(began)
	heap = liveHeap() - heap

	var latencies []time.Duration
	bytes, queries, pace := 0, o.queries.Load(), time.Tick(25*time.Millisecond)
	for i := 0; b.Loop(); i++ {
		<-pace
		w := i * 7919 % weddings
		ev := newEvent("planning", "guest_count.changed", fmt.Sprintf(`{"guestCount":%d}`, 50+i/weddings))
		ev.WeddingID, ev.Source = fmt.Sprint("s", w), "api"
		sent := time.Now()
		must(n.journal.Append(b.Context(), ev))
		for _, id := range teamOf(w) {
			data := conns[id].nextData()
			if u := updateIn(b, data); len(u.Items) != 1 || u.Items[0].ID != ev.WeddingID {
				b.Fatalf("a change of %s has sent %s", ev.WeddingID, data)
			}
			bytes += len(data)
		}
		latencies = append(latencies, time.Since(sent))
	}
	slices.Sort(latencies)
	b.ReportMetric(opening.Seconds(), "s-to-open")
	b.ReportMetric(heap/1e6, "MB")
	b.ReportMetric(float64(bytes/team/b.N), "B/event")
	b.ReportMetric(float64(o.queries.Load()-queries), "queries")
	b.ReportMetric(latencies[b.N/2].Seconds()*1000, "p50-ms")
	b.ReportMetric(latencies[b.N*99/100].Seconds()*1000, "p99-ms")
}

func liveHeap() float64 {
	var stats runtime.MemStats
	runtime.GC()
	runtime.GC() // empties the pools
	runtime.ReadMemStats(&stats)
	return float64(stats.HeapAlloc)
}
