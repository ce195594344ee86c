package actors_test

import (
	"errors"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/wedsync/wedsync/actors"
	"github.com/wedsync/wedsync/actors/delivery"
	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/loadtest/testkit"
)

func TestRestartResumesPendingDeliveries(t *testing.T) {
	t.Parallel()
	n, s := start(t, func(c *actors.Config) { c.Buffer = 4 }), newSink(t)
	n.connect("studio", s)
	s.answers(always(http.StatusServiceUnavailable))
	n.park("studio", "a", 10)
	n.publish("studio", "b", 0, 10)
	n.restart()
	s.answers(func(receipt) int { return http.StatusOK })
	inOrder(t, s.wait(t, 20))
	n.results(20)
}

// A restart preserves the order of deliveries loaded from the park, those that arrived in memory afterwards, and
// those parked after that.
func TestRestartKeepsOrderOfMemoryAndPark(t *testing.T) {
	t.Parallel()
	testkit.Variant(t)
	hold := func(c *actors.Config) { c.Buffer = 8 }
	n, s := start(t, hold), newSink(t)
	n.connect("studio", s)
	s.answers(always(http.StatusServiceUnavailable))
	n.park("studio", "a", 20)
	release := make(chan struct{})
	s.answers(func(r receipt) int {
		if r.note != "a/16" {
			return http.StatusOK
		}
		<-release
		return http.StatusServiceUnavailable
	})
	n.health("studio", func(h event.Health) bool { return h.InFlight == 1 && h.Waiting == 3 && h.Parked == 4 }) // 16 to 19
	all := 20
	for n.health("studio", func(event.Health) bool { return true }).Parked == 4 { // until memory is full, and the last ones are parked
		n.publish("studio", "a", all, 1)
		all++
	}
	n.health("studio", func(h event.Health) bool { return int(h.Queued) == all-17 })
	s.answers(always(http.StatusServiceUnavailable))
	close(release)
	n.shut()
	s.answers(always(http.StatusOK)) // before the boot, because spent attempts survive it
	n.boot(hold)
	inOrder(t, s.wait(t, all))
}

// An earlier release leaves some deliveries in the queue and others parked, in order only within each lane. They must
// be merged in the order that they had in the queue.
func TestParkedDeliveriesAreMergedIntoTheQueue(t *testing.T) {
	t.Parallel()
	testkit.Variant(t)
	hold := func(c *actors.Config) { c.Buffer = 2 }
	n, s := start(t, hold), newSink(t)
	n.connect("studio", s)
	ds := n.takeQueued("studio", func() {
		n.publish("studio", "a", 0, 9)
		n.awaitParked("studio", 9)
		n.publish("studio", "b", 0, 1)
	}, 10)
	if err := n.Stop(t.Context()); err != nil {
		t.Fatal(err)
	}
	var err error
	for _, d := range slices.Concat(ds[9:], ds[:9]) {
		d.Sequenced = false
		if d.Queued, err = n.enqueue(d); err != nil {
			t.Fatal(err)
		}
	}
	parked := []*event.Delivery{ds[0], ds[1], ds[4], ds[5], ds[6], ds[9]}
	err = n.storeParked(parked)
	for _, d := range parked {
		if d != ds[6] { // it was parked just before a crash
			err = errors.Join(err, n.journal.Work.Remove(t.Context(), d.Queued))
		}
	}
	if err != nil {
		t.Fatal(err)
	}
	n.restart(hold)
	n.emptied()
	inOrder(t, s.wait(t, 10))
}

func TestGracefulStopSendsNoDuplicates(t *testing.T) { //nolint:paralleltest // A handover may repeat what it cannot store within 5 s.
	testkit.Integration(t) // too slow for -short
	testkit.Variant(t)
	n, s := start(t), newSink(t)
	n.connect("studio", s)
	const rounds, lanes = 5, 40
	for round := range rounds {
		for i := range lanes {
			n.publish("studio", fmt.Sprint("l", i), 2*round, 2)
		}
		s.wait(t, 2*round*lanes+5) // restart in the middle of the work
		n.restart()
	}
	got := s.wait(t, 2*rounds*lanes)
	inOrder(t, got) // without gaps or repeats
	if len(got) != 2*rounds*lanes {
		t.Errorf("%d deliveries were made, want %d", len(got), 2*rounds*lanes)
	}
}

