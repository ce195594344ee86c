package main

import (
	"fmt"
	"net/http"
	"net/url"
	"regexp"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/wedsync/wedsync/analytics"
	"github.com/wedsync/wedsync/analytics/model"
	"github.com/wedsync/wedsync/cmd/wedsync/internal/cli"
	"github.com/wedsync/wedsync/cmd/wedsync/internal/testnode"
	"github.com/wedsync/wedsync/cmd/wedsync/node"
	"github.com/wedsync/wedsync/edge/ingest"
	"github.com/wedsync/wedsync/loadtest/testkit"
	"github.com/wedsync/wedsync/loadtest/vendors"
)

// burnRules route events on burn:test to the CRM simulator, and burn alerts to the notification vendors.
const burnRules = `
mappings:
  - {id: orders, pattern: "burn:test:*", targets: [{integration: sim-studiocloud}]}
  - id: alerts
    pattern: slo:burn:{vendor}
    types: [slo.burn_started, slo.burn_ended]
    targets: [{integration: sim-slack}, {integration: sim-email}, {integration: sim-whatsapp}, {integration: sim-sms}]
`

// soon is a short time after which an alert resolves.
const soon = 100 * time.Millisecond

func resolveAfter(d time.Duration) func(*node.Config) {
	return func(c *node.Config) { c.Alerts.ResolveAfter = d }
}

// alarm is a desk whose CRM rejects events with an ID that starts with "bad-".
type alarm struct{ *desk }

func newAlarm(t *testing.T, change ...func(*node.Config)) *alarm {
	t.Helper()
	d := newDesk(t, append(change, func(c *node.Config) {
		c.Alerts.Every, c.Alerts.MinFailures = 100*time.Millisecond, 2
	})...)
	d.do("apply", "--yes", "-f", d.manifest(burnRules))
	d.sims.StudioCloud.Faults().Add(vendors.Fault{Status: 422, Contains: "bad-"})
	return &alarm{d}
}

// publish sends the CRM one event for each number in the range, each in its own lane.
func (a *alarm) publish(kind string, from, to int) {
	a.t.Helper()
	for i := from; i < to; i++ {
		id := fmt.Sprint(kind, "-", i)
		_, err := a.node.Ingest.Publish(a.t.Context(), ingest.Draft{Channel: "burn:test:" + id, Type: "timeline.updated", ID: id, Payload: []byte(timeline), Source: "api"})
		if err != nil {
			a.t.Fatal(err)
		}
	}
}

// alerts waits until each notification vendor has received exactly times alerts, and returns the last one by
// vendor.
func (a *alarm) alerts(times int) map[string]string {
	a.t.Helper()
	texts := map[string]string{}
	for _, v := range []vendors.Vendor{a.sims.Slack, a.sims.Email, a.sims.WhatsApp, a.sims.SMS} {
		c := testnode.ExpectAfter(a.node, time.Second, fmt.Sprintf("%d alerts at %s", times, v.Name()), func() (vendors.Counts, bool) {
			c := v.Counts()
			return c, c.Distinct >= times
		})
		if c.Distinct != times || c.Repeats > 0 {
			a.t.Fatalf("%s received %+v, want %d alerts", v.Name(), c, times)
		}
		all := v.Received()
		texts[v.Name()] = string(all[len(all)-1].Body)
	}
	form, err := url.ParseQuery(texts["sms"])
	if err != nil {
		a.t.Fatal(err)
	}
	texts["sms"] = form.Get("Body")
	return texts
}

var burnLooks = regexp.MustCompile(`wedsync_burn_evaluations_total{outcome="ok"} (\d+)`)

// look waits for three more evaluations of the burn rates. Its steps are short, so that failures stay in the windows.
func (a *alarm) look() {
	a.t.Helper()
	looks := func() int {
		_, text := get(a.t, a.node.URL()+"/metrics")
		n, err := strconv.Atoi(burnLooks.FindStringSubmatch(text)[1])
		if err != nil {
			a.t.Fatal(err)
		}
		return n
	}
	for range 3 {
		before := looks()
		testnode.ExpectAfter(a.node, 10*time.Second, "another evaluation of the burn rates", func() (int, bool) {
			n := looks()
			return n, n > before
		})
	}
}

