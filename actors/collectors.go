package actors

import (
	"context"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/wedsync/wedsync/actors/adapter"
	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/cluster/journal"
)

// healthMetrics collects the health of this node's integration actors on each scrape.
type healthMetrics struct{ sys *System }

var (
	lateCount  = prometheus.NewDesc("wedsync_deliveries_late", "Pending deliveries that have already missed the latency objective, by vendor.", []string{"vendor"}, nil)
	stateCount = prometheus.NewDesc("wedsync_integrations", "Active integrations on this node, by vendor and state.", []string{"vendor", "state"}, nil)
)

// Describe implements prometheus.Collector.
func (h healthMetrics) Describe(out chan<- *prometheus.Desc) {
	out <- lateCount
	out <- stateCount
}

// Collect implements prometheus.Collector.
func (h healthMetrics) Collect(out chan<- prometheus.Metric) {
	late := map[string]uint64{}
	states := map[[2]string]int{}
	for _, health := range h.sys.surveyHere(context.Background(), nil) {
		late[health.Vendor] += health.Late
		states[[2]string{health.Vendor, string(health.State)}]++
	}
	for _, vendor := range adapter.Vendors() { // report zeros too, because Prometheus rules add this to other per-vendor series
		out <- prometheus.MustNewConstMetric(lateCount, prometheus.GaugeValue, float64(late[vendor]), vendor)
	}
	for key, n := range states {
		out <- prometheus.MustNewConstMetric(stateCount, prometheus.GaugeValue, float64(n), key[:]...)
	}
}

// heldHere counts the held deliveries in this node's shards, without asking the log. If ids is not nil, it counts only
// the deliveries to these integrations.
func (s *System) heldHere(ids []string) map[string]journal.HeldCount {
	counts := map[string]journal.HeldCount{}
	for i := range s.queues {
		if queue := s.queues[i].Load(); queue != nil {
			queue.HeldCounts(counts, ids)
		}
	}
	return counts
}

// heldMetrics reports the held deliveries of the integrations in this node's shards.
type heldMetrics struct{ sys *System }

var (
	heldCount = prometheus.NewDesc("wedsync_deliveries_held", "Deliveries held in the log for quiet hours or a digest, by vendor.", []string{"vendor"}, nil)
	heldNext  = prometheus.NewDesc("wedsync_deliveries_held_until_seconds", "Time at which the next held delivery is released, in Unix seconds, by vendor.", []string{"vendor"}, nil)
)

// Describe implements prometheus.Collector.
func (h heldMetrics) Describe(out chan<- *prometheus.Desc) {
	out <- heldCount
	out <- heldNext
}

// Collect implements prometheus.Collector.
func (h heldMetrics) Collect(out chan<- prometheus.Metric) {
	byVendor := map[string]*event.Health{}
	for id, held := range h.sys.heldHere(nil) {
		entry, ok := h.sys.cfg.Registry.Lookup(id)
		if !ok {
			continue
		}
		vendor := entry.Integration.Vendor
		if byVendor[vendor] == nil {
			byVendor[vendor] = &event.Health{}
		}
		byVendor[vendor].AddHeld(held.Count, held.Next)
	}
	for vendor, sum := range byVendor {
		out <- prometheus.MustNewConstMetric(heldCount, prometheus.GaugeValue, float64(sum.Held), vendor)
		out <- prometheus.MustNewConstMetric(heldNext, prometheus.GaugeValue, float64(sum.HeldUntil.Unix()), vendor)
	}
}
