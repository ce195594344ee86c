package actors_test

import (
	"context"
	"fmt"
	"math/rand/v2"
	"net/http"
	"slices"
	"testing"
	"time"

	"github.com/wedsync/wedsync/actors"
	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/loadtest/testkit"
)

// queuedEver returns the total number of writes to the work queue's stream.
func (n *node) queuedEver() uint64 {
	n.t.Helper()
	d := &event.Delivery{ID: "probe", EventSeq: 1 << 40, Integration: "nobody"}
	last, err := n.enqueue(d)
	if err != nil {
		n.t.Fatal(err)
	}
	return last - 1
}

// Deliveries that can be sent immediately bypass the work queue, including the first event of a channel.
func TestDirect(t *testing.T) {
	t.Parallel()
	for _, channels := range []int{1, 100} {
		t.Run(fmt.Sprint(channels, " channels"), func(t *testing.T) {
			t.Parallel()
			n, s := start(t), newSink(t)
			n.connect("studio", s)
			for i := range 100 {
				n.publish("studio", fmt.Sprint("c", i%channels), i/channels, 1)
				s.wait(t, i+1)
			}
			inOrder(t, s.receipts())
			n.results(100)
			if queued := n.queuedEver(); queued > 50 {
				t.Errorf("%d of 100 deliveries went through the work queue", queued)
			}
		})
	}
}

// upset randomly makes the vendor fail or recover, or pauses or resumes the integration.
func (n *node) upset(random *rand.Rand, id string, s *sink) {
	n.t.Helper()
	var err error
	switch random.IntN(10) {
	case 0:
		s.answers(always(http.StatusServiceUnavailable))
	case 1, 2, 3:
		s.answers(always(http.StatusOK))
	case 4:
		s.answers(func(r receipt) int {
			if r.n%3 == 0 {
				return http.StatusServiceUnavailable
			}
			return http.StatusOK
		})
	case 5:
		err = n.registry.Pause(n.t.Context(), id, event.Pause{Reason: "test", By: "test", At: time.Now()})
	case 6, 7:
		err = n.registry.Resume(n.t.Context(), id)
	}
	if err != nil {
		n.t.Fatal(err)
	}
}

// Each lane's deliveries arrive once and in order, whether direct or queued, despite random vendor failures, pauses
// and restarts.
func TestDirectKeepsTheOrder(t *testing.T) {
	t.Parallel()
	testkit.Integration(t) // too slow for -short
	testkit.Variant(t)
	for seed := range uint64(4) {
		t.Run(fmt.Sprint("seed ", seed), func(t *testing.T) {
			t.Parallel()
			random := rand.New(rand.NewPCG(seed, 0))
			options := func(c *actors.Config) {
				c.Buffer = 4
				c.Retry.Waits = slices.Repeat([]time.Duration{5 * time.Millisecond}, 1000) // enough retries that nothing is dead-lettered
			}
			n, s := start(t, options), newSink(t)
			n.connect("studio", s)
			const steps, lanes = 60, 5
			next := [lanes]int{}
			sent := 0
			for range steps {
				n.upset(random, "studio", s)
				if random.IntN(24) == 0 {
					n.restart(options)
				}
				lane := random.IntN(lanes)
				count := 1 + random.IntN(6)
				n.publish("studio", fmt.Sprint("l", lane), next[lane], count)
				next[lane] += count
				sent += count
			}
			s.answers(always(http.StatusOK))
			if err := n.registry.Resume(t.Context(), "studio"); err != nil {
				t.Fatal(err)
			}
			got := s.wait(t, sent)
			inOrder(t, got)
			if len(got) != sent {
				t.Errorf("%d deliveries arrived, want %d", len(got), sent)
			}
			n.results(sent)
			n.emptied()
		})
	}
}

// An event published after a replay does not overtake the replayed delivery.
func TestDirectBehindAReplay(t *testing.T) {
	t.Parallel()
	n, s := start(t), newSink(t)
	n.connect("studio", s)
	s.answers(func(r receipt) int {
		if r.note == "a/0" {
			return http.StatusUnprocessableEntity
		}
		return http.StatusOK
	})
	n.publish("studio", "a", 0, 1)
	letter := n.letters(1)[0]
	n.publish("studio", "b", 0, 5)
	s.wait(t, 5)
	s.answers(always(http.StatusOK))
	for i := range 20 {
		n.publish("studio", "b", 5+i, 1)
	}
	if _, err := n.Replay(context.WithoutCancel(t.Context()), letter.Seq); err != nil {
		t.Fatal(err)
	}
	n.publish("studio", "a", 1, 1)
	var lane []receipt
	for _, r := range s.wait(t, 27) {
		if r.lane() == "a" {
			lane = append(lane, r)
		}
	}
	inOrder(t, lane)
}
