package reminders

import (
	"github.com/prometheus/client_golang/prometheus"

	"github.com/wedsync/wedsync/actors/event"
)

// What can happen to the notice for a reminder.
const (
	resultSent       = "sent"    // its delivery is in the work queue
	resultSkipped    = "skipped" // it is no longer needed
	resultFailed     = "failed"
	resultOverBudget = "over_budget"
)

type metrics struct {
	reminders *prometheus.CounterVec // by result
	planner   *prometheus.CounterVec // by event type
	errors    prometheus.Counter
}

func newMetrics(reg prometheus.Registerer) metrics {
	m := metrics{
		reminders: prometheus.NewCounterVec(prometheus.CounterOpts{
			Name: "wedsync_reminders_total", Help: "Reminders that became due, by result: sent, skipped, failed or over_budget.",
		}, []string{"result"}),
		planner: prometheus.NewCounterVec(prometheus.CounterOpts{
			Name: "wedsync_planner_events_total", Help: "Answers and requests to call that were published for the planner, by event type.",
		}, []string{"type"}),
		errors: prometheus.NewCounter(prometheus.CounterOpts{
			Name: "wedsync_reminder_retries_total", Help: "Times that a wedding's reminders and answers could not be sent and were retried.",
		}),
	}
	for _, result := range []string{resultSent, resultSkipped, resultFailed, resultOverBudget} {
		m.reminders.WithLabelValues(result)
	}
	for _, eventType := range []string{event.WeddingConfirmed, event.WeddingDeclined, event.WeddingCallNeeded, event.WeddingConflict, event.WeddingReplied} {
		m.planner.WithLabelValues(eventType)
	}
	reg.MustRegister(m.reminders, m.planner, m.errors)
	return m
}
