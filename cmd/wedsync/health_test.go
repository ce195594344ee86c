package main

import (
	"fmt"
	"strings"
	"testing"

	"github.com/wedsync/wedsync/cmd/wedsync/node"
	"github.com/wedsync/wedsync/edge"
	"github.com/wedsync/wedsync/edge/ingest"
	"github.com/wedsync/wedsync/loadtest/testkit"
)

// stallRouting returns a configuration with little room for events and less for pending deliveries. After
// desk.holdBack, the latter fills up, and further events stay unrouted.
func stallRouting(c *node.Config) {
	c.Log.MaxStore, c.Log.EventBytes, c.Log.RecordBytes = 36<<20, 16<<20, 16<<20
}

// holdBack routes a channel to a paused integration. It returns a function that publishes a 60 kB event there.
func (d *desk) holdBack() (publish func() error) {
	d.t.Helper()
	channel := "a:b"
	for d.node.Journal.ShardOf(channel) == d.node.Journal.ShardOf("wedsync:incidents") { // alerts must still be routed
		channel += "b"
	}
	id := "sim-" + d.sims.AnySystem.Name()
	d.do("apply", "--yes", "-f", d.manifest(fmt.Sprintf("mappings: [{id: held, pattern: %q, targets: [{integration: %s}]}]", channel, id)))
	d.do("integrations", "pause", id, "--reason", "test")
	return d.publisher(channel)
}

// publisher returns a function that publishes a 60 kB event on a channel.
func (d *desk) publisher(channel string) func() error {
	payload := fmt.Appendf(nil, `{"text":%q}`, strings.Repeat("x", 60<<10))
	return func() error {
		_, err := d.node.Ingest.Publish(d.t.Context(), ingest.Draft{Channel: channel, Type: "x.y", Payload: payload, Source: "api"})
		return err
	}
}

// /readyz, "wedsync members" and the metrics all report a part of the log that is nearly full.
func TestNodeReportsAFullLog(t *testing.T) {
	t.Parallel()
	d := newDesk(t, brokenLogTime, stallRouting)
	n, publish := d.node, d.holdBack()
	var err error
	for i := 0; err == nil; i++ {
		if err = publish(); i > 1000 {
			t.Fatal("the log is never full")
		}
	}
	const says = "% full; when full, it refuses new entries; raise log.eventBytes"
	r := waitReadiness(t, n.URL(), func(r edge.Readiness) bool { // the fill ratio is updated with a delay
		space := r.Components["space"]
		return space.Status == "degraded" && strings.Contains(space.Detail, "events is ") && !strings.Contains(space.Detail, "events is 8")
	})
	if detail := r.Components["space"].Detail; !strings.HasSuffix(detail, says) {
		t.Errorf("after %v, space says %q", err, detail)
	}
	if got := wedsync(t, "members", "--addr", n.URL(), "--key", n.APIKey().Reveal()); !strings.Contains(got.out, says) {
		t.Errorf("members: %+v", got)
	}
	for _, line := range []string{`wedsync_component_trouble{component="space"} 1`, `wedsync_log_fill_ratio{part="events"} 0.9`} {
		testkit.Eventually(t, "the metric "+line, func() (string, bool) {
			_, metrics := get(t, n.URL()+"/metrics")
			return metrics, strings.Contains(metrics, "\n"+line)
		})
	}
}
