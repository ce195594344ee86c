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
)

// untilDirect publishes on a lane until a delivery goes past the work queue, and returns how many there were.
func (n *node) untilDirect(t *testing.T, id, lane string, s *sink) (sent int) {
	t.Helper()
	for ; sent == 0 || n.Entered(id) == 0; sent++ {
		n.publish(id, lane, sent, 1)
		s.wait(t, sent+1)
	}
	n.results(sent)
	return sent
}

// hurried has a node wait a second for what is under way when it hands a shard over; slowly gives calls their time all the same.
func hurried(c *actors.Config)     { c.Timeout = time.Second }
func slowly(in *event.Integration) { in.Limits.Timeout = event.Duration(time.Minute) }

// A node whose log refuses a delivery that it has in memory, as with a full disk, hands its shards over all the same. It forgets
// the delivery, which the next owner makes.
func TestFullLogKeepsNoShard(t *testing.T) {
	t.Parallel()
	const room = 20_000
	n, s := startSmall(t, room, hurried), newSink(t)
	n.connect("studio", s, slowly)
	sent := n.untilDirect(t, "studio", "l", s)
	answer := make(chan struct{})
	s.answers(func(receipt) int { <-answer; return http.StatusServiceUnavailable })
	n.append("studio", "l", "large", fmt.Sprintf(`{"coupleId":"c1","ceremonyTime":"2027-06-12","schedule":[%q],"notes":"l/%d"}`, strings.Repeat("x", room), sent))
	waitFor(t, func() bool { return n.Directs() == 2 }) // in memory, and on its way into the work queue

	n.placement.set("")
	waitFor(t, func() bool { return n.Directs() == 0 })
	s.answers(always(http.StatusOK))
	close(answer)
	n.workBytes = 0
	n.restart()
	n.placement.set(n.name)
	inOrder(t, s.wait(t, sent+1))
}

// A node stops trying to record a delivery once its shard has moved. The next owner makes and records it again.
func TestRecordsAreLeftToTheNextOwner(t *testing.T) {
	t.Parallel()
	c, s := newNodes(t), newSink(t)
	c.owners("a")
	a, b := c.join("a", hurried), c.join("b")
	a.connect("studio", s, slowly)
	sent := a.untilDirect(t, "studio", "l", s)
	waitFor(t, func() bool { return !a.Recording() })
	stop := sync.OnceValue(func() func() { return c.stop("a") })
	s.answers(func(receipt) int { stop(); return http.StatusOK })
	b.publish("studio", "l", sent, 1)
	waitFor(t, a.Recording)

	c.owners("b")
	b.results(sent + 1)
	waitFor(t, func() bool { return !a.Recording() })
	stop()()
	inOrder(t, firsts(s.wait(t, sent+2)))
}

// A shard's integrations stand still while it is handed over, so its events that wait to be routed are left to the next owner.
func TestHandOverLeavesWhatIsNotRouted(t *testing.T) {
	t.Parallel()
	n, s := startSmall(t, 100_000), newSink(t)
	stays, lane := n.journal.ShardOf("studio"), "l"
	for i := 0; n.journal.ShardOf("supplier:dashboard:studio:"+lane) == stays; i++ {
		lane = fmt.Sprint("l", i)
	}
	n.connect("studio", s, func(in *event.Integration) { in.Paused = &event.Pause{Reason: "test", By: "test", At: time.Now()} })
	const events = 400 // more than twice as many as the work queue has room for
	n.publish("studio", lane, 0, events)
	n.full("DL")
	n.placement.place(func(shard int) string { return map[int]string{stays: n.name}[shard] })
	waitFor(t, holds(n))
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
	n.boot()
	inOrder(t, s.wait(t, events))
	n.results(events)
}
