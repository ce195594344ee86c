package main

import (
	"strings"
	"testing"
)

// alertRecipients has the integrations that the mappings in docs/operate/run.md name.
const alertRecipients = `integrations:
  - id: ops-slack
    vendor: slack
    settings: {channel: C024BE91L}
    secrets: {bot_token: xoxb-the-token}
  - id: ops-whatsapp
    vendor: whatsapp
    settings:
      phone_number_id: "106540352242922"
      to: "+33612345678"
      templates: {"*": {name: wedsync_alert, parameters: [$title, $summary]}}
    secrets: {access_token: EAAG-the-token}
`

// TestAlertsDocument applies the mappings in docs/operate/run.md. It checks that alerts are encoded for each vendor and that the node
// exports the alert metrics.
func TestAlertsDocument(t *testing.T) {
	t.Parallel()
	d := newBench(t)
	d.do("apply", "--yes", "-f", d.manifest(alertRecipients+readDocument(t, "operate/run.md").blocks["yaml"][0]))

	const burning = "Deliveries to Studio Cloud have been failing since 14:02 UTC: 31 of 300 deliveries failed in 5 min"
	out := d.do("integrations", "preview", "ops-slack", "slo:burn:studiocloud", "slo.burn_started",
		`{"status":"`+burning+`","vendor":"studiocloud","severity":"page","objective":"success","goal":"99.5 % are delivered",
		"lately":"31 of 300 deliveries failed in 5 min","before":"62 of 700 deliveries failed in 1 h","burnRate":17.7,"threshold":14.4,
		"since":"2027-06-12T14:02:00Z"}`)
	if !strings.Contains(out, burning) {
		t.Errorf("the alert for Slack is %q", out)
	}

	const down = "The node n3 has been down since 14:02 UTC"
	out = d.do("integrations", "preview", "ops-whatsapp", "wedsync:incidents", "incident.started",
		`{"status":"`+down+`: the other nodes have taken over","severity":"page","notes":"Run wedsync incidents for the current status."}`)
	if !strings.Contains(out, "wedsync_alert") || !strings.Contains(out, down) {
		t.Errorf("the alert for WhatsApp is %q", out)
	}

	_, metrics := get(t, d.node.URL()+"/metrics")
	for _, want := range []string{`wedsync_burn_alerts{severity="page"} 0`, `wedsync_burn_alerts{severity="ticket"} 0`, `wedsync_burn_evaluations_total{outcome="failed"} 0`} {
		if !strings.Contains(metrics, "\n"+want+"\n") {
			t.Errorf("/metrics does not contain %s", want)
		}
	}
}
