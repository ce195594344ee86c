package journal

import (
	"context"
	"fmt"
	"time"

	"github.com/prometheus/client_golang/prometheus"
)

// coreMetrics reports the replication state of the core nodes. It queries the log on each scrape.
type coreMetrics struct {
	j                    *Journal
	online, leader, lags *prometheus.Desc
}

// coresTimeout limits that query, because the metrics matter most when the log is unavailable.
const coresTimeout = time.Second

func (j *Journal) measureCoreNodes() error {
	if j.cfg.Cluster == nil || j.cfg.Metrics == nil {
		return nil
	}
	desc := func(name, help string) *prometheus.Desc { return prometheus.NewDesc(name, help, []string{"peer"}, nil) }
	err := j.cfg.Metrics.Register(&coreMetrics{
		j:      j,
		online: desc("wedsync_log_peer_online", "1 if a core node was heard from recently, 0 if it is down and has not been removed. Absent while the log is unavailable."),
		leader: desc("wedsync_log_peer_leader", "1 for the node that leads the event log."),
		lags:   desc("wedsync_log_peer_lag", "Entries of the event log that a node has yet to replicate."),
	})
	if err != nil {
		return fmt.Errorf("journal: metrics: %w", err)
	}
	return nil
}

// Describe implements prometheus.Collector.
func (m *coreMetrics) Describe(to chan<- *prometheus.Desc) {
	to <- m.online
	to <- m.leader
	to <- m.lags
}

// Collect implements prometheus.Collector.
func (m *coreMetrics) Collect(to chan<- prometheus.Metric) {
	ctx, cancel := context.WithTimeout(context.Background(), coresTimeout)
	defer cancel()
	nodes, err := m.j.CoreNodes(ctx)
	if err != nil {
		return
	}
	truth := map[bool]float64{true: 1}
	for _, p := range nodes {
		for d, v := range map[*prometheus.Desc]float64{m.online: truth[p.Online], m.leader: truth[p.Leader], m.lags: float64(p.Lag)} {
			to <- prometheus.MustNewConstMetric(d, prometheus.GaugeValue, v, p.Name)
		}
	}
}
