package node_test

import (
	"testing"
	"time"

	"github.com/wedsync/wedsync/actors/wedding/facts"
	"github.com/wedsync/wedsync/loadtest/vendors"
)

func TestASystemThatWasNeverWrittenToLeavesAWeddingCancelled(t *testing.T) {
	t.Parallel()
	a := openStudio(t, letSuppliersDecide)
	crm := a.sims.AnySystem
	a.engage("w1", "photos", "pia")
	a.connectSystem(crm, "pia", map[string]any{"body": `{"start": wedding.start}`}, `,"types":["client.message"]`)
	move := func(field, date string) reply {
		data := map[string]any{"coupleId": "w1", "venue": "Boathouse", field: date}
		if date == "soon" {
			delete(data, "venue")
		}
		a.sendWebhooks(crm, vendors.Webhook{Type: "wedding.date_changed", Data: data})
		return a.get("weddings/w1")
	}
	cancel := vendors.Webhook{Type: "wedding.cancelled", Data: map[string]any{"coupleId": "w1"}}
	a.sendWebhooks(crm, cancel)
	a.wantTexts("the status after its own cancellation", a.get("weddings/w1").Status, facts.Cancelled)
	a.wantTexts("the status after it has taken that back", move("ceremonyTime", a.day(39)).Status, facts.Planned)

	a.editFacts(`{"status":"cancelled"}`)
	a.sendWebhooks(crm, cancel) // repeating the planner's cancellation does not make it the system's own
	a.advanceTo(a.now().Add(time.Hour))
	start, mails := a.get("weddings/w1").Start, len(a.mailsTo("pia@"))
	for _, c := range [][2]string{{"ceremonyTime", "soon"}, {"weddingDate", a.day(42)[:10]}, {"ceremonyTime", a.day(41)}} {
		if w := move(c[0], c[1]); w.Status != facts.Cancelled || w.Start != start {
			t.Fatalf("after the %s %s, the wedding is %s", c[0], c[1], w.text)
		}
	}
	a.wantTexts("the proposal", a.get("weddings/w1").text, a.day(41))
	if calls, got := crm.Received(), a.mailsTo("pia@")[mails:]; len(calls)+len(got) > 0 {
		t.Errorf("the system has %d calls, and the photographer gets %q", len(calls), got)
	}

	a.editFacts(`{"status":"planned"}`)
	a.wantTexts("the start of a planned wedding", move("ceremonyTime", a.day(43)).Start, a.day(43))
}
