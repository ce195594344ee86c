package e2e_test

import (
	"context"
	"fmt"
	"syscall"
	"testing"
	"time"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/loadtest/testkit"
	"github.com/wedsync/wedsync/loadtest/vendors"
)

// awaitInFlight waits until at least the given number of calls to the sink are in flight.
func awaitInFlight(ctx context.Context, t *testing.T, node *testNode, s *sink, calls int) {
	t.Helper()
	testkit.Eventually(t, fmt.Sprintf("%d calls in flight", calls), func() (string, bool) {
		h, err := node.API.Health(ctx, s.id)
		return fmt.Sprintf("%+v, %v", h, err), err == nil && h.InFlight >= calls
	})
}

// TestLongShutdownUnderLoad repeatedly shuts the node down while calls are in flight. Those calls must finish and
// must not be repeated, and the restarted node must send all other deliveries.
func TestLongShutdownUnderLoad(t *testing.T) {
	testkit.Integration(t)
	t.Parallel()
	ctx := within(t, 4*time.Minute)
	node := newTestNode(t, "--clickhouse", "off", "--set", "shutdown=45s")
	steady, slow := newSink(t, "steady"), newSink(t, "slow")
	slow.Faults().Add(vendors.Fault{Latency: event.Duration(200 * time.Millisecond), Jitter: event.Duration(200 * time.Millisecond)})
	node.start(ctx)
	connect(ctx, t, node.API, steady, slow)
	const lanes = 16
	stops := []syscall.Signal{syscall.SIGTERM, syscall.SIGINT, syscall.SIGTERM}
	w := watch(ctx, t, node.WebSocketURL(), "watcher", lanes)
	l := newLoad(t, lanes, node)
	l.awaited = slow
	l.begin(ctx, 30*time.Millisecond)
	defer l.end()
	for _, signal := range stops {
		if err := l.awaitTotal(ctx, l.total()+50); err != nil {
			t.Fatal(err)
		}
		awaitInFlight(ctx, t, node, slow, 4)
		if err := node.Process.StopBy(within(t, testkit.Timeout), signal); err != nil {
			t.Fatalf("%v: the node exited with %v, want exit code 0", signal, err)
		}
		node.start(ctx)
	}
	l.end()
	accepted, total := l.byChannel(), l.total()
	for _, s := range []*sink{steady, slow} {
		if err := s.Wait(ctx, total); err != nil {
			t.Errorf("%s: %v", s.id, err)
		}
		if repeats := s.verify(t, accepted); repeats > 0 {
			t.Errorf("%s: %d calls finished before a shutdown and were repeated after it", s.id, repeats)
		}
	}
	if err := w.wait(ctx, total); err != nil {
		t.Error(err)
	}
	w.verify(t, accepted)
	checkNoDeadLetters(ctx, t, node)
	node.stop(ctx)
	t.Logf("%d stops, %d events", len(stops), total)
}

// TestShutdownWithHangingVendor shuts down a node whose calls hang. The node must abandon them at its shutdown
// timeout, and must send them after a restart.
func TestShutdownWithHangingVendor(t *testing.T) {
	t.Parallel()
	ctx := within(t, 4*time.Minute)
	// The delivery timeout is longer than stop waits, so only the shutdown timeout can end the calls in time.
	node := newTestNode(t, "--clickhouse", "off", "--set", "shutdown=2s", "--set", "delivery.timeout=5m")
	hanging, steady := newSink(t, "hanging"), newSink(t, "steady")
	hanging.Faults().Add(vendors.Fault{Hang: true})
	node.start(ctx)
	connect(ctx, t, node.API, hanging, steady)
	l := newLoad(t, 8, node)
	l.publish(ctx, 5)
	awaitInFlight(ctx, t, node, hanging, 8)
	for channel, last := range l.byChannel() { // the short timeout must not interrupt the other vendor's calls
		node.awaitDelivery(ctx, steady, channel, last, deliveryStatus.finished)
	}
	node.stop(ctx)
	hanging.Faults().Clear()
	node.start(ctx)
	for _, s := range []*sink{hanging, steady} {
		if err := s.Wait(ctx, l.total()); err != nil {
			t.Errorf("%s: %v", s.id, err)
		}
		if repeats := s.verify(t, l.byChannel()); repeats > 0 {
			t.Errorf("%s: %d deliveries were sent twice", s.id, repeats)
		}
	}
	checkNoDeadLetters(ctx, t, node)
	node.stop(ctx)
}
