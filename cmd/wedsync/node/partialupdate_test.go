package node_test

import (
	"fmt"
	"testing"

	"github.com/wedsync/wedsync/loadtest/vendors"
)

// lastCall returns the body of the last request that a system has received.
func lastCall(sim vendors.Vendor) string {
	calls := sim.Received()
	if len(calls) == 0 {
		return ""
	}
	return string(calls[len(calls)-1].Body)
}

func (a agency) wantNoDeadLetters() {
	a.t.Helper()
	if letters := a.get("dead-letters"); len(letters.Items) > 0 {
		a.t.Errorf("dead letters: %s", letters.text)
	}
}

func TestTheWeddingSuppliesWhatAnEventLacks(t *testing.T) {
	t.Parallel()
	a := openStudio(t)
	bridges := []vendors.Vendor{a.sims.StudioCloud, a.sims.IrisWorks, a.sims.VenueMaster}
	for _, sim := range append(bridges, a.sims.VSCO) {
		a.connectSystem(sim, "pia", nil, "")
	}
	a.engage("w1", "photos", "pia")
	for place, id := range map[string]string{"Granary": "coupleId", "Orchard": "weddingId"} {
		a.emit("supplier:dashboard:pia", "timeline.updated", 0, `%q:"w1","venue":%[2]q,"notes":"Meet at the %[2]s"`, id, place)
		for _, sim := range bridges {
			a.wantTexts(sim.Name(), lastCall(sim), `"client_id":"w1"`, `"`+place+`"`, "Meet at the "+place, a.day(40))
		}
		a.wantWorkspaceEntry("Meet at the "+place, "startDate:"+a.day(40)[:10])
	}
	a.wantNoDeadLetters()

	preview := a.call("POST /api/integrations/studiocloud/preview",
		`{"channel":"supplier:dashboard:pia","type":"timeline.updated","payload":{"coupleId":"w1","venue":"Mill"}}`)
	a.wantTexts("the preview", preview.text, `"sends":true`, "depends on the wedding")
}

func TestTheChannelNamesTheWeddingOfAWrite(t *testing.T) {
	t.Parallel()
	a := openStudio(t)
	crm := a.sims.StudioCloud
	a.connectSystem(crm, "pia", nil, "")
	in, _ := crm.Integration(crm.Name()) // without an owner
	a.call("PUT /api/integrations/studiocloud", `{"vendor":"studiocloud","everybody":true,"settings":%s}`, in.Settings)
	a.call("PUT /api/mappings/studiocloud", `{"pattern":"couple:updates:*","targets":[{"integration":"studiocloud"}]}`)
	a.emit("couple:updates:w1", "timeline.updated", 0, `"venue":"Granary"`)
	a.wantTexts("the request", lastCall(crm), `"client_id":"w1"`, "Granary", a.day(40))
	a.wantNoDeadLetters()
}

func TestAWeddingWithoutACoupleOrADateIsWrittenOnceItHasADate(t *testing.T) {
	t.Parallel()
	a := openStudio(t, letSuppliersDecide)
	crm := a.sims.ShootQ
	a.connectSystem(crm, "pia", nil, "")
	a.connectSystem(a.sims.VSCO, "pia", nil, "")
	a.emit("supplier:dashboard:pia", "timeline.updated", 0, `"weddingId":"606","venue":"Granary"`)
	if calls := len(crm.Received()); calls > 0 {
		t.Errorf("the CRM has got a wedding without a date: %s", lastCall(crm))
	}
	a.emit("supplier:dashboard:pia", "booking.confirmed", 0, `"weddingId":"606","ceremonyTime":%q`, a.day(50))
	a.wantTexts("the shoot", fmt.Sprint(crm.Record("wedding:606")), "wedding_id:606", "location:Granary", a.day(50))
	a.wantWorkspaceEntry("Granary", "startDate:"+a.day(50)[:10])

	a.sendWebhooks(crm, vendors.Webhook{Type: "booking.updated", Data: map[string]any{"client_id": "wedding:606", "booking_id": "b1", "location": "Mill"}})
	a.wantTexts("the wedding after the studio's edit", a.get("weddings/606").text, `"place":"Mill"`)
	a.wantNoDeadLetters()
}

func TestAnIncompleteEventWithoutAWeddingIsDeadLettered(t *testing.T) {
	t.Parallel()
	a := openStudio(t)
	crm := a.sims.StudioCloud
	a.connectSystem(crm, "eve", nil, "")
	a.emit("supplier:dashboard:eve", "client.message", 0, `"weddingId":"unknown","text":"Hello"`)
	a.emit("supplier:dashboard:eve", "client.message", 0, `"text":"Hello"`)
	letters := a.get("dead-letters")
	if len(letters.Items) != 2 || len(crm.Received()) > 0 {
		t.Errorf("the CRM has got %q, and the dead letters are %s", lastCall(crm), letters.text)
	}
	for _, letter := range letters.Items {
		a.wantTexts("the dead letter", a.get(fmt.Sprint("dead-letters/", letter.Seq)).text, "encode_failed", `coupleId\": is missing`)
	}
}
