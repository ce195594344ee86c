package actors_test

import (
	"errors"
	"fmt"
	"net/http"
	"testing"
	"time"

	"github.com/wedsync/wedsync/actors"
	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/loadtest/testkit"
)

// If the log's acknowledgement of a stored delivery is lost, the write is retried and the delivery is sent only once.
func TestParkingWithLostAckDeliversOnce(t *testing.T) {
	t.Parallel()
	testkit.Variant(t)
	c := newNodes(t)
	c.owners("n1")
	const hold = 4
	n, other, s := c.join("n1", func(c *actors.Config) { c.Buffer = hold }), c.join("n2"), newSink(t)
	n.connect("studio", s)
	n.awaitShards()
	release := make(chan struct{})
	s.answers(func(receipt) int { <-release; return http.StatusOK })

	for i := range hold + 2 {
		if i == hold { // not earlier, because a spill that is not acknowledged would keep the others out of their lanes
			n.health("studio", func(h event.Health) bool { return h.InFlight == hold })
			c.ways["n1"].Suppress(`"stream":"DL"`)
		}
		other.publish("studio", fmt.Sprint("l", i), 0, 1)
	}
	other.awaitParked("studio", 1)
	close(release)
	s.wait(t, hold)
	c.ways["n1"].Suppress("")
	s.wait(t, hold+2)
	n.emptied()
	inOrder(t, s.receipts())
}

// Deliveries that an earlier release parks after a takeover are sent even if no new event arrives.
func TestUnreportedParkedDeliveriesAreSent(t *testing.T) {
	t.Parallel()
	n, s := start(t, func(c *actors.Config) { c.PassivateAfter = time.Second }), newSink(t)
	n.connect("studio", s)
	ds := n.takeQueued("studio", func() { n.publish("studio", "l", 0, 1) }, 1)
	if err := n.storeParked(ds); err != nil {
		t.Fatal(err)
	}
	s.wait(t, 1)
	n.emptied()
}

// enqueue adds a delivery to the work queue, and returns its position.
func (n *node) enqueue(d *event.Delivery) (uint64, error) {
	positions, err := n.journal.Work.Queue(d.Integration).Append(n.t.Context(), "", []*event.Delivery{d})
	if err != nil {
		return 0, err
	}
	return positions[0], nil
}

// storeParked stores deliveries as an earlier release did with those that did not fit in memory.
func (n *node) storeParked(ds []*event.Delivery) error {
	subject := func(d *event.Delivery) string {
		return fmt.Sprintf("park.%d.%s", n.journal.ShardOf(d.Integration), d.Integration)
	}
	_, err := n.journal.Work.PutWork(n.t.Context(), "parking", "p:", subject, ds)
	return err
}

// takeQueued returns the deliveries that publish causes, without sending them.
func (n *node) takeQueued(id string, publish func(), count int) (ds []*event.Delivery) {
	n.t.Helper()
	ctx := n.t.Context()
	if err := n.registry.Pause(ctx, id, event.Pause{Reason: "test", By: "test", At: time.Now()}); err != nil {
		n.t.Fatal(err)
	}
	n.health(id, func(h event.Health) bool { return h.State == event.Paused })
	publish()
	n.awaitParked(id, uint64(count))
	testkit.EventuallyEqual(n.t, "the number of offered deliveries", 0, n.Offered)
	n.placement.set("")
	testkit.EventuallyEqual(n.t, "the number of running shards", 0, n.Mailboxes)
	queued, err := n.journal.Work.Waiting(ctx, 0, count)
	for _, q := range queued {
		ds, err = append(ds, q.Delivery), errors.Join(err, n.journal.Work.Remove(ctx, q.Seq))
	}
	if err = errors.Join(err, n.registry.Resume(ctx, id)); err != nil {
		n.t.Fatal(err)
	}
	n.placement.set(n.name)
	n.awaitShards()
	return ds
}
