package actors_test

import (
	"fmt"
	"math/rand/v2"
	"net/http"
	"slices"
	"testing"
	"time"

	"github.com/wedsync/wedsync/actors"
)

// A delivery bypasses the work queue even if its channel and its integration are on different nodes.
func TestClusterDirectDelivery(t *testing.T) {
	t.Parallel()
	c, s := newNodes(t), newSink(t)
	c.owners("a", "b")
	a, b := c.join("a"), c.join("b")
	a.awaitShards()
	b.awaitShards()
	a.connect("studio", s)
	const lanes, each = 20, 10 // lanes on both nodes
	for i := range lanes * each {
		a.publish("studio", fmt.Sprint("l", i%lanes), i/lanes, 1)
		s.wait(t, i+1)
	}
	inOrder(t, s.receipts())
	a.results(lanes * each)
	if queued := a.queuedEver(); queued > lanes*each/4 {
		t.Errorf("%d of %d deliveries went through the work queue", queued, lanes*each)
	}
}

// Each lane's deliveries arrive in order despite random vendor failures, pauses and node failures.
func TestClusterDirectDeliveryKeepsOrder(t *testing.T) {
	t.Parallel()
	for seed := range uint64(4) {
		t.Run(fmt.Sprint("seed ", seed), func(t *testing.T) {
			t.Parallel()
			random := rand.New(rand.NewPCG(seed, 0))
			options := func(c *actors.Config) {
				c.Buffer = 4
				c.Retry.Waits = slices.Repeat([]time.Duration{5 * time.Millisecond}, 1000) // enough retries that nothing is dead-lettered
			}
			c, s := newNodes(t), newSink(t)
			c.owners("a", "b")
			c.join("a", options)
			c.join("b", options)
			edge := c.join("edge", options)
			edge.connect("studio", s)
			const steps, lanes = 100, 8
			next := [lanes]int{}
			sent := 0
			for range steps {
				edge.upset(random, "studio", s)
				switch random.IntN(10) {
				case 0:
					c.owners([][]string{{"a"}, {"b"}, {"a", "b"}}[random.IntN(3)]...)
				case 1: // freeze a node for less or more than the lease TTL, and let the other take over
					names := []string{"a", "b"}
					random.Shuffle(2, func(i, j int) { names[i], names[j] = names[j], names[i] })
					time.AfterFunc(time.Duration(random.IntN(4000))*time.Millisecond, c.stop(names[0]))
					c.owners(names[1])
				}
				lane := random.IntN(lanes)
				count := 1 + random.IntN(8)
				edge.publish("studio", fmt.Sprint("l", lane), next[lane], count)
				next[lane] += count
				sent += count
			}
			s.answers(always(http.StatusOK))
			if err := edge.registry.Resume(t.Context(), "studio"); err != nil {
				t.Fatal(err)
			}
			edge.results(sent)
			edge.emptied()
			got := s.wait(t, sent)
			inOrder(t, firsts(got))
			t.Logf("%d deliveries, %d of them more than once", sent, len(got)-sent)
		})
	}
}
