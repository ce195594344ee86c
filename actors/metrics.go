package actors

import (
	"context"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/wedsync/wedsync/actors/adapter"
	"github.com/wedsync/wedsync/actors/event"
	obs "github.com/wedsync/wedsync/actors/internal/observer"
	"github.com/wedsync/wedsync/analytics"
	"github.com/wedsync/wedsync/cluster/journal"
)

// metrics are labeled by vendor and never by integration, because there may be 100,000 integrations.
type metrics struct {
	routed      prometheus.Counter
	restarts    *prometheus.CounterVec
	deliveries  *prometheus.CounterVec
	attempts    *prometheus.CounterVec
	seconds     *prometheus.HistogramVec
	ends        *prometheus.CounterVec
	latency     *prometheus.HistogramVec
	parked      prometheus.Counter
	corrections prometheus.Counter
	paced       prometheus.Counter
	weddings    prometheus.Gauge
	unapplied   prometheus.Counter
	backlog     prometheus.Gauge
	breakers    *prometheus.CounterVec
	retries     prometheus.Counter
	owners      *prometheus.CounterVec        // by setting, such as owners.callPercent
	limits      map[string]prometheus.Counter // by reason code
}

func newMetrics(s *System, reg prometheus.Registerer) *metrics {
	m := &metrics{
		routed:     prometheus.NewCounter(prometheus.CounterOpts{Name: "wedsync_events_routed_total", Help: "Events routed to their integrations."}),
		restarts:   prometheus.NewCounterVec(prometheus.CounterOpts{Name: "wedsync_actor_restarts_total", Help: "Actors restarted after a panic, by kind."}, []string{"kind"}),
		deliveries: prometheus.NewCounterVec(prometheus.CounterOpts{Name: "wedsync_deliveries_total", Help: "Finished deliveries, by vendor and outcome."}, []string{"vendor", "outcome"}),
		attempts:   prometheus.NewCounterVec(prometheus.CounterOpts{Name: "wedsync_attempts_total", Help: "Calls to vendors, by vendor and verdict."}, []string{"vendor", "verdict"}),
		seconds: prometheus.NewHistogramVec(prometheus.HistogramOpts{
			Name: "wedsync_attempt_seconds", Help: "Duration of calls to vendors.",
			Buckets: []float64{.001, .0025, .005, .01, .025, .05, .1, .25, .5, 1, 2.5, 5, 10, 30},
		}, []string{"vendor"}),
		ends: prometheus.NewCounterVec(prometheus.CounterOpts{Name: "wedsync_slo_deliveries_total", Help: "Finished deliveries by vendor and SLO result: in_time, late, dead, or excluded (not counted toward the SLO)."}, []string{"vendor", "end"}),
		latency: prometheus.NewHistogramVec(prometheus.HistogramOpts{
			Name: "wedsync_delivery_seconds", Help: "Time from accepting an event to the vendor's response, for successful deliveries that count toward the SLO.",
			// One bucket boundary equals the latency objective.
			Buckets: []float64{.01, .05, .1, .5, 1, 2.5, analytics.LatencyLimit.Seconds(), 10, 30, 60, 300, 3600, 86400},
		}, []string{"vendor"}),
		corrections: prometheus.NewCounter(prometheus.CounterOpts{Name: "wedsync_corrections_total", Help: "Current values that were sent again because an older value arrived last."}),
		paced:       prometheus.NewCounter(prometheus.CounterOpts{Name: "wedsync_deliveries_paced_total", Help: "Messages to people that were held because their author had sent too many in a row."}),
		weddings:    prometheus.NewGauge(prometheus.GaugeOpts{Name: "wedsync_wedding_actors", Help: "Weddings that have an actor in memory."}),
		unapplied:   prometheus.NewCounter(prometheus.CounterOpts{Name: "wedsync_wedding_unapplied_total", Help: "Events and delivery outcomes that could not be added to their wedding, and were left for later."}),
		backlog:     prometheus.NewGauge(prometheus.GaugeOpts{Name: "wedsync_wedding_backlog", Help: "Positions in the log that are still to be applied to weddings. Only one node reports more than 0."}),
		parked:      prometheus.NewCounter(prometheus.CounterOpts{Name: "wedsync_deliveries_parked_total", Help: "Deliveries parked in the log because their vendor was slow or down."}),
		breakers:    prometheus.NewCounterVec(prometheus.CounterOpts{Name: "wedsync_breaker_opened_total", Help: "Number of times a circuit breaker opened, by vendor."}, []string{"vendor"}),
		retries:     prometheus.NewCounter(prometheus.CounterOpts{Name: "wedsync_log_write_retries_total", Help: "Log operations by actors that failed and were retried."}),
	}
	inFlight := prometheus.NewGaugeFunc(prometheus.GaugeOpts{Name: "wedsync_calls_in_flight", Help: "Calls to vendors in flight."},
		func() float64 { return float64(s.gate.InUse()) })
	queued := prometheus.NewGaugeFunc(prometheus.GaugeOpts{Name: "wedsync_integrations_queued", Help: "Integrations that have a delivery ready and are waiting for a free call slot."},
		func() float64 { return float64(s.gate.Waiting()) })
	direct := prometheus.NewGaugeFunc(prometheus.GaugeOpts{Name: "wedsync_deliveries_direct", Help: "Deliveries in progress that bypass the work queue."},
		func() float64 { return float64(s.countOffered()) })
	shards := prometheus.NewGaugeFunc(prometheus.GaugeOpts{Name: "wedsync_shards_held", Help: "Shards that this node owns."},
		func() float64 { held, _ := s.Ready(); return float64(held) })
	limits := prometheus.NewCounterVec(prometheus.CounterOpts{
		Name: "wedsync_delivery_limits_total", Help: "Deliveries that ended and calls that were aborted because they reached a limit, by reason.",
	}, []string{"reason"})
	m.limits = map[string]prometheus.Counter{}
	for _, reason := range []string{event.ReasonExhausted, event.ReasonExpired, event.ReasonExpression, event.ReasonHops, event.ReasonTimeout} {
		m.limits[reason] = limits.WithLabelValues(reason)
	}
	m.owners = prometheus.NewCounterVec(prometheus.CounterOpts{
		Name: "wedsync_owner_limits_total", Help: "Times that a limit per owner delayed or failed a delivery or removed a dead letter, by setting.",
	}, []string{"setting"})
	for _, setting := range []string{"owners.callPercent", "owners.queuePercent", "owners.deadPercent", "owners.messagesPerDay", "owners.ceilingPercent", "owners.weddingPercent"} {
		m.owners.WithLabelValues(setting)
	}
	for _, kind := range obs.Kinds() {
		m.restarts.WithLabelValues(kind)
	}
	for _, vendor := range adapter.Vendors() {
		m.latency.WithLabelValues(vendor) // rate() misses the first increase unless the series starts at 0
		m.seconds.WithLabelValues(vendor)
		for _, end := range []string{endInTime, endLate, endDead, endExcluded} {
			m.ends.WithLabelValues(vendor, end)
		}
	}
	reg.MustRegister(healthMetrics{s}, m.routed, m.restarts, m.deliveries, m.attempts, m.seconds, m.ends, m.latency, m.parked, m.corrections, m.paced, m.weddings, m.unapplied, m.backlog, m.breakers, m.retries, inFlight, queued, direct, shards, limits, m.owners)
	return m
}

