package actors_test

import (
	"net/http"
	"testing"
	"time"

	"github.com/wedsync/wedsync/actors"
	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/loadtest/testkit"
)

// counts returns the value of a metric, for one label value if that is given.
func (n *node) counts(name string, label ...string) (sum float64) {
	n.t.Helper()
	families, err := n.metrics.Gather()
	if err != nil {
		n.t.Fatal(err)
	}
	for _, f := range families {
		for _, m := range f.GetMetric() {
			if f.GetName() == name && (len(label) == 0 || m.GetLabel()[0].GetValue() == label[0]) {
				sum += m.GetCounter().GetValue() + m.GetGauge().GetValue()
			}
		}
	}
	return sum
}

// limited checks that the limit with the given reason was hit the expected number of times, and no other limit was.
func (n *node) limited(reason string, want float64) {
	n.t.Helper()
	const name = "wedsync_delivery_limits_total"
	if got, all := n.counts(name, reason), n.counts(name); got != want || all != want {
		n.t.Errorf("%s counts %v of %s and %v in all, want %v", name, got, reason, all, want)
	}
}

// A slow call times out and is retried. Other deliveries wait for its call slot, and the gauges count them.
func TestSlowCallsAreCutOff(t *testing.T) {
	t.Parallel()
	n, s, other := start(t, func(c *actors.Config) { c.MaxInFlight = 1 }), newSink(t), newSink(t)
	n.connect("slow", s, func(in *event.Integration) { in.Limits.Timeout = event.Duration(300 * time.Millisecond) })
	n.connect("quick", other)
	hold := make(chan struct{})
	s.answers(func(receipt) int { <-hold; return http.StatusOK })
	n.publish("slow", "a", 0, 1)
	const limits = "wedsync_delivery_limits_total"
	testkit.Eventually(t, "a call to time out", func() (float64, bool) {
		timeouts := n.counts(limits, event.ReasonTimeout)
		return timeouts, timeouts > 0
	})

	// With the default timeout, the retry occupies the only call slot until the test releases it.
	n.connect("slow", s)
	testkit.EventuallyEqual(t, "the retry to start", 1, func() float64 { return n.counts("wedsync_calls_in_flight") })
	n.publish("quick", "b", 0, 1)
	close(hold)
	for id, r := range n.results(2) {
		if r.Result.Outcome != event.Delivered {
			t.Errorf("%s: %+v", id, r.Result)
		}
	}
	n.limited(event.ReasonTimeout, n.counts(limits))
	testkit.EventuallyEqual(t, "the call slot to be free", 0, func() float64 {
		return n.counts("wedsync_calls_in_flight") + n.counts("wedsync_integrations_queued")
	})
}
