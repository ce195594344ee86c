package actors_test

import (
	"fmt"
	"net/http"
	"testing"
	"time"

	"github.com/wedsync/wedsync/actors"
	"github.com/wedsync/wedsync/actors/event"
)

// If the log's acknowledgement is lost, a parked delivery is both in the park and in memory. It is delivered only
// once. The last two deliveries may be parked together or one after the other.
func TestParkingWithLostAckDeliversOnce(t *testing.T) {
	t.Parallel()
	c := newNodes(t)
	c.owners("n1")
	const hold = 4
	n, other, s := c.join("n1", func(c *actors.Config) { c.Hold = hold }), c.join("n2"), newSink(t)
	n.connect("studio", s)
	n.awaitShards()
	release := make(chan struct{})
	s.answers(func(receipt) int { <-release; return http.StatusOK })

	c.ways["n1"].Suppress(`"stream":"DL"`)
	for i := range hold + 2 {
		other.publish("studio", fmt.Sprint("l", i), 0, 1)
	}
	other.awaitParked("studio", 1)
	close(release)
	s.wait(t, hold+1) // a parked delivery was sent, so its acknowledgement has already been dropped
	c.ways["n1"].Suppress("")
	s.wait(t, hold+2)
	n.emptied()
	inOrder(t, s.receipts())
}

// Parked deliveries that a stale log leader did not report are sent even if no new event arrives.
func TestUnreportedParkedDeliveriesAreSent(t *testing.T) {
	t.Parallel()
	n, s := start(t, func(c *actors.Config) { c.PassivateAfter = time.Second }), newSink(t)
	n.connect("studio", s)
	if err := n.registry.Pause(t.Context(), "studio", event.Pause{Reason: "test", By: "test", At: time.Now()}); err != nil {
		t.Fatal(err)
	}
	n.publish("studio", "l", 0, 1)
	n.health("studio", func(h event.Health) bool { return h.Parked == 1 })
	parked, err := n.journal.ParkedNext(t.Context(), "studio", 0, 1)
	if err != nil || len(parked) != 1 {
		t.Fatalf("parked are %v, %v", parked, err)
	}
	if err := n.journal.Unpark(t.Context(), parked[0].Seq); err != nil {
		t.Fatal(err)
	}
	if err := n.registry.Resume(t.Context(), "studio"); err != nil {
		t.Fatal(err)
	}
	n.health("studio", func(h event.Health) bool { return h.State == event.Healthy && h.Parked == 0 })
	parked[0].Delivery.Replay++ // avoid deduplication
	if _, err := n.journal.Park(t.Context(), parked[0].Delivery); err != nil {
		t.Fatal(err)
	}
	s.wait(t, 1)
	n.emptied()
}