// While a lane is paused, memory can hold more than one page of the park. After a restart, those deliveries keep their
// place between the ones parked earlier and later.
func TestRestartKeepsTheOrderOfMoreThanOnePage(t *testing.T) {
	t.Parallel()
	testkit.Integration(t) // too slow for -short
	testkit.Variant(t)
	hold := func(cfg *actors.Config) { cfg.Buffer = 2 }
	n, _, sim := ruled(t, "2027-06-12T12:00:00+02:00", event.Target{}, func(in *event.Integration) {
		in.Limits.PerRecipient, in.Limits.RecipientBurst = event.Duration(time.Hour), 1
	})
	n.restart(hold)
	if err := n.registry.Pause(t.Context(), "wa", event.Pause{Reason: "test", By: "test", At: n.now()}); err != nil {
		t.Fatal(err)
	}
	n.health("wa", func(h event.Health) bool { return h.State == event.Paused })
	const before, all = 20, 40
	for i := range before {
		n.tell("a", i)
	}
	n.health("wa", func(h event.Health) bool { return h.Parked == before })
	if err := n.registry.Resume(t.Context(), "wa"); err != nil {
		t.Fatal(err)
	}
	n.health("wa", func(h event.Health) bool { return h.Waiting == before-1 }) // in memory, all of them
	for i := before; i < all; i++ {
		n.tell("a", i)
	}
	n.health("wa", func(h event.Health) bool { return h.Queued == all-1 && h.Waiting >= 16*2 }) // the rest, if any, is parked
	entry, _ := n.registry.Lookup("wa")
	in := entry.Integration
	in.Limits = event.Limits{}
	if _, err := n.registry.Put(t.Context(), in); err != nil {
		t.Fatal(err)
	}
	n.restart(hold)
	var want []string
	for i := range all {
		want = append(want, fmt.Sprintf("%s A: c1\nRoom: %d", couple, i))
	}
	if got := told(t, sim, all); !slices.Equal(got, want) {
		t.Errorf("told %q, want %q", got, want)
	}
}

// After a restart, a vendor that was down is reported as down before any call has finished.
func TestRestartRemembersOpenBreaker(t *testing.T) {
	t.Parallel()
	testkit.Variant(t)
	n, s := start(t), newSink(t)
	n.connect("studio", s)
	s.answers(always(http.StatusBadGateway))
	n.publish("studio", "a", 0, 3)
	n.awaitAnnounced("studio", event.Open)
	before := n.health("studio", func(h event.Health) bool { return h.State == event.Open })
	n.shut()
	release := make(chan struct{})
	s.answers(func(receipt) int { <-release; return http.StatusOK })
	n.boot()
	defer close(release)
	for range 2 { // both before and after its actor has started
		h := n.health("studio", func(event.Health) bool { return true })
		if h.State != event.Open || h.Reason != before.Reason || !strings.Contains(delivery.Why(&h), "502 Bad Gateway") || !h.Since.Equal(before.Since) || h.SuccessRate > 0 {
			t.Errorf("it is told as %+v, and was as %+v", h, before)
		}
		n.awaitHealths("the open breaker", func(h event.Health) bool { return h.State == event.Open && h.Reason == before.Reason })
	}
}

// If deliveries are late and the vendor has not responded yet, its health is unknown.
func TestSilentVendorHasUnknownHealth(t *testing.T) {
	t.Parallel()
	clock := &wall{}
	clock.set(t, "2027-06-13T12:00:00Z")
	n, s := startAs(t, node{wall: clock}), newSink(t)
	n.connect("studio", s)
	release := make(chan struct{})
	s.answers(func(receipt) int { <-release; return http.StatusOK })
	n.publish("studio", "a", 0, 1)
	n.health("studio", func(h event.Health) bool { return h.InFlight == 1 && h.State == event.Healthy })
	clock.set(t, "2027-06-13T12:01:00Z")
	n.health("studio", func(h event.Health) bool {
		return h.State == event.Unknown && strings.HasPrefix(h.Reason, "not known yet")
	})
	close(release)
	n.health("studio", func(h event.Health) bool { return h.State == event.Healthy && h.Reason == "" })
}

// One failed call marks a vendor as degraded, long before its breaker opens. The state survives a restart.
func TestFailedAttemptDegradesHealth(t *testing.T) {
	t.Parallel()
	var ahead atomic.Int64
	slow := func(c *actors.Config) {
		c.Retry = delivery.RetryPolicy{Waits: []time.Duration{time.Hour}}
		c.Now = func() time.Time { return time.Now().Add(time.Duration(ahead.Load())) }
	}
	n, s := start(t, slow), newSink(t)
	n.connect("studio", s)
	n.publish("studio", "a", 0, 1)
	n.results(1)
	s.answers(always(http.StatusServiceUnavailable))
	n.publish("studio", "a", 1, 1)
	fails := func(h event.Health) bool {
		return h.State == event.Degraded && strings.Contains(delivery.Why(&h), "503 Service Unavailable") && h.LastError == "http_503"
	}
	n.health("studio", fails)
	ahead.Store(int64(20 * time.Minute)) // no attempts during this time
	if h := n.health("studio", func(event.Health) bool { return true }); !fails(h) {
		t.Errorf("before the next try: %+v", h)
	}
	ahead.Store(0)
	n.shut()
	release := make(chan struct{})
	defer close(release)
	s.answers(func(receipt) int { <-release; return http.StatusOK })
	n.boot(slow)
	if h := n.health("studio", func(event.Health) bool { return true }); !fails(h) {
		t.Errorf("after a restart: %+v", h)
	}
}
