package node_test

import (
	"fmt"
	"testing"
	"time"

	"github.com/wedsync/wedsync/loadtest/vendors"
)

func TestANewURLGetsTheUpcomingWeddings(t *testing.T) {
	t.Parallel()
	a := openStudio(t)
	old := a.sims.ShootQ
	a.connectSystem(old, "pia", nil, "")
	a.engage("w1", "photos", "pia")
	a.step("PATCH past", `{"couple":"Ida & Ben","start":%q,"place":"Barn"}`, a.day(3))
	a.engage("past", "photos", "pia")
	a.step("PATCH off", `{"couple":"Uma & Kit","start":%q,"place":"Barn"}`, a.day(30))
	a.engage("off", "photos", "pia")
	a.step("PATCH off", `{"status":"cancelled"}`)
	a.advanceTo(a.now().AddDate(0, 0, 7))
	calls, mails := len(old.Received()), a.mailCount()

	a.connectSystem(old, "pia", nil, "")
	a.advanceTo(a.now().Add(time.Minute))
	if got := len(old.Received()); got != calls {
		t.Errorf("another setting has caused %d calls", got-calls)
	}

	moved, err := vendors.StartShootQ(t.Context(), vendors.Config{Now: a.now})
	a.must(err)
	t.Cleanup(func() { a.must(moved.Close()) })
	a.connectSystem(moved, "pia", nil, "")
	a.advanceTo(a.now().Add(time.Minute))
	a.wantTexts("the new record", fmt.Sprint(moved.Record("w1")), a.day(40)[:10], "Boathouse")
	if got := moved.Record("past"); got != nil {
		t.Errorf("the new address has got a past wedding: %v", got)
	}
	a.wantRowTexts("w1", "shootq", `"state":"delivered"`)
	a.wantRowTexts("off", "shootq", `"state":"delivered"`)
	a.wantMailCount(mails)
	events, _, err := a.Journal.EventsFrom(t.Context(), 1, 1000)
	a.must(err)
	for _, ev := range events {
		if relay := ev.OwnIntent().Relay; relay != nil && ev.AcceptedAt.After(a.now().Add(-time.Hour)) && !ev.Bulk {
			t.Errorf("the update %s is not bulk work", ev.Type)
		}
	}
}

func TestANewURLOfTheProductsOwnSystemGetsTheWeddings(t *testing.T) {
	t.Parallel()
	a := openStudio(t)
	connect := func(sim *vendors.ShootQ) {
		in, secrets := sim.Integration("office")
		in.Everybody = true
		_, err := a.Registry.Put(t.Context(), in)
		a.must(err)
		for name := range secrets {
			a.call("PUT /api/integrations/office/secrets", `{%q:%q}`, name, secrets.Current(name).Reveal())
		}
		a.call("PUT /api/mappings/office", `{"pattern":"couple:updates:*","targets":[{"integration":"office"}]}`)
		a.advanceTo(a.now().Add(time.Minute))
	}
	connect(a.sims.ShootQ)
	a.emit("couple:updates:w1", "timeline.updated", 0, `"coupleId":"w1","ceremonyTime":%q`, a.day(41))
	moved, err := vendors.StartShootQ(t.Context(), vendors.Config{Now: a.now})
	a.must(err)
	t.Cleanup(func() { a.must(moved.Close()) })
	connect(moved)
	a.wantTexts("the new record", fmt.Sprint(moved.Record("w1")), a.day(41)[:10], "Boathouse")
	a.wantRowTexts("w1", "office", `"state":"delivered"`)
}

func TestAWaitingEventLeavesAFormerSuppliersRecordAlone(t *testing.T) {
	t.Parallel()
	for removal, mark := range map[string]string{"cancelled wedding": "name:[No longer booked] Wedding", "silent removal": "name:Wedding"} {
		t.Run(removal, func(t *testing.T) {
			t.Parallel()
			a := openStudio(t)
			a.sims.VSCO.ReplaceEntries()
			a.connectSystem(a.sims.VSCO, "pia", nil, "")
			a.engage("w1", "photos", "pia")
			a.call("POST /api/integrations/vsco/pause", `{"reason":"test"}`)
			a.emit("supplier:dashboard:pia", "timeline.updated", 0, `"coupleId":"w1","ceremonyTime":%q`, a.day(41))
			if removal == "cancelled wedding" {
				a.editFacts(`{"status":"cancelled"}`)
			}
			a.step("DELETE w1/participants/photos?notify=false", "")
			a.call("POST /api/integrations/vsco/resume", "")
			a.advanceTo(a.now().Add(time.Hour))
			a.wantWorkspaceEntry("Noor & Sam", "Boathouse", "startDate:"+a.day(40)[:10], mark)
			a.wantTexts("the dead letters", a.get("dead-letters").text, "!vsco")
		})
	}
}
