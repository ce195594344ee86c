package node_test

import (
	"context"
	"time"

	"github.com/wedsync/wedsync/cluster/clock"
	"github.com/wedsync/wedsync/cmd/wedsync/node"
	"github.com/wedsync/wedsync/loadtest/testkit"
)

// monday is the first day of a manual clock. It is in the past, so that anything that reads the real time misbehaves.
var monday = time.Date(2024, 5, 6, 0, 0, 0, 0, time.UTC)

// withManualClock starts a node at noon on monday. The helpers that wait for something then advance the clock instead.
func withManualClock(c *node.Config) { c.Clock = clock.NewManual(monday.Add(12 * time.Hour)) }

func (o *office) now() time.Time { return o.Config().Clock.Now() }

// advanceTo returns when the node has done everything that is due until a time.
func (o *office) advanceTo(at time.Time) {
	o.t.Helper()
	ctx, cancel := context.WithTimeout(o.t.Context(), testkit.Timeout)
	defer cancel()
	o.must(o.Config().Clock.AdvanceTo(ctx, at))
}

// flush lets a minute pass on a manual clock, which ends the waits for further edits. It does nothing in real time.
func (o *office) flush() {
	o.t.Helper()
	if o.Config().Clock != nil {
		o.advanceTo(o.now().Add(time.Minute))
	}
}
