package edge

import (
	"cmp"
	"net/http"
	"strconv"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/client_golang/prometheus/promauto"
)

type metrics struct {
	requests *prometheus.CounterVec
	latency  *prometheus.HistogramVec
	problems *prometheus.CounterVec
	panics   prometheus.Counter
}

func (s *Server) registerMetrics() {
	auto := promauto.With(s.cfg.Metrics)
	s.metrics = metrics{
		requests: auto.NewCounterVec(prometheus.CounterOpts{
			Name: "wedsync_http_requests_total", Help: "HTTP requests served, by route and status.",
		}, []string{"route", "status"}),
		latency: auto.NewHistogramVec(prometheus.HistogramOpts{
			Name: "wedsync_http_request_seconds", Help: "Time from reading a request's headers to the end of its response.",
			Buckets: prometheus.ExponentialBuckets(0.0002, 2.5, 13),
		}, []string{"route"}),
		problems: auto.NewCounterVec(prometheus.CounterOpts{
			Name: "wedsync_http_problems_total", Help: "Error responses, by problem code.",
		}, []string{"code"}),
		panics: auto.NewCounter(prometheus.CounterOpts{
			Name: "wedsync_http_panics_total", Help: "Handlers that panicked.",
		}),
	}
	auto.NewGaugeFunc(prometheus.GaugeOpts{
		Name: "wedsync_http_connections", Help: "Open connections, including WebSockets.",
	}, func() float64 { return float64(s.open.Load()) })
	if s.cfg.Metrics != nil {
		desc := prometheus.NewDesc("wedsync_component_trouble", "Status of each component of /readyz: 0 ok, 1 degraded, 2 down.", []string{"component"}, nil)
		s.cfg.Metrics.MustRegister(&readinessMetric{s, desc})
	}
}

// served counts a request. It labels by route pattern, not by path, to keep the number of series bounded.
func (m metrics) served(r *http.Request, status int, took time.Duration) {
	route := cmp.Or(r.Pattern, "none")
	m.requests.WithLabelValues(route, strconv.Itoa(status)).Inc()
	m.latency.WithLabelValues(route).Observe(took.Seconds())
}
