package main

import (
	"strings"
	"testing"

	"github.com/wedsync/wedsync/cluster/journal"
	"github.com/wedsync/wedsync/cmd/wedsync/node"
	"github.com/wedsync/wedsync/edge"
)

// A log that makes room accepts every event, reports its shorter retention, and is healthy.
func TestLogStatusShowsEarlyRemoval(t *testing.T) {
	t.Parallel()
	d := newDesk(t, brokenLogTime, func(c *node.Config) { c.Log.EventBytes = 16 << 20 })
	const early = "Routed events are removed early"
	if out := d.do("log", "status"); !strings.Contains(out, "log.eventAge is 72h0m0s") || !strings.Contains(out, "16.0 MiB") || strings.Contains(out, early) {
		t.Errorf("with room left: %s", out)
	}
	publish := d.publisher("a:b")
	for i := range 300 {
		if err := publish(); err != nil {
			t.Fatalf("event %d: %v", i, err)
		}
	}
	d.waitOutput(early, "log", "status")
	var status journal.Status
	if d.read(&status, "log", "status"); !status.Retention.Shortened {
		t.Errorf("as JSON: %+v", status.Retention)
	}
	waitReadiness(t, d.node.URL(), func(r edge.Readiness) bool { return r.Components["space"].Status == "ok" })
	d.waitOutput("No active incidents.\n", "incidents")
}
