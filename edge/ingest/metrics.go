package ingest

import (
	"errors"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/client_golang/prometheus/promauto"

	"github.com/wedsync/wedsync/actors/event"
)

type metrics struct {
	events   *prometheus.CounterVec
	accepted prometheus.Counter
	repeated prometheus.Counter
	latency  prometheus.Histogram
}

func newMetrics(reg prometheus.Registerer) metrics {
	auto := promauto.With(reg)
	m := metrics{
		events: auto.NewCounterVec(prometheus.CounterOpts{
			Name: "wedsync_ingest_events_total",
			Help: `Submitted events, by result: "appended", "duplicate", "overloaded", or the error code.`,
		}, []string{"result"}),
		latency: auto.NewHistogram(prometheus.HistogramOpts{
			Name:    "wedsync_ingest_append_seconds",
			Help:    "Time taken to store an event durably.",
			Buckets: prometheus.ExponentialBuckets(0.0001, 2.5, 12),
		}),
	}
	m.accepted, m.repeated = m.events.WithLabelValues("appended"), m.events.WithLabelValues("duplicate")
	return m
}

func (m metrics) refused(rej *Reject) {
	result := rej.Code
	if _, ok := errors.AsType[*event.OverloadError](rej); ok { // its code would suggest that the log has failed
		result = "overloaded"
	}
	m.events.WithLabelValues(result).Inc()
}

func (m metrics) appended(took time.Duration, duplicate bool) {
	m.latency.Observe(took.Seconds())
	if duplicate {
		m.repeated.Inc()
		return
	}
	m.accepted.Inc()
}
