package main

import (
	"encoding/json"
	"strings"
	"testing"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/cmd/wedsync/internal/testnode"
	"github.com/wedsync/wedsync/loadtest/testkit"
	"github.com/wedsync/wedsync/loadtest/vendors"
)

// A failure that WhatsApp reports later by webhook is handled like the same error code in an immediate
// response.
func TestWhatsAppFailsLater(t *testing.T) {
	t.Parallel()
	d := newDesk(t, testnode.RealTime("the simulator reports failures in the background"))
	in, _ := d.node.Registry.Lookup("sim-whatsapp")
	changed := in.Copy()
	changed.Channel = "status:whatsapp"
	settings := map[string]any{}
	if err := json.Unmarshal(changed.Settings, &settings); err != nil {
		t.Fatal(err)
	}
	settings["mode"] = "text"
	changed.Settings, _ = json.Marshal(settings)
	if _, err := d.node.Registry.Put(t.Context(), changed); err != nil {
		t.Fatal(err)
	}
	sim := d.sims.WhatsApp
	to := d.node.URL() + "/api/webhooks/whatsapp/sim-whatsapp"
	kinds := func() string {
		var all []string
		for _, r := range sim.Received() {
			var m struct{ Type string }
			_ = json.Unmarshal(r.Body, &m)
			all = append(all, m.Type)
		}
		return strings.Join(all, " ")
	}

	sim.Faults().Add(vendors.Fault{Code: "131047", LaterTo: to, Times: 1})
	d.do("publish", "supplier:dashboard:42", "timeline.updated", timeline)
	testkit.EventuallyEqual(t, "the fallback to a template", "interactive template", kinds)

	sim.Forget()
	sim.Faults().Add(vendors.Fault{Code: "131000", LaterTo: to, Times: 1})
	d.do("publish", "supplier:dashboard:42", "timeline.updated", timeline)
	testkit.EventuallyEqual(t, "a retry", "interactive interactive", kinds)

	sim.Forget()
	sim.Faults().Add(vendors.Fault{Code: "131026", LaterTo: to, Times: 1})
	d.do("publish", "supplier:dashboard:42", "timeline.updated", timeline)
	if l := d.waitDead(1).Items[0].Letter; l.Delivery.Integration != "sim-whatsapp" || l.Reason != "131026" || kinds() != "interactive" {
		t.Errorf("the dead letter %s of %s; WhatsApp got %s", l.Reason, l.Delivery.Integration, kinds())
	}

	sim.Faults().Add(vendors.Fault{Code: "131042", LaterTo: to, Times: 1})
	d.do("publish", "supplier:dashboard:42", "timeline.updated", timeline)
	testkit.Eventually(t, "the integration to be paused", func() (event.Health, bool) {
		var healths []event.Health
		d.read(&healths, "integrations", "health", "sim-whatsapp")
		return healths[0], healths[0].State == event.Paused && strings.Contains(healths[0].Reason, "131042")
	})
}
