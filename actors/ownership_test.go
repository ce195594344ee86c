package actors_test

import (
	"fmt"
	"net/http"
	"sync"
	"testing"
	"time"

	"github.com/wedsync/wedsync/actors"
	"github.com/wedsync/wedsync/actors/event"
)

// hoarded is how many deliveries hoard publishes: several times as many as the log has room for.
const hoarded = 400

// hoard fills the work queue with deliveries of a lane, for a paused integration that it adds, until resume is called.
func (n *node) hoard(lane string, s *sink) (resume func()) {
	n.t.Helper()
	n.connect("hoarder", s, slowly, func(in *event.Integration) { in.Paused = &event.Pause{Reason: "test", By: "test", At: time.Now()} })
	n.publish("hoarder", lane, 0, hoarded)
	n.full("DL")
	return func() {
		if err := n.registry.Resume(n.t.Context(), "hoarder"); err != nil {
			n.t.Fatal(err)
		}
	}
}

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

// A node whose log refuses the deliveries that it has in memory, as with a full disk, hands its shards over all the same. It does not
// write them when there is room again: by then they may have been made long ago.
func TestFullLogKeepsNoShard(t *testing.T) {
	t.Parallel()
	n, s := startSmall(t, 100_000, hurried, func(c *actors.Config) { c.Retry.Waits = []time.Duration{time.Hour} }), newSink(t)
	n.connect("studio", s, slowly)
	sent := n.untilDirect(t, "studio", "a", s)
	resume := n.hoard("h", s)
	s.answers(always(http.StatusServiceUnavailable))
	const waiting = 10
	n.publish("studio", "a", sent, waiting)
	waitFor(t, func() bool { return n.Directs() > waiting }) // they are on their way into the work queue, too

	n.placement.set("")
	waitFor(t, holdsNone(n))
	waitFor(t, func() bool { return n.Directs() == 0 })
	s.answers(always(http.StatusOK))
	n.placement.set(n.name)
	waitFor(t, holds(n))
	resume()
	inOrder(t, s.wait(t, sent+waiting+hoarded))
}

// Nor does a node go on trying to record a delivery that the shard's next owner makes again: the log may not know the repetition any more.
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
	stays, lane := n.journal.ShardOf("hoarder"), "l"
	for i := 0; n.journal.ShardOf("supplier:dashboard:hoarder:"+lane) == stays; i++ {
		lane = fmt.Sprint("l", i)
	}
	resume := n.hoard(lane, s)
	n.placement.place(func(shard int) string { return map[int]string{stays: n.name}[shard] })
	waitFor(t, holds(n))
	before := n.counts("wedsync_events_routed_total")
	resume()
	s.wait(t, int(before))
	n.shut()
	if routed := n.counts("wedsync_events_routed_total"); routed > before+10 {
		t.Errorf("%v events were routed before the hand-over began, and %v when it had ended", before, routed)
	}
	n.placement.set(n.name)
	n.boot()
	inOrder(t, s.wait(t, hoarded))
	n.results(hoarded)
}
