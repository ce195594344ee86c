package main

import (
	"strings"
	"testing"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/edge/ingest"
	"github.com/wedsync/wedsync/loadtest/testkit"
)

// A delivery that cannot be encoded counts against its integration's health, and every report names the field.
func TestEncodingFailuresAreExplained(t *testing.T) {
	t.Parallel()
	d := newDesk(t, recordingTo(newDatabase(t)))
	d.do("apply", "--yes", "-f", d.manifest(burnRules))
	waitComponent(t, d.node.URL(), "clickhouse", "")
	ev, err := d.node.Ingest.Prepare(ingest.Draft{ // Publish would refuse it, but a node of an earlier release does not
		Channel: "burn:test:1", Type: "wedding.date_changed", ID: "no-time", Payload: []byte(`{"coupleId":"c1","ceremonyTime":"soon"}`), Source: "api",
	})
	if err == nil {
		_, err = d.node.Journal.Append(t.Context(), ev)
	}
	if err != nil {
		t.Fatal(err)
	}
	const field = "ceremonyTime"
	d.waitOutput(field, "integrations", "health")
	var one []event.Health
	d.read(&one, "integrations", "health", "sim-studiocloud")
	if h := one[0]; h.State != event.Degraded || h.SuccessRate != 0 || h.Unsent != 1 || !strings.Contains(h.Reason, field) {
		t.Errorf("health: %+v", h)
	}
	if out := d.run("deliveries", "event", "no-time", "--wait", "20s").out; !strings.Contains(out, field) {
		t.Errorf("deliveries event: %s", out)
	}
	testkit.Eventually(t, "deliveries show to name the field", func() (result, bool) {
		r := d.run("deliveries", "show", event.DeliveryID("burn:test:1", "no-time", "sim-studiocloud"))
		return r, strings.Contains(r.out, field)
	})
}
