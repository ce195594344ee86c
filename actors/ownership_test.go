package actors_test

import (
	"fmt"
	"net/http"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/wedsync/wedsync/actors"
	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/loadtest/testkit"
)

// hurried limits the wait for work in progress during a handover to a second. slowly keeps a long timeout for calls.
func hurried(c *actors.Config)     { c.Timeout = time.Second }
func slowly(in *event.Integration) { in.Limits.Timeout = event.Duration(time.Minute) }

// A node hands over its shards even if the log is too full to store a direct delivery. It drops the delivery from
// memory, and the next owner sends it.
func TestFullLogDoesNotBlockHandover(t *testing.T) {
	t.Parallel()
	testkit.Integration(t) // too slow for -short
	const room = 20_000
	n, s := startSmall(t, room, withoutShares, hurried), newSink(t)
	n.connect("studio", s, slowly)
	answer := make(chan struct{})
	s.answers(func(receipt) int { <-answer; return http.StatusServiceUnavailable })
	n.append("studio", "l", "large", fmt.Sprintf(testkit.NextYear(`{"coupleId":"c1","ceremonyTime":"YYYY-06-12","schedule":[%q],"notes":"l/0"}`), strings.Repeat("x", room)))
	n.awaitRetriedWrite()

	n.placement.set("")
	testkit.EventuallyEqual(t, "the number of offered deliveries", 0, n.Offered)
	s.answers(always(http.StatusOK))
	close(answer)
	n.workBytes = 0
	n.restart()
	n.placement.set(n.name)
	inOrder(t, s.wait(t, 1))
}

// A node stops trying to record a delivery once its shard has moved. The next owner sends and records it again.
func TestClusterRecordsAreLeftToTheNextOwner(t *testing.T) {
	t.Parallel()
	c, s := newNodes(t), newSink(t)
	c.owners("a")
	a, b := c.join("a", hurried), c.join("b")
	a.connect("studio", s, slowly)
	a.publish("studio", "l", 0, 1)
	a.results(1)
	stop := sync.OnceValue(func() func() { return c.stop("a") })
	s.answers(func(receipt) int { stop(); return http.StatusOK })
	b.publish("studio", "l", 1, 1)
	s.wait(t, 2)

	c.owners("b")
	b.results(2)
	stop()()
	inOrder(t, firsts(s.wait(t, 3)))
}

// A handover does not wait for a full log. The events that are still open are left to the next owner.
func TestHandoverLeavesUnroutedEvents(t *testing.T) {
	t.Parallel()
	testkit.Integration(t) // too slow for -short
	testkit.Variant(t)
	n, s := startSmall(t, 100_000, withoutShares), newSink(t)
	stays, lane := n.journal.ShardOf("studio"), "l"
	for i := 0; n.journal.ShardOf("supplier:dashboard:studio:"+lane) == stays; i++ {
		lane = fmt.Sprint("l", i)
	}
	n.connect("studio", s, func(in *event.Integration) { in.Paused = &event.Pause{Reason: "test", By: "test", At: time.Now()} })
	const events = 400 // more than twice as many as the work queue has room for
	n.publish("studio", lane, 0, events)
	n.full("DL")
	n.awaitRetriedWrite() // routed also counts the health event, so the vendor must get one delivery that is not stored
	testkit.Eventually(t, "the first deliveries to be acknowledged", func() (float64, bool) {
		routed := n.counts("wedsync_events_routed_total")
		return routed, routed > 1
	})
	n.placement.place(func(shard int) string { return map[int]string{stays: n.name}[shard] })
	n.awaitShards()
	testkit.EventuallyEqual(t, "the number of running shards", 1, n.Mailboxes)
	routed := n.counts("wedsync_events_routed_total")
	if routed == 0 || routed >= events {
		t.Errorf("%v of %d events were routed when the shard was handed over", routed, events)
	}
	if err := n.registry.Resume(t.Context(), "studio"); err != nil {
		t.Fatal(err)
	}
	s.wait(t, int(routed))
	n.shut()
	n.placement.set(n.name)
	n.boot(withoutShares)
	inOrder(t, s.waitFirsts(t, events))
}

// While a handover waits for a slow call, the shard keeps storing offers, so that their events do not stay open.
func TestSlowCallInAHandoverKeepsNoEventOpen(t *testing.T) {
	t.Parallel()
	n, s := start(t, func(c *actors.Config) { c.Timeout = 2 * testkit.Timeout }), newSink(t)
	n.connect("studio", s)
	called, answer := make(chan struct{}), make(chan struct{})
	signal := sync.OnceFunc(func() { close(called) })
	s.answers(func(receipt) int { signal(); <-answer; return http.StatusOK })
	n.publish("studio", "l", 0, 1)
	<-called
	leaves := n.journal.ShardOf("studio")
	n.placement.place(func(shard int) string { return map[bool]string{true: n.name}[shard != leaves] })
	n.awaitShards()
	n.publish("studio", "l", 1, 9)
	n.awaitParked("studio", 10)
	testkit.EventuallyEqual(t, "the number of offered deliveries", 0, n.Offered)

	close(answer)
	n.placement.set(n.name)
	inOrder(t, s.waitFirsts(t, 10))
}