// burns fails a tenth of the CRM's deliveries and waits for the alert.
func (a *alarm) burns() {
	a.t.Helper()
	a.publish("good", 0, 18)
	a.publish("bad", 0, 2)
	told := a.alerts(1)
	for vendor, text := range told {
		if !strings.Contains(text, "Deliveries to sim-studiocloud have been failing since ") {
			a.t.Errorf("%s received %s", vendor, text)
		}
	}
	if text := told["slack"]; !strings.Contains(text, " UTC: 2 of ") { // some deliveries may still be pending
		a.t.Errorf("Slack received %s", told["slack"])
	}
	if text := told["whatsapp"]; !strings.Contains(text, `"name":"slo_burn_started"`) || !strings.Contains(text, "Details: "+a.node.URL()+"/admin/") {
		a.t.Errorf("WhatsApp received %s", text)
	}
}

// ends sends enough successful deliveries to end the burn, and waits for the alert to resolve.
func (a *alarm) ends() {
	a.t.Helper()
	a.publish("more", 0, 420)
	a.look()
	for vendor, text := range a.alerts(2) {
		if !strings.Contains(text, "Deliveries to sim-studiocloud have been on time again since ") {
			a.t.Errorf("%s received the resolution %s", vendor, text)
		}
	}
	a.look()
	a.alerts(2)
}

// Without ClickHouse, the in-memory counters trigger one alert and one resolution. /api/live shows the same
// failures.
func TestBurnAlertWithoutClickHouse(t *testing.T) {
	t.Parallel()
	a := newAlarm(t, resolveAfter(soon))
	a.burns()
	node, err := cli.NodeFlags{Addr: a.node.URL(), Data: a.node.Config().Data}.Client()
	if err != nil {
		t.Fatal(err)
	}
	answer, _, err := fetchJSON[struct {
		Source string
		Pace   struct{ DeliveriesPerSecond, Success float64 }
		Rows   []struct{ Total, Dead uint64 }
	}](t.Context(), node, http.MethodGet, "/api/live", nil, nil)
	if err != nil || answer.Source != "live" || answer.Rows[0].Dead != 2 || answer.Pace.DeliveriesPerSecond <= 0 || answer.Pace.Success >= 1 {
		t.Errorf("live numbers: %+v, %v", answer, err)
	}
	a.look()
	a.alerts(1)
	a.ends()
}

// A restarted node remembers the alerts that it has sent.
func TestBurnAlertSurvivesRestart(t *testing.T) {
	t.Parallel()
	// The alert must not resolve before the failures have reached ClickHouse.
	a := newAlarm(t, recordingTo(newDatabase(t)), resolveAfter(time.Hour))
	waitComponent(t, a.node.URL(), "clickhouse", "")
	a.burns()
	testkit.Eventually(t, "20 deliveries in the rollups", func() (string, bool) {
		report, err := a.node.Analytics().SLO(t.Context(), analytics.SLOQuery{By: model.ByIntegration, Now: time.Now(), Among: []string{"sim-studiocloud"}})
		return fmt.Sprintf("%+v, %v", report, err), err == nil && len(report.Rows) == 1 && report.Rows[0].Total == 20
	})
	if err := a.node.Close(); err != nil {
		t.Fatal(err)
	}
	cfg := a.node.Config()
	cfg.Alerts.ResolveAfter = soon
	a.node = startNode(t, cfg)
	waitComponent(t, a.node.URL(), "clickhouse", "")
	a.look()
	a.alerts(1)
	a.ends()
}

// One pending delivery is enough for an alert. When it has arrived, the incident ends with an all-clear.
func TestOutageAlertAndAllClear(t *testing.T) {
	t.Parallel()
	a := newAlarm(t, resolveAfter(soon))
	a.sims.StudioCloud.Faults().Add(vendors.Fault{Status: 503})
	a.publish("good", 0, 1)
	a.waitAlert("HTTP 503, 1 event waiting")
	if text := a.alerts(1)["sms"]; !strings.Contains(text, "sim-studiocloud has been down since ") || !strings.Contains(text, "Details: "+a.node.URL()+"/admin/deliveries?") {
		t.Errorf("the alert is %s", text)
	}
	a.sims.StudioCloud.Faults().Clear()
	a.node.AdvanceTo(a.node.Now().Add(10 * time.Minute)) // until the circuit breaker has closed
	a.look()
	a.waitAlert("the pending event arrived")
	a.waitOutput("No active incidents.\n", "incidents")
	a.look()
	a.alerts(2)
}
