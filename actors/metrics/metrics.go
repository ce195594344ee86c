// Package metrics declares the metrics of the actors and their services. They are labeled by vendor and never by
// integration, because there may be 100,000 integrations.
package metrics

import (
	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/client_golang/prometheus/promauto"

	"github.com/wedsync/wedsync/actors/adapter/contract"
	"github.com/wedsync/wedsync/actors/delivery"
	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/metrics/observer"
	"github.com/wedsync/wedsync/analytics/model"
)

// Set has the metrics of one node. Their help texts describe them.
type Set struct {
	Routed       prometheus.Counter
	Restarts     *prometheus.CounterVec
	Deliveries   *prometheus.CounterVec
	Attempts     *prometheus.CounterVec
	Seconds      *prometheus.HistogramVec
	ends         *prometheus.CounterVec
	lateFailures *prometheus.CounterVec
	latency      *prometheus.HistogramVec
	Parked       prometheus.Counter
	Corrections  prometheus.Counter
	Paced        prometheus.Counter
	Weddings     prometheus.Gauge
	Unapplied    prometheus.Counter
	Backlog      prometheus.Gauge
	Breakers     *prometheus.CounterVec
	Retries      prometheus.Counter
	Owners       *prometheus.CounterVec        // by setting, such as owners.callPercent
	limits       map[string]prometheus.Counter // by reason code
}

// Shards describes a node's shards. *tree.Directory implements it, and documents the methods.
type Shards interface {
	Count() (owned, assigned int)
	Offered() int64
}

// New registers the metrics. gate and shards are read on each scrape.
func New(reg prometheus.Registerer, gate *delivery.Gate, shards Shards) *Set {
	auto := promauto.With(reg)
	m := &Set{
		Routed: auto.NewCounter(prometheus.CounterOpts{
			Name: "wedsync_events_routed_total",
			Help: "Events routed to their integrations.",
		}),
		Restarts: auto.NewCounterVec(prometheus.CounterOpts{
			Name: "wedsync_actor_restarts_total",
			Help: "Actors restarted after a panic, by kind.",
		}, []string{"kind"}),
		Deliveries: auto.NewCounterVec(prometheus.CounterOpts{
			Name: "wedsync_deliveries_total",
			Help: "Finished deliveries, by vendor and outcome.",
		}, []string{"vendor", "outcome"}),
		Attempts: auto.NewCounterVec(prometheus.CounterOpts{
			Name: "wedsync_attempts_total",
			Help: "Calls to vendors, by vendor and verdict.",
		}, []string{"vendor", "verdict"}),
		Seconds: auto.NewHistogramVec(prometheus.HistogramOpts{
			Name:    "wedsync_attempt_seconds",
			Help:    "Duration of calls to vendors.",
			Buckets: []float64{.001, .0025, .005, .01, .025, .05, .1, .25, .5, 1, 2.5, 5, 10, 30},
		}, []string{"vendor"}),
		ends: auto.NewCounterVec(prometheus.CounterOpts{
			Name: "wedsync_slo_deliveries_total",
			Help: "Finished deliveries by vendor and SLO result: in_time, late, dead, or excluded (not counted toward the SLO).",
		}, []string{"vendor", "end"}),
		lateFailures: auto.NewCounterVec(prometheus.CounterOpts{
			Name: "wedsync_slo_late_failures_total",
			Help: "Deliveries that were counted as in_time or late, and that then bounced or were reported as failed, by vendor.",
		}, []string{"vendor"}),
		latency: auto.NewHistogramVec(prometheus.HistogramOpts{
			Name: "wedsync_delivery_seconds",
			Help: "Time from accepting an event to the vendor's response, for successful deliveries that count toward the SLO.",
			// One bucket boundary equals the latency objective.
			Buckets: []float64{.01, .05, .1, .5, 1, 2.5, model.LatencyLimit.Seconds(), 10, 30, 60, 300, 3600, 86400},
		}, []string{"vendor"}),
		Corrections: auto.NewCounter(prometheus.CounterOpts{
			Name: "wedsync_corrections_total",
			Help: "Current values that were sent again because an older value arrived last.",
		}),
		Paced: auto.NewCounter(prometheus.CounterOpts{
			Name: "wedsync_deliveries_paced_total",
			Help: "Messages to people that were held because their author had sent too many in a row.",
		}),
		Weddings: auto.NewGauge(prometheus.GaugeOpts{
			Name: "wedsync_wedding_actors",
			Help: "Weddings that have an actor in memory.",
		}),
		Unapplied: auto.NewCounter(prometheus.CounterOpts{
			Name: "wedsync_wedding_unapplied_total",
			Help: "Events and delivery outcomes that could not be added to their wedding, and were left for later.",
		}),
		Backlog: auto.NewGauge(prometheus.GaugeOpts{
			Name: "wedsync_wedding_backlog",
			Help: "Positions in the log that are still to be applied to weddings. Only one node reports more than 0.",
		}),
		Parked: auto.NewCounter(prometheus.CounterOpts{
			Name: "wedsync_deliveries_parked_total",
			Help: "Deliveries parked in the log because their vendor was slow or down.",
		}),
		Breakers: auto.NewCounterVec(prometheus.CounterOpts{
			Name: "wedsync_breaker_opened_total",
			Help: "Number of times a circuit breaker opened, by vendor.",
		}, []string{"vendor"}),
		Retries: auto.NewCounter(prometheus.CounterOpts{
			Name: "wedsync_log_write_retries_total",
			Help: "Log operations by actors that failed and were retried.",
		}),
	}
	limits := auto.NewCounterVec(prometheus.CounterOpts{
		Name: "wedsync_delivery_limits_total",
		Help: "Deliveries that ended and calls that were aborted because they reached a limit, by reason.",
	}, []string{"reason"})
	m.limits = map[string]prometheus.Counter{}
	for _, reason := range []string{event.ReasonExhausted, event.ReasonExpired, event.ReasonExpression, event.ReasonHops, event.ReasonTimeout} {
		m.limits[reason] = limits.WithLabelValues(reason)
	}
	m.Owners = auto.NewCounterVec(prometheus.CounterOpts{
		Name: "wedsync_owner_limits_total",
		Help: "Times that a limit per owner delayed or failed a delivery or removed a dead letter, by setting.",
	}, []string{"setting"})
	for _, setting := range []string{"owners.callPercent", "owners.queuePercent", "owners.deadPercent", "owners.messagesPerDay", "owners.ceilingPercent", "owners.weddingPercent"} {
		m.Owners.WithLabelValues(setting)
	}
	for _, kind := range observer.Kinds() {
		m.Restarts.WithLabelValues(kind)
	}
	for _, vendor := range contract.Vendors() {
		m.latency.WithLabelValues(vendor) // rate() misses the first increase unless the series starts at 0
		m.lateFailures.WithLabelValues(vendor)
		m.Seconds.WithLabelValues(vendor)
		for _, end := range []string{endInTime, endLate, endDead, endExcluded} {
			m.ends.WithLabelValues(vendor, end)
		}
	}
	registerGauges(auto, gate, shards)
	return m
}

