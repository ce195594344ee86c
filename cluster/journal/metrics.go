package journal

import (
	"context"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/client_golang/prometheus/promauto"

	"github.com/wedsync/wedsync/cluster/journal/layout"
)

// register registers metrics, unless reg is nil.
func register(reg prometheus.Registerer, all ...prometheus.Collector) {
	if reg != nil {
		reg.MustRegister(all...)
	}
}

// gauges queries the log on each scrape.
type gauges struct {
	all  []*prometheus.Desc
	read func(ctx context.Context, set setGauge)
}

type setGauge = func(gauge *prometheus.Desc, value float64, labels ...string)

// scrapeTimeout limits that query, because the metrics matter most when the log is unavailable.
const scrapeTimeout = time.Second

var truth = map[bool]float64{true: 1}

// Describe implements prometheus.Collector.
func (g *gauges) Describe(to chan<- *prometheus.Desc) {
	for _, d := range g.all {
		to <- d
	}
}

// Collect implements prometheus.Collector.
func (g *gauges) Collect(to chan<- prometheus.Metric) {
	ctx, cancel := context.WithTimeout(context.Background(), scrapeTimeout)
	defer cancel()
	g.read(ctx, func(d *prometheus.Desc, value float64, labels ...string) {
		to <- prometheus.MustNewConstMetric(d, prometheus.GaugeValue, value, labels...)
	})
}

// measureCoreNodes reports the replication state of the core nodes or the external servers.
func (j *Journal) measureCoreNodes() {
	if !j.plan.Distributed() {
		return
	}
	desc := func(name, help string) *prometheus.Desc { return prometheus.NewDesc(name, help, []string{"peer"}, nil) }
	online := desc("wedsync_log_peer_online", "1 if a core node was heard from recently, 0 if it is down and has not been removed. Absent while the log is unavailable.")
	leader := desc("wedsync_log_peer_leader", "1 for the node that leads the event log.")
	lag := desc("wedsync_log_peer_lag", "Entries that a node has yet to replicate, in the event log or in a stream in which it is far behind.")
	register(j.cfg.Metrics, &gauges{[]*prometheus.Desc{online, leader, lag}, func(ctx context.Context, set setGauge) {
		if nodes, err := j.Replicas(ctx); err == nil {
			for _, p := range nodes {
				set(online, truth[p.Online], p.Name)
				set(leader, truth[p.Leader], p.Name)
				set(lag, float64(p.Lag), p.Name)
			}
		}
	}})
}

// syncMetrics counts the syncs that writes on a single node wait for, or a core node's probe syncs.
type syncMetrics struct{ count, seconds *prometheus.CounterVec }

// newSyncMetrics registers the counters only if the node has an embedded server.
func newSyncMetrics(cfg Config) syncMetrics {
	m := syncMetrics{
		count: prometheus.NewCounterVec(prometheus.CounterOpts{
			Name: "wedsync_log_syncs_total", Help: "Syncs to disk that writes on a single node waited for. Concurrent writes share one sync. A core node counts the syncs with which it tests its disk, as the part probe.",
		}, []string{"part"}),
		seconds: prometheus.NewCounterVec(prometheus.CounterOpts{
			Name: "wedsync_log_sync_seconds_total", Help: "Time spent in the syncs that wedsync_log_syncs_total counts.",
		}, []string{"part"}),
	}
	if cfg.Dir != "" {
		register(cfg.Metrics, m.count, m.seconds)
	}
	return m
}

// observer returns a function that counts one sync of a part of the log.
func (m syncMetrics) observer(part string) func(time.Duration) {
	count, seconds := m.count.WithLabelValues(part), m.seconds.WithLabelValues(part)
	return func(took time.Duration) {
		count.Inc()
		seconds.Add(took.Seconds())
	}
}

// newRemovedCounter returns the counter of the entries that were removed to make room, by part.
func newRemovedCounter(reg prometheus.Registerer) *prometheus.CounterVec {
	removed := promauto.With(reg).NewCounterVec(prometheus.CounterOpts{
		Name: "wedsync_log_removed_total", Help: "Entries evicted from a full part of the log, oldest first, to make room for new ones.",
	}, []string{"part"})
	for _, name := range []string{layout.Events, layout.Records, layout.StreamOf(layout.BucketSeen), layout.StreamOf(layout.BucketAnswers)} {
		removed.WithLabelValues(layout.PartOf(name))
	}
	return removed
}

func (j *Journal) measureFills() {
	fill := prometheus.NewDesc("wedsync_log_fill_ratio", "Fraction of its size limit that a part of the log uses; 1 means full.", []string{"part"}, nil)
	age := prometheus.NewDesc("wedsync_log_retention_seconds", "Age of the oldest event in the log.", nil, nil)
	shortened := prometheus.NewDesc("wedsync_log_retention_shortened", "1 if events younger than log.eventAge were removed to make room, otherwise 0.", nil, nil)
	register(j.cfg.Metrics, &gauges{[]*prometheus.Desc{fill, age, shortened}, func(ctx context.Context, set setGauge) {
		all, err := j.Retention.Fills(ctx)
		if err != nil {
			return // /readyz and wedsync_component_trouble report an unavailable log
		}
		for _, f := range all {
			set(fill, f.Ratio, f.Part)
		}
		if r, err := j.Retention.Actual(ctx, time.Now()); err == nil {
			set(age, float64(r.Seconds))
			set(shortened, truth[r.Shortened])
		}
	}})
}
