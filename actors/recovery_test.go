package actors_test

import (
	"net/http"
	"testing"

	"github.com/wedsync/wedsync/actors/event"
)

func TestHealthStaysGoodAfterAnOutage(t *testing.T) {
	t.Parallel()
	n, s := start(t), newSink(t)
	n.connect("studio", s)
	s.answers(always(http.StatusServiceUnavailable))
	n.publish("studio", "a", 0, 12)
	n.awaitAnnounced("studio", event.Open)
	s.answers(always(http.StatusOK))
	if err := n.ResetBreaker(t.Context(), "studio"); err != nil {
		t.Fatal(err)
	}
	s.wait(t, 12)
	h := n.health("studio", func(h event.Health) bool { return h.Queued == 0 && h.InFlight == 0 })
	if h.State != event.Healthy || h.SuccessRate > 0.9 {
		t.Errorf("after the outage, the state is %s and the success rate %v", h.State, h.SuccessRate)
	}
	n.awaitAnnounced("studio", event.Healthy)

	s.answers(always(http.StatusUnprocessableEntity))
	n.publish("studio", "a", 12, 1)
	n.awaitAnnounced("studio", event.Degraded)
}