// registerGauges registers the metrics that are read on each scrape.
func registerGauges(auto promauto.Factory, gate *delivery.Gate, shards Shards) {
	auto.NewGaugeFunc(prometheus.GaugeOpts{
		Name: "wedsync_calls_in_flight",
		Help: "Calls to vendors in flight.",
	}, func() float64 { return float64(gate.InUse()) })
	auto.NewGaugeFunc(prometheus.GaugeOpts{
		Name: "wedsync_integrations_queued",
		Help: "Integrations that have a delivery ready and are waiting for a free call slot.",
	}, func() float64 { return float64(gate.Waiting()) })
	auto.NewGaugeFunc(prometheus.GaugeOpts{
		Name: "wedsync_deliveries_direct",
		Help: "Deliveries in progress that bypass the work queue.",
	}, func() float64 { return float64(shards.Offered()) })
	auto.NewGaugeFunc(prometheus.GaugeOpts{
		Name: "wedsync_shards_held",
		Help: "Shards that this node owns.",
	}, func() float64 {
		n, _ := shards.Count()
		return float64(n)
	})
}

// Values of the "end" label, which classifies finished deliveries for the SLO.
const (
	endInTime   = "in_time"
	endLate     = "late"
	endDead     = "dead"
	endExcluded = "excluded" // does not count toward the SLO
)

// CountFinished counts a finished delivery.
func (m *Set) CountFinished(r *event.DeliveryRecord) {
	took := r.Result.FinishedAt.Sub(r.CountsFrom())
	end, excluded := endInTime, r.Excluded()
	switch {
	case r.RevokesSuccess():
		m.lateFailures.WithLabelValues(r.Vendor).Inc()
		return
	case excluded == event.ExcludedLoadTest, r.Result.Reason == event.ReasonUnreachable:
		return // no real vendor is involved
	case excluded == event.ExcludedReplay:
		return // the original delivery was already counted
	case excluded != "":
		end = endExcluded
	case r.Result.Outcome == event.Dead:
		end = endDead
	case took > model.LatencyLimit:
		end = endLate
	}
	m.ends.WithLabelValues(r.Vendor, end).Inc()
	if end == endInTime || end == endLate {
		m.latency.WithLabelValues(r.Vendor).Observe(took.Seconds())
	}
}

// CountLimit counts a delivery or call that was stopped by a limit. It ignores other reasons.
func (m *Set) CountLimit(reason string) {
	if c := m.limits[reason]; c != nil {
		c.Inc()
	}
}

// CountRestart counts the restart of an actor.
func (m *Set) CountRestart(kind string) { m.Restarts.WithLabelValues(kind).Inc() }
