package ws

import (
	"strconv"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/client_golang/prometheus/promauto"
)

// metrics holds the package's Prometheus metrics, whose names begin with wedsync_ws_.
type metrics struct {
	connections   prometheus.Gauge
	subscriptions prometheus.Gauge
	feeds         prometheus.Gauge
	refused       *prometheus.CounterVec // by reason, at the handshake
	closed        *prometheus.CounterVec // by close code
	commands      *prometheus.CounterVec // by command and reply code
	recoveries    *prometheus.CounterVec // by outcome
	published     prometheus.Counter     // entries of the log that were fanned out
	gaps          *prometheus.CounterVec // by outcome
	partial       prometheus.Counter     // presence results that lack a node
	frames        prometheus.Counter
	messages      prometheus.Counter
	bytes         prometheus.Counter
}

func newMetrics(r prometheus.Registerer) *metrics {
	auto := promauto.With(r)
	gauge := func(name, help string) prometheus.Gauge {
		return auto.NewGauge(prometheus.GaugeOpts{Namespace: "wedsync", Subsystem: "ws", Name: name, Help: help})
	}
	counter := func(name, help string) prometheus.Counter {
		return auto.NewCounter(prometheus.CounterOpts{Namespace: "wedsync", Subsystem: "ws", Name: name, Help: help})
	}
	counters := func(name, help string, labels ...string) *prometheus.CounterVec {
		return auto.NewCounterVec(
			prometheus.CounterOpts{Namespace: "wedsync", Subsystem: "ws", Name: name, Help: help}, labels)
	}
	return &metrics{
		connections:   gauge("connections", "Open client connections."),
		subscriptions: gauge("subscriptions", "Active subscriptions across all connections."),
		feeds:         gauge("feeds", "Channels and patterns that this node follows in the log."),
		refused:       counters("handshakes_refused_total", "Rejected handshakes, by problem code.", "code"),
		closed:        counters("connections_closed_total", `Closed connections, by close code. "peer" means closed by the client, and "lost" means dropped.`, "code"),
		commands:      counters("commands_total", `Client commands, by command and error code ("ok" on success).`, "command", "code"),
		recoveries:    counters("recoveries_total", "Subscriptions that tried to recover missed events, by whether they succeeded.", "recovered"),
		published:     counter("publications_total", "Log entries fanned out, counted once per channel or pattern."),
		gaps:          counters("gaps_total", "Gaps in the live feed, by outcome.", "outcome"),
		partial:       counter("presence_partial_total", "Presence results that may lack clients because a node did not respond."),
		frames:        counter("frames_total", "Replies and pushes written."),
		messages:      counter("messages_total", "WebSocket messages written. Each contains one or more frames."),
		bytes:         counter("bytes_total", "Payload bytes written."),
	}
}

func (m *metrics) wrote(frames, bytes int) {
	m.frames.Add(float64(frames))
	m.messages.Inc()
	m.bytes.Add(float64(bytes))
}

func (m *metrics) command(kind string, code uint32) {
	label := "ok"
	if code != 0 {
		label = strconv.FormatUint(uint64(code), 10)
	}
	m.commands.WithLabelValues(kind, label).Inc()
}
