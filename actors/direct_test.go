package actors_test

import (
	"context"
	"fmt"
	"math/rand/v2"
	"net/http"
	"slices"
	"strings"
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
	last, err := n.journal.EnqueueAt(n.t.Context(), d)
	if err != nil {
		n.t.Fatal(err)
	}
	return last - 1
}

// Deliveries that can be sent immediately bypass the work queue, once the integration's actor is ready. That includes
// the first event of a channel, provided that no delivery is held.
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

// Releasing a shard while the log is not responding interrupts the writing of records, but loses none.
func TestRecordsOfDirectDeliveriesAreNotLost(t *testing.T) {
	t.Parallel()
	n, s := start(t), newSink(t)
	n.connect("studio", s)
	over, end := context.WithCancel(t.Context())
	end()
	for i := range 300 {
		n.publish("studio", fmt.Sprint("c", i%7), i/7, 1)
		s.wait(t, i+1)
		n.WriteEndings(over)
	}
	n.results(300)
	n.emptied()
	testkit.EventuallyEqual(t, "the number of direct deliveries", 0, n.Directs)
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
	for seed := range uint64(4) {
		t.Run(fmt.Sprint("seed ", seed), func(t *testing.T) {
			t.Parallel()
			random := rand.New(rand.NewPCG(seed, 0))
			options := func(c *actors.Config) {
				c.Hold = 4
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

// firstsQueued holds a delivery, which forces each channel's first event through the work queue. It then sends the
// first event of lane a.
func (n *node) firstsQueued() {
	n.t.Helper()
	held := &event.Delivery{ID: "held", EventSeq: 1 << 40, Channel: "other", Integration: "nobody", NotBefore: time.Now().Add(time.Hour)}
	if err := n.journal.Enqueue(n.t.Context(), held); err != nil {
		n.t.Fatal(err)
	}
	n.publish("studio", "a", 0, 1)
	n.results(1)
	testkit.Eventually(n.t, "the work queue to drain", func() (string, bool) {
		last, err := n.journal.LastWork(n.t.Context(), "studio")
		return fmt.Sprintf("last position %d, error %v", last, err), err == nil && last == 0
	})
}

// holdBehindOne blocks the studio's actor, pauses the studio, and queues one delivery behind the pause.
func (n *node) holdBehindOne() (goOn func()) {
	n.t.Helper()
	goOn = n.HoldIntegration("studio")
	if err := n.registry.Pause(n.t.Context(), "studio", event.Pause{Reason: "test", By: "test", At: time.Now()}); err != nil {
		n.t.Fatal(err)
	}
	n.publish("studio", "b", 0, 1)
	testkit.Eventually(n.t, "the shard to read the work queue", func() (string, bool) {
		newest, read := n.WorkPositions(n.t.Context(), "studio")
		return fmt.Sprintf("newest position %d, read up to %d", newest, read), newest > 0 && newest <= read
	})
	return goOn
}

// Two events of a channel are handed directly to an integration's actor. It refuses the first, because it is paused
// and has a backlog. Both arrive from the work queue before it handles the second.
func TestDirectRefusedInBetween(t *testing.T) {
	t.Parallel()
	n, s := start(t), newSink(t)
	n.connect("studio", s)
	n.firstsQueued()

	goOn := n.holdBehindOne()
	n.publish("studio", "a", 1, 1)
	testkit.EventuallyEqual(t, "direct handovers", 1, func() uint64 { return n.Entered("studio") })
	goOnAgain := n.HoldIntegration("studio")
	n.publish("studio", "a", 2, 1)
	testkit.EventuallyEqual(t, "direct handovers", 2, func() uint64 { return n.Entered("studio") })
	goOn()
	n.publish("studio", "a", 3, 1)
	testkit.EventuallyEqual(t, "the number of direct deliveries", 0, n.Directs)
	goOnAgain()
	if err := n.registry.Resume(t.Context(), "studio"); err != nil {
		t.Fatal(err)
	}
	inOrder(t, s.wait(t, 5))
}

// Two events of a channel are handed directly to an integration's actor. It starts the first and refuses the second.
// Both must then be in the work queue, in order, in case the node crashes.
func TestDirectRefusedBehindOneInFlight(t *testing.T) {
	t.Parallel()
	n, s := start(t), newSink(t)
	n.connect("studio", s)
	n.firstsQueued()

	answer := make(chan struct{})
	s.answers(func(receipt) int { <-answer; return http.StatusOK })
	n.publish("studio", "a", 1, 1)
	n.health("studio", func(h event.Health) bool { return h.InFlight == 1 })
	goOn := n.holdBehindOne()
	n.publish("studio", "a", 2, 1)
	testkit.EventuallyEqual(t, "direct handovers", 2, func() uint64 { return n.Entered("studio") })
	goOn()
	var stored []string
	testkit.Eventually(t, "both deliveries to be in the work queue", func() ([]string, bool) {
		waiting, err := n.journal.Waiting(t.Context(), 0, 100)
		if err != nil {
			t.Fatal(err)
		}
		stored = nil
		for _, w := range waiting {
			if id := w.Delivery.EventID; strings.HasPrefix(id, "studio-a-") && !slices.Contains(stored, id) {
				stored = append(stored, id)
			}
		}
		return stored, len(stored) == 2
	})
	if want := []string{"studio-a-1", "studio-a-2"}; !slices.Equal(stored, want) {
		t.Errorf("in the log are %v, want %v", stored, want)
	}
	close(answer)
	if err := n.registry.Resume(t.Context(), "studio"); err != nil {
		t.Fatal(err)
	}
	inOrder(t, s.wait(t, 4))
}
