package node_test

import (
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/wedsync/wedsync/loadtest/vendors"
)

// wantCalls checks how many requests some steps cause at a system.
func (a agency) wantCalls(what string, sim vendors.Vendor, want int, steps func()) {
	a.t.Helper()
	before := len(sim.Received())
	steps()
	a.advanceTo(a.now().Add(time.Minute))
	if got := len(sim.Received()) - before; got != want {
		a.t.Errorf("%s: %s has got %d requests, want %d; the last is %s", what, sim.Name(), got, want, lastCall(sim))
	}
}

// whilePaused lets the deliveries of some steps wait for a system, and then sends them.
func (a agency) whilePaused(sim vendors.Vendor, steps func()) func() {
	return func() {
		a.t.Helper()
		a.call("POST /api/integrations/"+sim.Name()+"/pause", `{"reason":"check"}`)
		a.flush()
		steps()
		a.call("POST /api/integrations/"+sim.Name()+"/resume", "")
	}
}

// tellPia publishes a timeline of w1 on the photographer's channel.
func (a agency) tellPia(fields string, args ...any) {
	a.t.Helper()
	a.emit("supplier:dashboard:pia", "timeline.updated", 0, `"coupleId":"w1",`+fields, args...)
}

func TestPendingChangesMakeOneWrite(t *testing.T) {
	t.Parallel()
	a := openStudio(t)
	for i, sim := range []vendors.Vendor{a.sims.StudioCloud, a.sims.VenueMaster} {
		a.connectSystem(sim, "pia", nil, "")
		a.engage("w1", "photos", "pia")
		last := 60 + 20*i
		a.wantCalls("twenty changes", sim, 1, a.whilePaused(sim, func() {
			for day := last - 19; day <= last; day++ {
				a.call("PATCH /api/weddings/w1", `{"start":%q}`, a.day(day))
			}
			a.flush()
		}))
		a.wantTexts("the request", lastCall(sim), a.day(last))
		a.wantRowTexts("w1", sim.Name(), `"state":"delivered"`)
	}
}

func TestAWriteThatSaysMoreIsNotSkipped(t *testing.T) {
	t.Parallel()
	a := openStudio(t)
	crm := a.sims.StudioCloud
	a.connectSystem(crm, "pia", nil, "")
	a.engage("w1", "photos", "pia")
	a.wantCalls("a change", crm, 1, func() { a.tellPia(`"venue":"Granary"`) })
	a.wantCalls("a field that the system does not get", crm, 0, func() { a.tellPia(`"venue":"Granary","revision":7`) })
	a.wantCalls("notes", crm, 2, func() {
		a.tellPia(`"venue":"Granary","notes":"No flash"`)
		a.tellPia(`"venue":"Granary","notes":"No flash"`)
		a.tellPia(`"venue":"Granary"`)
	})
	a.wantCalls("a cancellation", crm, 2, a.whilePaused(crm, func() {
		a.editFacts(`{"place":"Orchard"}`)
		a.editFacts(`{"status":"cancelled"}`)
	}))
	a.editFacts(`{"status":"planned"}`)

	before := len(crm.Received())
	a.step("POST w1/recipients/studiocloud/ask", "")
	if len(crm.Received()) == before {
		t.Error("the wedding was not sent again when the planner asked for it")
	}
}

func TestTheLastOfAMappingsValuesIsWritten(t *testing.T) {
	t.Parallel()
	a := openStudio(t)
	crm := a.sims.StudioCloud
	a.connectSystem(crm, "pia", nil, `,"fields":{"venue":"(payload.venue ?? '') + ' (north gate)'"}`)
	a.engage("w1", "photos", "pia")
	a.whilePaused(crm, func() {
		a.tellPia(`"venue":"Granary"`)
		a.tellPia(`"venue":"Orchard"`)
	})()
	a.advanceTo(a.now().Add(time.Minute))
	a.wantTexts("the request", lastCall(crm), "Orchard (north gate)")
}

func TestAnEqualWriteIsSentAfterAnEditInTheSystem(t *testing.T) {
	t.Parallel()
	a := openStudio(t, letSuppliersDecide)
	crm := a.sims.ShootQ
	a.connectSystem(crm, "pia", nil, "")
	a.engage("w1", "photos", "pia")
	a.editFacts(`{"place":"Granary"}`)
	a.sendWebhooks(crm, vendors.Webhook{Type: "booking.updated", Data: map[string]any{"client_id": "w1", "booking_id": "b1", "location": "Mill"}})
	a.wantCalls("the change back", crm, 1, func() { a.editFacts(`{"place":"Granary"}`) })
	a.wantTexts("the request", lastCall(crm), "Granary")
}

func TestAnEqualWriteIsSentAfterAFailure(t *testing.T) {
	t.Parallel()
	a := openStudio(t)
	crm := a.sims.StudioCloud
	a.connectSystem(crm, "pia", nil, "")
	a.engage("w1", "photos", "pia")
	a.tellPia(`"venue":"Granary"`)
	crm.Faults().Add(vendors.Fault{Status: http.StatusUnprocessableEntity, Times: 1})
	a.tellPia(`"venue":"Orchard"`)
	a.wantCalls("the change back", crm, 1, func() { a.tellPia(`"venue":"Granary"`) })
}

func TestAnEqualEntryIsNotWrittenToWorkspace(t *testing.T) {
	t.Parallel()
	a := openStudio(t)
	studio := a.sims.VSCO
	a.connectSystem(studio, "pia", nil, "")
	a.engage("w1", "photos", "pia")
	a.tellPia(`"venue":"Granary"`)
	a.wantCalls("the same place", studio, 0, func() { a.tellPia(`"venue":"Granary"`) })
	a.tellPia(`"venue":"Granary","notes":"No flash"`)
	if !strings.Contains(lastCall(studio), "No flash") {
		t.Errorf("the note has not arrived: %s", lastCall(studio))
	}
}
