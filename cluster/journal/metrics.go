package journal

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/prometheus/client_golang/prometheus"
)

// coreMetrics reports the replication state of the core nodes or the external servers. It queries the log on each scrape.
type coreMetrics struct {
	j                    *Journal
	online, leader, lags *prometheus.Desc
}

// coresTimeout limits that query, because the metrics matter most when the log is unavailable.
const coresTimeout = time.Second

func (j *Journal) measureCoreNodes() error {
	if j.cfg.Cluster == nil && !j.sharesExternal() || j.cfg.Metrics == nil {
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
	nodes, err := m.j.Replicas(ctx)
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

// syncMetrics counts the syncs that writes on a single node wait for.
type syncMetrics struct{ count, seconds *prometheus.CounterVec }

func newSyncMetrics(reg prometheus.Registerer) (syncMetrics, error) {
	m := syncMetrics{
		count: prometheus.NewCounterVec(prometheus.CounterOpts{
			Name: "wedsync_log_syncs_total", Help: "Syncs to disk that writes on a single node waited for. Concurrent writes share one sync.",
		}, []string{"part"}),
		seconds: prometheus.NewCounterVec(prometheus.CounterOpts{
			Name: "wedsync_log_sync_seconds_total", Help: "Time spent in the syncs that wedsync_log_syncs_total counts.",
		}, []string{"part"}),
	}
	reg = cmp.Or[prometheus.Registerer](reg, prometheus.NewRegistry())
	if err := errors.Join(reg.Register(m.count), reg.Register(m.seconds)); err != nil {
		return m, fmt.Errorf("journal: metrics: %w", err)
	}
	return m, nil
}

// observer returns a function that counts one sync of a part of the log.
func (m syncMetrics) observer(part string) func(time.Duration) {
	count, seconds := m.count.WithLabelValues(part), m.seconds.WithLabelValues(part)
	return func(took time.Duration) {
		count.Inc()
		seconds.Add(took.Seconds())
	}
}
