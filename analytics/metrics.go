package analytics

import (
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/client_golang/prometheus/promauto"
)

// metrics holds the recorder's Prometheus metrics.
type metrics struct {
	records, errors, unreadable, repaired, lost, duplicates prometheus.Counter
	lag, connected                                          prometheus.Gauge
	batchRecords                                            prometheus.Histogram
	insertSeconds                                           *prometheus.HistogramVec
}

// newMetrics creates the metrics, and registers them unless registerer is nil.
func newMetrics(registerer prometheus.Registerer) *metrics {
	factory := promauto.With(registerer)
	counter := func(name, help string) prometheus.Counter {
		return factory.NewCounter(prometheus.CounterOpts{Namespace: "wedsync", Subsystem: "recorder", Name: name, Help: help})
	}
	gauge := func(name, help string) prometheus.Gauge {
		return factory.NewGauge(prometheus.GaugeOpts{Namespace: "wedsync", Subsystem: "recorder", Name: name, Help: help})
	}
	return &metrics{
		records:    counter("records_total", "Records committed to ClickHouse."),
		errors:     counter("errors_total", "Recording errors. The recorder retries after each one."),
		unreadable: counter("unreadable_total", "Records that could not be decoded."),
		repaired:   counter("repaired_rows_total", "Rows inserted to finish interrupted batches."),
		lost:       counter("lost_records_total", "Records that the full log dropped before they reached ClickHouse."),
		duplicates: counter("duplicate_results_total", "Delivery results that were not stored because ClickHouse already had them."),
		lag:        gauge("lag_records", "Records in the log that are not in ClickHouse yet."),
		connected:  gauge("connected", "1 while the recorder is connected to ClickHouse, otherwise 0."),
		batchRecords: factory.NewHistogram(prometheus.HistogramOpts{
			Namespace: "wedsync", Subsystem: "recorder", Name: "batch_records", Help: "Records in a batch.",
			Buckets: prometheus.ExponentialBuckets(1, 4, 9), // 1 to 65,536
		}),
		insertSeconds: factory.NewHistogramVec(prometheus.HistogramOpts{
			Namespace: "wedsync", Subsystem: "recorder", Name: "insert_seconds", Help: "Duration of an insert, by table.",
			Buckets: prometheus.ExponentialBuckets(0.001, 2.5, 11), // 1 ms to 9.5 s
		}, []string{"table"}),
	}
}

// RecorderStatus describes the state of a recorder.
type RecorderStatus struct {
	Connected bool      `json:"connected"`           // the recorder is running and can write to ClickHouse
	Since     time.Time `json:"since"`               // when Connected last changed
	LastError string    `json:"lastError,omitempty"` // the most recent error, even if it is resolved
	Position  uint64    `json:"position"`            // all records up to this sequence number are in ClickHouse
	Lag       uint64    `json:"lag"`                 // estimated number of records after Position
}

// Status returns the recorder's current status. It is safe for concurrent use.
func (r *Recorder) Status() RecorderStatus { return *r.status.Load() }

// failed records an error. Only the first error of an outage is logged.
func (r *Recorder) failed(err error) {
	r.metrics.errors.Inc()
	r.metrics.connected.Set(0)
	s := r.Status()
	if s.LastError = err.Error(); s.Connected {
		s.Connected, s.Since = false, r.cfg.Now()
	}
	r.status.Store(&s)
	if !r.failing {
		r.failing = true
		r.log.Warn().Err(err).Uint64("position", r.position).
			Msg("recording to ClickHouse failed and will be retried; records wait in the log")
	}
}

// connected records that a session has started, and logs the end of an outage.
func (r *Recorder) connected() {
	r.metrics.connected.Set(1)
	if s, now := r.Status(), r.cfg.Now(); !s.Connected {
		away := now.Sub(s.Since)
		s.Connected, s.Since, r.failing = true, now, false
		r.status.Store(&s)
		r.log.Info().Str("log_epoch", r.at.epoch).Uint64("position", r.position).Dur("away", away).
			Msg("recording to ClickHouse has started")
	}
}
