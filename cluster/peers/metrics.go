package peers

import (
	"context"
	"errors"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/client_golang/prometheus/promauto"
)

// Values of the outcome label. "failed" means that the request was rejected or its handler returned an error.
const (
	answered    = "answered"
	failed      = "failed"
	busy        = "busy"
	late        = "late"
	unreachable = "unreachable"
)

// metrics describes the requests that this node sends.
type metrics struct {
	requests *prometheus.CounterVec
	seconds  *prometheus.HistogramVec
}

func newMetrics(reg prometheus.Registerer) metrics {
	return metrics{
		requests: promauto.With(reg).NewCounterVec(prometheus.CounterOpts{
			Name: "wedsync_peer_requests_total", Help: "Requests to other nodes, by kind and outcome.",
		}, []string{"kind", "outcome"}),
		seconds: promauto.With(reg).NewHistogramVec(prometheus.HistogramOpts{
			Name: "wedsync_peer_request_seconds", Help: "Duration of requests to other nodes, including failed requests.",
			Buckets: []float64{.0005, .001, .0025, .005, .01, .025, .05, .1, .25, .5, 1, 2.5, 5},
		}, []string{"kind"}),
	}
}

// initKind exports the series of a request kind with the value 0.
func (m metrics) initKind(kind string) {
	for _, outcome := range []string{answered, failed, busy, late, unreachable} {
		m.requests.WithLabelValues(kind, outcome)
	}
	m.seconds.WithLabelValues(kind)
}

// observe records a finished request.
func (m metrics) observe(kind string, err error, took time.Duration) {
	m.requests.WithLabelValues(kind, outcomeOf(err)).Inc()
	m.seconds.WithLabelValues(kind).Observe(took.Seconds())
}

func outcomeOf(err error) string {
	switch {
	case err == nil:
		return answered
	case errors.Is(err, ErrUnreachable):
		return unreachable
	case errors.Is(err, ErrBusy):
		return busy
	case errors.Is(err, context.DeadlineExceeded), errors.Is(err, context.Canceled):
		return late
	}
	return failed
}
