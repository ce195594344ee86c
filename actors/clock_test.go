package actors_test

import (
	"context"
	"fmt"
	"testing"
	"time"

	"github.com/wedsync/wedsync/actors"
	"github.com/wedsync/wedsync/cluster/clock"
	"github.com/wedsync/wedsync/loadtest/testkit"
)

func instant(tb testing.TB, text string) time.Time {
	tb.Helper()
	at, err := time.Parse(time.RFC3339, text)
	if err != nil {
		tb.Fatal(err)
	}
	return at
}

// startAt starts a node with a manual clock.
func startAt(tb testing.TB, at string, options ...func(*actors.Config)) *node {
	tb.Helper()
	return startAs(tb, node{clock: clock.NewManual(instant(tb, at))}, options...)
}

// advanceTo returns when all nodes on the clock have done everything that is due until a time.
func (n *node) advanceTo(at time.Time) {
	n.t.Helper()
	ctx, cancel := context.WithTimeout(n.t.Context(), testkit.Timeout)
	defer cancel()
	if err := n.clock.AdvanceTo(ctx, at); err != nil {
		n.t.Fatal(err)
	}
}

func (n *node) advance(d time.Duration) {
	n.t.Helper()
	n.settle() // first, so that the timers of work in progress are within d
	n.advanceTo(n.now().Add(d))
}

func (n *node) settle() {
	n.t.Helper()
	n.advanceTo(n.now())
}

func TestNodesThatShareAClockSettleTogether(t *testing.T) {
	t.Parallel()
	testkit.Variant(t)
	nodes := newNodes(t)
	nodes.clock = clock.NewManual(instant(t, inMay))
	nodes.owners("n1", "n2")
	n, crm := nodes.join("n1"), newSink(t)
	other := nodes.join("n2")
	n.connect("crm", crm)
	for round := range 20 {
		if round == 15 {
			nodes.owners("n2")
		}
		n.publish("crm", fmt.Sprint("lane", round), 0, 1)
		n.settle()
		const results = "wedsync_deliveries_total"
		if got := int(n.counts(results) + other.counts(results)); got != round+1 {
			t.Fatalf("%d of %d deliveries are recorded", got, round+1)
		}
	}
}