// Values of the "end" label, which classifies finished deliveries for the SLO.
const (
	endInTime   = "in_time"
	endLate     = "late"
	endDead     = "dead"
	endExcluded = "excluded" // does not count toward the SLO
)

// countFinished counts a finished delivery.
func (m *metrics) countFinished(r *event.DeliveryRecord) {
	took := r.Result.FinishedAt.Sub(r.CountsFrom())
	end, excluded := endInTime, r.Excluded()
	switch {
	case excluded == event.ExcludedReplay:
		return // the original delivery was already counted
	case excluded != "":
		end = endExcluded
	case r.Result.Outcome == event.Dead:
		end = endDead
	case took > analytics.LatencyLimit:
		end = endLate
	}
	m.ends.WithLabelValues(r.Vendor, end).Inc()
	if end == endInTime || end == endLate {
		m.latency.WithLabelValues(r.Vendor).Observe(took.Seconds())
	}
}

// countLimit counts a delivery or call that was stopped by a limit. It ignores other reasons.
func (m *metrics) countLimit(reason string) {
	if c := m.limits[reason]; c != nil {
		c.Inc()
	}
}

// healthMetrics collects the health of this node's integration actors on each scrape.
type healthMetrics struct{ sys *System }

var (
	lateCount  = prometheus.NewDesc("wedsync_deliveries_late", "Pending deliveries that have already missed the latency objective, by vendor.", []string{"vendor"}, nil)
	stateCount = prometheus.NewDesc("wedsync_integrations", "Active integrations on this node, by vendor and state.", []string{"vendor", "state"}, nil)
	heldCount  = prometheus.NewDesc("wedsync_deliveries_held", "Deliveries held in the log for quiet hours or a digest, by vendor.", []string{"vendor"}, nil)
	heldNext   = prometheus.NewDesc("wedsync_deliveries_held_until_seconds", "Time at which the next held delivery is released, in Unix seconds, by vendor.", []string{"vendor"}, nil)
)

// Describe implements prometheus.Collector.
func (h healthMetrics) Describe(out chan<- *prometheus.Desc) {
	out <- lateCount
	out <- stateCount
	out <- heldCount
	out <- heldNext
}

// Collect implements prometheus.Collector.
func (h healthMetrics) Collect(out chan<- prometheus.Metric) {
	h.collectHeld(out)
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

// collectHeld reports the held deliveries of the integrations in this node's shards.
func (h healthMetrics) collectHeld(out chan<- prometheus.Metric) {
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
