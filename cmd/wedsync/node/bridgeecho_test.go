package node_test

import (
	"testing"

	"github.com/wedsync/wedsync/loadtest/vendors"
)

func TestABridgesEchoChangesNothing(t *testing.T) {
	t.Parallel()
	a := openStudio(t, letSuppliersDecide)
	crm := a.sims.ShootQ
	a.connectSystem(crm, "pia", nil, "")
	a.engage("w1", "photos", "pia")
	report := func(eventType string, day int, place string) {
		a.sendWebhooks(crm, vendors.Webhook{Type: eventType, Data: map[string]any{"client_id": "w1", "booking_id": "b1", "shoot_date": a.day(day), "location": place}})
	}
	a.editFacts(`{"start":%q}`, a.day(41))
	a.editFacts(`{"start":%q,"place":"Granary"}`, a.day(42))
	a.editFacts(`{"status":"cancelled"}`)
	a.editFacts(`{"status":"planned"}`)
	before, mails := a.get("weddings/w1").Version, a.mailCount()
	report("booking.updated", 41, "Boathouse")
	report("booking.updated", 42, "Granary")
	report("booking.cancelled", 42, "Granary")
	if after := a.get("weddings/w1"); after.Version != before {
		t.Errorf("the echoes have changed the wedding: %s", after.text)
	}
	a.wantMailCount(mails)
	a.wantRowTexts("w1", "shootq", `"state":"delivered"`)

	report("booking.updated", 41, "Granary")
	a.wantTexts("the wedding after the studio's own change", a.get("weddings/w1").Start, a.day(41))

	a.step("PATCH w1", `{"status":"postponed","place":null}`)
	before = a.get("weddings/w1").Version
	report("booking.updated", 41, "To be announced")
	if after := a.get("weddings/w1"); after.Version != before {
		t.Errorf("the echo has changed the postponed wedding: %s", after.text)
	}
}

func TestARepeatedWebhookHasNoEffect(t *testing.T) {
	t.Parallel()
	a := openStudio(t, letSuppliersDecide)
	crm := a.sims.ShootQ
	a.connectSystem(crm, "pia", nil, "")
	a.engage("w1", "photos", "pia")
	report := func(id, place string) {
		a.sendWebhooks(crm, vendors.Webhook{ID: id, Type: "booking.updated", Data: map[string]any{"client_id": "w1", "booking_id": "b1", "location": place}})
	}
	report("edit", "Granary")
	a.wantTexts("the place after the studio's edit", a.get("weddings/w1").text, `"place":"Granary"`)
	a.editFacts(`{"place":"Orchard"}`)
	report("edit", "Granary")
	a.editFacts(`{"place":"Vineyard"}`)
	report("first echo", "Orchard")
	report("second echo", "Vineyard")
	report("first echo", "Orchard")
	a.wantTexts("the place after the echoes", a.get("weddings/w1").text, `"place":"Vineyard"`)
	a.wantRowTexts("w1", "shootq", `"state":"delivered"`)
}

func TestARecordWithAProposedValueIsNotShownAsCurrent(t *testing.T) {
	t.Parallel()
	a := openStudio(t)
	crm := a.sims.ShootQ
	a.connectSystem(crm, "pia", nil, "")
	a.engage("w1", "photos", "pia")
	propose := func(day int) {
		t.Helper()
		calls := len(crm.Received())
		a.sendWebhooks(crm, vendors.Webhook{Type: "booking.updated", Data: map[string]any{"client_id": "w1", "booking_id": "b1", "shoot_date": a.day(day)}})
		a.flush()
		a.wantRowTexts("w1", "shootq", `"reason":"edited"`)
		if got := len(crm.Received()); got != calls {
			t.Errorf("the studio's value was overwritten in %d calls before the planner decided", got-calls)
		}
	}
	propose(41)
	a.step("DELETE w1/conflicts/start", "")
	a.wantRowTexts("w1", "shootq", `"reason":"edited"`)
	a.step("POST w1/recipients/shootq/ask", "")
	a.wantRowTexts("w1", "shootq", `"state":"delivered"`, "!edited")
	calls := crm.Received()
	a.wantTexts("the last call", string(calls[len(calls)-1].Body), a.day(40))

	propose(42)
	a.step("POST w1/conflicts/start/accept", "")
	a.wantRowTexts("w1", "shootq", `"state":"delivered"`, a.day(42), "!edited")
}
