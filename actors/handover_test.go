package actors_test

import (
	"net/http"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/wedsync/wedsync/actors"
	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/loadtest/testkit"
)

// slowHandover moves all shards from n1 to n2 during n1's first call to "slow". It returns once another integration of
// that shard has received events from n2.
func slowHandover(t *testing.T, leaseTTL time.Duration) (c *nodes, slow *sink, answer func()) {
	t.Helper()
	c = newNodes(t)
	c.leaseTTL = leaseTTL
	c.owners("n1")
	first, next := c.join("n1", func(c *actors.Config) { c.Timeout = 4 * testkit.Timeout }), c.join("n2")
	neighbor := "quick"
	for first.journal.ShardOf(neighbor) != first.journal.ShardOf("slow") {
		neighbor += "x"
	}
	slow, quick := newSink(t), newSink(t)
	first.connect("slow", slow)
	first.connect(neighbor, quick)
	var calls atomic.Int32
	gate := make(chan struct{})
	answer = sync.OnceFunc(func() { close(gate) })
	t.Cleanup(answer)
	slow.answers(func(receipt) int {
		if calls.Add(1) == 1 {
			<-gate
		}
		return http.StatusOK
	})
	first.publish("slow", "l", 0, 3)
	testkit.EventuallyEqual(t, "the slow calls", 1, calls.Load)

	c.owners("n2")
	next.awaitShards()
	next.publish("slow", "l", 3, 3)
	next.publish(neighbor, "l", 0, 5)
	inOrder(t, quick.waitFirsts(t, 5))
	next.awaitParked("slow", 6)
	next.health("slow", func(h event.Health) bool { return strings.Contains(h.Reason, "previous owner") })
	if got := calls.Load(); got != 1 {
		t.Fatalf("the slow vendor has got %d calls while its first is in flight", got)
	}
	return c, slow, answer
}

func TestSlowCallDelaysNoOtherVendorAndIsNotRepeated(t *testing.T) {
	t.Parallel()
	testkit.Variant(t)
	for name, owner := range map[string]int{"the shard stays": 1, "the shard returns": 0} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			c, slow, answer := slowHandover(t, time.Minute)
			n := c.joined[owner]
			c.owners(n.name)
			n.awaitShards()
			answer()
			slow.waitFirsts(t, 6)
			n.results(6 + 5)
			got := slow.wait(t, 6)
			inOrder(t, got)
			if len(got) != 6 {
				t.Errorf("the slow vendor got %d calls, want 6", len(got))
			}
		})
	}
}

func TestClusterRepeatsASlowCallWhoseNodeFails(t *testing.T) {
	t.Parallel()
	c, slow, _ := slowHandover(t, 5*time.Second)
	defer c.stop("n1")()
	inOrder(t, slow.waitFirsts(t, 6))
}
