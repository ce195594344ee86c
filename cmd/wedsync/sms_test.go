package main

import (
	"encoding/json"
	"net/http"
	"testing"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/loadtest/testkit"
	"github.com/wedsync/wedsync/loadtest/vendors"
)

// Twilio reports later that a number is unknown, which dead-letters the message. An incoming reply is accepted.
func TestSMSBothWays(t *testing.T) {
	t.Parallel()
	d := newDesk(t)
	hook := d.node.URL() + "/api/webhooks/sms/sim-sms"
	entry, _ := d.node.Registry.Lookup("sim-sms")
	in := entry.Copy()
	in.Channel = "couple:messages:7"
	settings := map[string]any{}
	if err := json.Unmarshal(in.Settings, &settings); err != nil {
		t.Fatal(err)
	}
	settings["webhook_url"] = hook
	in.Settings, _ = json.Marshal(settings)
	if _, err := d.node.Registry.Put(t.Context(), in); err != nil {
		t.Fatal(err)
	}
	if _, err := d.node.Registry.PutMapping(t.Context(), event.Mapping{
		ID: "sms", Pattern: "couple:texts:*", Targets: []event.Target{{Category: event.SMSNotifications, Recipients: []string{"+33687654321"}}},
	}); err != nil {
		t.Fatal(err)
	}
	d.sims.SMS.Faults().Add(vendors.Fault{Code: "30005", LaterTo: hook, Times: 1})
	d.do("publish", "couple:texts:7", "timeline.updated", timeline)
	testkit.Eventually(t, "Twilio's report", func() (error, bool) { // the simulator sends it in the background
		reports, err := d.node.Journal.History(t.Context(), in.Channel, 0, 1)
		return err, len(reports) > 0
	})
	if l := d.waitDead(1).Items[0].Letter; l.Reason != "30005" || l.Delivery.Recipient != "+33687654321" {
		t.Errorf("%s of %s is dead: %s", l.Delivery.EventID, l.Delivery.Recipient, l.Reason)
	}
	sent, err := d.sims.SMS.Send(t.Context(), hook, vendors.Webhook{Type: "message", Data: map[string]any{"Body": "Oui !"}})
	if err != nil || sent[0].Status != http.StatusOK || len(sent[0].Body) > 0 {
		t.Errorf("the webhook for a reply got %+v, %v", sent, err)
	}
}
