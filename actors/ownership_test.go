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

// untilDirect publishes on a lane until a delivery bypasses the work queue, and returns the number of events.
func (n *node) untilDirect(t *testing.T, id, lane string, s *sink) (sent int) {
	t.Helper()
	for ; sent == 0 || n.Entered(id) == 0; sent++ {
		n.publish(id, lane, sent, 1)
		s.wait(t, sent+1)
	}
	n.results(sent)
	return sent
}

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
	sent := n.untilDirect(t, "studio", "l", s)
	answer := make(chan struct{})
	s.answers(func(receipt) int { <-answer; return http.StatusServiceUnavailable })
	n.append("studio", "l", "large", fmt.Sprintf(`{"coupleId":"c1","ceremonyTime":"2027-06-12","schedule":[%q],"notes":"l/%d"}`, strings.Repeat("x", room), sent))
	testkit.EventuallyEqual(t, "the number of direct deliveries", 2, n.Directs) // counted both in memory and as being queued

	n.placement.set("")
	testkit.EventuallyEqual(t, "the number of direct deliveries", 0, n.Directs)
	s.answers(always(http.StatusOK))
	close(answer)
	n.workBytes = 0
	n.restart()
	n.placement.set(n.name)
	inOrder(t, s.wait(t, sent+1))
}

// A node stops trying to record a delivery once its shard has moved. The next owner sends and records it again.
func TestClusterRecordsAreLeftToTheNextOwner(t *testing.T) {
	t.Parallel()
	c, s := newNodes(t), newSink(t)
	c.owners("a")
	a, b := c.join("a", hurried), c.join("b")
	a.connect("studio", s, slowly)
	sent := a.untilDirect(t, "studio", "l", s)
	testkit.EventuallyEqual(t, "the write of records to end", false, a.Recording)
	stop := sync.OnceValue(func() func() { return c.stop("a") })
	s.answers(func(receipt) int { stop(); return http.StatusOK })
	b.publish("studio", "l", sent, 1)
	testkit.EventuallyEqual(t, "the write of records to start", true, a.Recording)

	c.owners("b")
	b.results(sent + 1)
	testkit.EventuallyEqual(t, "the write of records to end", false, a.Recording)
	stop()()
	inOrder(t, firsts(s.wait(t, sent+2)))
}

// A shard's integrations stop during a handover, so its unrouted events are left to the next owner.
func TestHandoverLeavesUnroutedEvents(t *testing.T) {
	t.Parallel()
	testkit.Integration(t) // too slow for -short
	n, s := startSmall(t, 100_000, withoutShares), newSink(t)
	stays, lane := n.journal.ShardOf("studio"), "l"
	for i := 0; n.journal.ShardOf("supplier:dashboard:studio:"+lane) == stays; i++ {
		lane = fmt.Sprint("l", i)
	}
	n.connect("studio", s, func(in *event.Integration) { in.Paused = &event.Pause{Reason: "test", By: "test", At: time.Now()} })
	const events = 400 // more than twice as many as the work queue has room for
	n.publish("studio", lane, 0, events)
	n.full("DL")
	n.placement.place(func(shard int) string { return map[int]string{stays: n.name}[shard] })
	n.awaitShards()
	before := n.counts("wedsync_events_routed_total")
	if err := n.registry.Resume(t.Context(), "studio"); err != nil {
		t.Fatal(err)
	}
	s.wait(t, int(before))
	n.shut()
	if routed := n.counts("wedsync_events_routed_total"); routed > before+10 {
		t.Errorf("%v events were routed before the hand-over began, and %v when it had ended", before, routed)
	}
	n.placement.set(n.name)
	n.boot(withoutShares)
	inOrder(t, s.wait(t, events))
	n.results(events)
}
