package alerts

import (
	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/client_golang/prometheus/promauto"

	"github.com/wedsync/wedsync/analytics"
)

type metrics struct {
	alerts      *prometheus.GaugeVec
	evaluations *prometheus.CounterVec
}

const (
	evaluated = "ok"
	failed    = "failed"
)

func newMetrics(reg prometheus.Registerer) metrics {
	m := metrics{
		alerts:      promauto.With(reg).NewGaugeVec(prometheus.GaugeOpts{Name: "wedsync_burn_alerts", Help: "Active burn rate alerts, by severity. Reported by the node that evaluates them."}, []string{"severity"}),
		evaluations: promauto.With(reg).NewCounterVec(prometheus.CounterOpts{Name: "wedsync_burn_evaluations_total", Help: "Burn rate evaluations, by outcome."}, []string{"outcome"}),
	}
	m.open(&state{})
	for _, outcome := range []string{evaluated, failed} {
		m.evaluations.WithLabelValues(outcome)
	}
	return m
}

func (m *metrics) evaluated(err error) {
	outcome := evaluated
	if err != nil {
		outcome = failed
	}
	m.evaluations.WithLabelValues(outcome).Inc()
}

func (m *metrics) open(s *state) {
	count := map[analytics.Severity]int{analytics.SeverityPage: 0, analytics.SeverityTicket: 0}
	for _, o := range s.Outages {
		if !o.Quiet {
			count[analytics.SeverityPage]++
		}
	}
	for _, a := range s.Alerts {
		count[a.Severity]++
	}
	for severity, n := range count {
		m.alerts.WithLabelValues(string(severity)).Set(float64(n))
	}
}
