package alerts

import (
	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/client_golang/prometheus/promauto"

	"github.com/wedsync/wedsync/analytics/model"
)

type metrics struct {
	alerts      *prometheus.GaugeVec
	byVendor    *prometheus.GaugeVec
	vendors     []string
	evaluations *prometheus.CounterVec
}

const (
	evaluated = "ok"
	failed    = "failed"
)

func newMetrics(reg prometheus.Registerer, vendors []string) metrics {
	m := metrics{
		alerts:      promauto.With(reg).NewGaugeVec(prometheus.GaugeOpts{Name: "wedsync_burn_alerts", Help: "Active burn rate alerts, by severity. Reported by the node that evaluates them."}, []string{"severity"}),
		byVendor:    promauto.With(reg).NewGaugeVec(prometheus.GaugeOpts{Name: "wedsync_vendor_alerts", Help: "Active alerts about outages and burn rates, by vendor and severity. Reported by the node that evaluates them."}, []string{"vendor", "severity"}),
		vendors:     vendors,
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
	count, byVendor := map[model.Severity]int{model.SeverityPage: 0, model.SeverityTicket: 0}, map[[2]string]int{}
	add := func(vendor string, severity model.Severity) {
		count[severity]++
		byVendor[[2]string{vendor, string(severity)}]++
	}
	for key, o := range s.Outages {
		if !o.Quiet {
			add(scopeOf(key).Vendor, o.severity())
		}
	}
	for _, a := range s.Alerts {
		add(a.Vendor, a.Severity)
	}
	for severity, n := range count {
		m.alerts.WithLabelValues(string(severity)).Set(float64(n))
		for _, vendor := range m.vendors {
			m.byVendor.WithLabelValues(vendor, string(severity)).Set(float64(byVendor[[2]string{vendor, string(severity)}]))
		}
	}
}
