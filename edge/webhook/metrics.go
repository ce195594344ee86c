package webhook

import (
	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/client_golang/prometheus/promauto"
)

type metrics struct {
	verdicts *prometheus.CounterVec
	latency  prometheus.Histogram
}

func newMetrics(reg prometheus.Registerer) metrics {
	auto := promauto.With(reg)
	return metrics{
		verdicts: auto.NewCounterVec(prometheus.CounterOpts{
			Name: "wedsync_webhooks_total",
			Help: `Webhooks received, by vendor (empty if unknown) and verdict: "ok", "duplicate" or an error code.`,
		}, []string{"vendor", "verdict"}),
		latency: auto.NewHistogram(prometheus.HistogramOpts{
			Name:    "wedsync_webhook_seconds",
			Help:    "Time to verify, sanitize and durably store a webhook.",
			Buckets: prometheus.ExponentialBuckets(0.0002, 2.5, 12),
		}),
	}
}
