package admission

import (
	"github.com/prometheus/client_golang/prometheus"

	"github.com/wedsync/wedsync/analytics/alerts"
)

var (
	behindDesc     = prometheus.NewDesc("wedsync_behind", "1 while this node is behind and that is an incident, by what limits it.", []string{"limit"}, nil)
	lagDesc        = prometheus.NewDesc("wedsync_backlog_lag_seconds", "Age of the oldest event or delivery that waits for wedsync's own limits on this node. The backlog metrics are 0 while none is late.", nil, nil)
	eventsDesc     = prometheus.NewDesc("wedsync_backlog_events", "This node's estimate of the cluster's unrouted events. Use the maximum over the nodes.", nil, nil)
	deliveriesDesc = prometheus.NewDesc("wedsync_backlog_deliveries", "Routed deliveries that wait for this node or for an account's limit.", nil, nil)
	remainingDesc  = prometheus.NewDesc("wedsync_backlog_remaining_seconds", "Estimated time to route those events or to send an account's waiting deliveries, or 0 if it is unknown.", nil, nil)
	loadDesc       = prometheus.NewDesc("wedsync_window_load", `Work in progress, by window: events for "publishing", deliveries for "routing", and requests for "sending".`, []string{"window"}, nil)
	limitDesc      = prometheus.NewDesc("wedsync_window_limit", "Load up to which a window admits work. It follows what the node finishes.", []string{"window"}, nil)
	waitingDesc    = prometheus.NewDesc("wedsync_window_waiting", "Publishers, channels or integrations' requests that wait to enter a window.", []string{"window"}, nil)
	waitDesc       = prometheus.NewDesc("wedsync_window_wait_seconds", "Estimated wait to enter a window.", []string{"window"}, nil)
	refusedDesc    = prometheus.NewDesc("wedsync_publishes_refused_total", "Publishes and edits that were refused because of overload.", nil, nil)
)

// Describe implements prometheus.Collector.
func (m *BacklogMeter) Describe(out chan<- *prometheus.Desc) { prometheus.DescribeByCollect(m, out) }

// Collect implements prometheus.Collector. It reports the delays from which the incidents are made.
func (m *BacklogMeter) Collect(out chan<- prometheus.Metric) {
	set := func(desc *prometheus.Desc, value float64, labels ...string) {
		out <- prometheus.MustNewConstMetric(desc, prometheus.GaugeValue, value, labels...)
	}
	var sum alerts.Delay
	behind := map[alerts.Limit]float64{}
	for _, d := range m.Delays() {
		if d.Node != m.Node {
			continue
		}
		sum.Lag = max(sum.Lag, d.Lag)
		sum.Remaining = max(sum.Remaining, d.Remaining)
		sum.Events += d.Events
		sum.Deliveries += d.Deliveries
		if d.Lasting {
			behind[d.Limit] = 1
		}
	}
	for _, limit := range alerts.Limits() {
		set(behindDesc, behind[limit], string(limit))
	}
	set(lagDesc, sum.Lag.Seconds())
	set(eventsDesc, float64(sum.Events))
	set(deliveriesDesc, float64(sum.Deliveries))
	set(remainingDesc, sum.Remaining.Seconds())

	for name, window := range map[string]*Window{"publishing": m.Publishers.Window, "routing": m.Routing, "sending": m.Sending} {
		state := window.State()
		set(loadDesc, float64(state.Load), name)
		set(limitDesc, float64(state.Limit), name)
		set(waitingDesc, float64(state.Waiting), name)
		set(waitDesc, state.Wait.Seconds(), name)
	}
	out <- prometheus.MustNewConstMetric(refusedDesc, prometheus.CounterValue, float64(m.Publishers.refused.Load()))
}
