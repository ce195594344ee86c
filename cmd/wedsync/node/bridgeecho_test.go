package node_test

import (
	"fmt"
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
	a.step("POST w1/recipients/shootq/ask", "")
	a.wantRowTexts("w1", "shootq", `"state":"delivered"`, "!edited")
	a.wantTexts("the last call", lastCall(crm), a.day(40))

	propose(42)
	a.step("POST w1/conflicts/start/accept", "")
	a.wantRowTexts("w1", "shootq", `"state":"delivered"`, a.day(42), "!edited")
}

func TestDismissingAProposalCorrectsItsSystem(t *testing.T) {
	t.Parallel()
	a := openStudio(t)
	crm, other := a.sims.ShootQ, a.sims.IrisWorks
	a.connectSystem(crm, "pia", nil, "")
	a.connectSystem(other, "pia", nil, "")
	a.engage("w1", "photos", "pia")
	dismiss := func() { a.step("DELETE w1/conflicts/start", "") }
	mails := a.mailCount()
	for _, day := range []int{41, 42} {
		edit := map[string]any{"client_id": "w1", "booking_id": "b1", "shoot_date": a.day(day)}
		crm.Edit(edit)
		a.sendWebhooks(crm, vendors.Webhook{Type: "booking.updated", Data: edit})
		a.wantCalls("a dismissal", other, 0, func() { a.wantCalls("a dismissal", crm, 1, dismiss) })
		a.wantTexts("the shoot", fmt.Sprint(crm.Record("w1")), "shoot_date:"+a.day(40))
		a.wantRowTexts("w1", "shootq", `"state":"delivered"`, "!edited")
	}
	a.wantCalls("a repeated dismissal", crm, 0, dismiss)

	a.reportAs("pia", `"coupleId":"w1","ceremonyTime":%q`, a.day(43))
	a.wantCalls("a proposal that the system never had", crm, 0, dismiss)
	a.wantMailCount(mails)
}

func TestDismissingACancellationCorrectsItsSystem(t *testing.T) {
	t.Parallel()
	a := openStudio(t)
	system := a.sims.AnySystem
	a.connectSystem(system, "pia", nil, "")
	a.engage("w1", "photos", "pia")
	a.sendWebhooks(system, vendors.Webhook{Type: "wedding.cancelled", Data: map[string]any{"coupleId": "w1"}})
	a.wantCalls("the dismissal", system, 1, func() { a.step("DELETE w1/conflicts/status", "") })
	a.wantTexts("the request", lastCall(system), "wedding.date_changed", a.day(40))
	a.wantRowTexts("w1", system.Name(), `"state":"delivered"`)
}
