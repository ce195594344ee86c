package health

import (
	"context"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/wedsync/wedsync/actors/adapter/contract"
	"github.com/wedsync/wedsync/actors/event"
)

var (
	lateCount      = prometheus.NewDesc("wedsync_deliveries_late", "Pending deliveries that have already missed the latency objective, by vendor.", []string{"vendor"}, nil)
	stateCount     = prometheus.NewDesc("wedsync_integrations", "Active integrations on this node, by vendor and state.", []string{"vendor", "state"}, nil)
	scheduledCount = prometheus.NewDesc("wedsync_deliveries_held", "Deliveries held in the log for quiet hours or a digest, by vendor.", []string{"vendor"}, nil)
	scheduledNext  = prometheus.NewDesc("wedsync_deliveries_held_until_seconds", "Time at which the next held delivery is released, in Unix seconds, by vendor.", []string{"vendor"}, nil)
)

// Describe implements prometheus.Collector.
func (s *Service) Describe(out chan<- *prometheus.Desc) {
	out <- lateCount
	out <- stateCount
	out <- scheduledCount
	out <- scheduledNext
}

// Collect implements prometheus.Collector. It asks this node's integration actors on each scrape.
func (s *Service) Collect(out chan<- prometheus.Metric) {
	s.collectScheduled(out)
	late := map[string]uint64{}
	states := map[[2]string]int{}
	for _, health := range s.actors.Survey(context.Background(), nil) {
		if event.LoadRun(health.Integration) != "" { // simulated failures must not fire alerts
			continue
		}
		late[health.Vendor] += health.Late
		states[[2]string{health.Vendor, string(health.State)}]++
	}
	for _, vendor := range contract.Vendors() { // report zeros too, because Prometheus rules add this to other per-vendor series
		out <- prometheus.MustNewConstMetric(lateCount, prometheus.GaugeValue, float64(late[vendor]), vendor)
	}
	for key, n := range states {
		out <- prometheus.MustNewConstMetric(stateCount, prometheus.GaugeValue, float64(n), key[:]...)
	}
}

// collectScheduled reports the scheduled deliveries of the integrations in this node's shards.
func (s *Service) collectScheduled(out chan<- prometheus.Metric) {
	byVendor := map[string]*event.Health{}
	for id, scheduled := range s.shards.Scheduled(nil) {
		entry, ok := s.Registry.Lookup(id)
		if !ok {
			continue
		}
		vendor := entry.Integration.Vendor
		if byVendor[vendor] == nil {
			byVendor[vendor] = &event.Health{}
		}
		byVendor[vendor].AddScheduled(scheduled.Count, scheduled.Next)
	}
	for vendor, sum := range byVendor {
		out <- prometheus.MustNewConstMetric(scheduledCount, prometheus.GaugeValue, float64(sum.Scheduled), vendor)
		out <- prometheus.MustNewConstMetric(scheduledNext, prometheus.GaugeValue, float64(sum.NextDue.Unix()), vendor)
	}
}
