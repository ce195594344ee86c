package main

import (
	"fmt"
	"strings"
	"testing"

	"github.com/wedsync/wedsync/edge"
	"github.com/wedsync/wedsync/edge/ingest"
)

// /readyz, "wedsync members" and the metrics all report a part of the log that is nearly full.
func TestNodeReportsAFullLog(t *testing.T) {
	t.Parallel()
	c := testConfig(t)
	c.Log.EventBytes = 16 << 20
	n := startNode(t, c)
	text := strings.Repeat("x", 60<<10)
	var err error
	for i := 0; err == nil; i++ {
		_, err = n.Ingest.Publish(t.Context(), ingest.Draft{Channel: "a:b", Type: "x.y", Payload: fmt.Appendf(nil, `{"n":%d,"text":%q}`, i, text), Source: "api"})
	}
	const says = "% full; when full, it refuses new entries"
	r := waitReadiness(t, n.URL(), func(r edge.Readiness) bool { // the fill ratio is updated with a delay
		space := r.Components["space"]
		return space.Status == "degraded" && !strings.HasPrefix(space.Detail, "events is 8")
	})
	if detail := r.Components["space"].Detail; !strings.HasPrefix(detail, "events is ") || !strings.HasSuffix(detail, says) {
		t.Errorf("after %v, space says %q", err, detail)
	}
	if got := wedsync(t, "members", "--addr", n.URL(), "--key", n.APIKey().Reveal()); !strings.Contains(got.out, says) {
		t.Errorf("members: %+v", got)
	}
	_, metrics := get(t, n.URL()+"/metrics")
	for _, line := range []string{`wedsync_component_trouble{component="space"} 1`, `wedsync_log_fill_ratio{part="events"} 0.9`} {
		if !strings.Contains(metrics, "\n"+line) {
			t.Errorf("metrics lack %s", line)
		}
	}
}
