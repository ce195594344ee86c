package stream

import (
	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/client_golang/prometheus/promauto"
)

// retryMetrics describes the writes that wait while the log is unavailable.
type retryMetrics struct {
	waiting prometheus.Gauge
	bytes   prometheus.Gauge
	waited  *prometheus.CounterVec
}

func newRetryMetrics(reg prometheus.Registerer) retryMetrics {
	m := retryMetrics{
		waiting: promauto.With(reg).NewGauge(prometheus.GaugeOpts{
			Name: "wedsync_log_waiting", Help: "Writes that are waiting for the log to become available.",
		}),
		bytes: promauto.With(reg).NewGauge(prometheus.GaugeOpts{
			Name: "wedsync_log_waiting_bytes", Help: "Bytes of events that are waiting for the log to become available.",
		}),
		waited: promauto.With(reg).NewCounterVec(prometheus.CounterOpts{
			Name: "wedsync_log_waited_total",
			Help: `Writes that found the log unavailable, by outcome: "taken" (stored after a wait), "failed", or "refused" (too many were waiting).`,
		}, []string{"outcome"}),
	}
	for _, outcome := range []string{"taken", "failed", "refused"} {
		m.waited.WithLabelValues(outcome) // export the series with the value 0
	}
	return m
}

// observe counts the outcome of a write that had to wait.
func (m retryMetrics) observe(err error) {
	if err != nil {
		m.waited.WithLabelValues("failed").Inc()
		return
	}
	m.waited.WithLabelValues("taken").Inc()
}
