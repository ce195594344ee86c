package webhook_test

import (
	"encoding/json"
	"html"
	"strings"
	"testing"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/registry"
	"github.com/wedsync/wedsync/edge/webhook"
	"github.com/wedsync/wedsync/loadtest/vendors"
)

// simulated connects a simulator and sends one webhook from it.
func (n *node) simulated(t *testing.T, from vendors.Vendor, w vendors.Webhook) vendors.Sent {
	t.Helper()
	in, secrets := from.Integration(from.Name())
	in.Channel = "inbox:" + from.Name()
	n.connect(t, in, secrets)
	sent, err := from.(vendors.Sender).Send(t.Context(), n.url+"/api/webhooks/"+from.Name()+"/"+from.Name(), w)
	must(t, err)
	return sent[0]
}

func TestMessagesArriveAsTyped(t *testing.T) {
	t.Parallel()
	n, sims := start(t, nil), simulators(t)
	const typed = "dogs <hr 1 bowl, cava <a glass = 7 EUR, juice > 3, R &amp; J, n<m"
	for _, c := range []struct {
		from vendors.Vendor
		data map[string]any
	}{
		{sims.Slack, map[string]any{"channel": "C1", "user": "U1", "ts": "1773480413.000200", "text": html.EscapeString(typed)}},
		{sims.WhatsApp, map[string]any{"from": "33639980117", "text": typed}},
		{sims.SMS, map[string]any{"Body": typed}},
	} {
		if sent := n.simulated(t, c.from, vendors.Webhook{Type: "message", Data: c.data}); sent.Status/100 != 2 {
			t.Fatalf("%s: %d %s", c.from.Name(), sent.Status, sent.Body)
		}
		var got struct{ Vendor, Text string }
		must(t, json.Unmarshal(n.event(t, n.appended(t)).Payload, &got))
		if got.Vendor != c.from.Name() || got.Text != typed {
			t.Errorf("%s: stored %+v", c.from.Name(), got)
		}
	}
}

// A signed webhook of an unknown type gets 200, and leaves no event and no rejection.
func TestUnknownTypesAreIgnored(t *testing.T) {
	t.Parallel()
	var inboxes registry.Inboxes
	n := start(t, func(c *webhook.Config) {
		inboxes.Bucket = c.Seen.(*seenBucket).Bucket
		c.Inboxes = patientInboxes{inboxes}
	})
	sims := simulators(t)
	for _, from := range []vendors.Vendor{sims.Slack, sims.VenueMaster, sims.StudioCloud} {
		sent := n.simulated(t, from, vendors.Webhook{Type: "invoice_paid", Data: map[string]any{"user": map[string]any{"id": "U2"}}})
		audits := n.audited()
		if sent.Status != 200 || len(audits) != 1 || !strings.HasPrefix(audits[0].Detail, "ignored: ") || strings.Contains(audits[0].Detail, "invoice") {
			t.Errorf("%s: %d %s, audited %+v", from.Name(), sent.Status, sent.Body, audits)
		}
		box, err := inboxes.Get(t.Context(), from.Name())
		must(t, err)
		h := event.Health{State: event.Healthy}
		if h.Hear(box, n.clock.now()); h.State != event.Healthy {
			t.Errorf("%s: %+v", from.Name(), h)
		}
	}
	n.venue(t, nil)
	if a := n.send(t, "typo", `{"type":"capacity.change","data":{}}`); a.status != 200 || !strings.Contains(a.body, "capacity.changed") {
		t.Errorf("the response does not list the known types: %d %s", a.status, a.body)
	}
	if n.appended(t) != 0 {
		t.Errorf("%d events", n.appended(t))
	}
}
