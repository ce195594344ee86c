package node_test

import (
	"fmt"
	"testing"
	"time"
)

func TestARecordIsKeptTrueWhateverItsFilters(t *testing.T) {
	t.Parallel()
	for name, filter := range map[string]string{
		"types":               `,"types":["timeline.updated"]`,
		"a condition":         `,"when":"(payload.guestCount ?? 0) > 100"`,
		"the product's field": `,"when":"payload.n > 0","fields":{"notes":"string(payload.n) + ' crew'"}`,
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			a := openStudio(t)
			a.connectSystem(a.sims.StudioCloud, "pia", nil, filter)
			record := func(texts ...string) {
				t.Helper()
				a.advanceTo(a.now().Add(time.Minute))
				a.wantTexts("the record", fmt.Sprint(a.sims.StudioCloud.Record("w1")), append(texts, "!nil> crew")...)
			}
			a.emit("supplier:dashboard:pia", "timeline.updated", 0, `"coupleId":"w1","ceremonyTime":%q,"guestCount":120,"n":2`, a.day(40))
			record(a.day(40)[:10])
			a.emit(w1Channel, "wedding.date_changed", 0, `"ceremonyTime":%q`, a.day(47))
			record(a.day(47)[:10], "!ancelled")
			a.step("PATCH w1", `{"status":"cancelled"}`)
			record("ancelled")
			a.wantNoDeadLetters()
		})
	}
}

func TestAFilterStillDecidesWhoIsToldFirst(t *testing.T) {
	t.Parallel()
	a := openStudio(t)
	a.connectSystem(a.sims.StudioCloud, "pia", nil, `,"when":"payload.n > 0"`)
	a.engage("w1", "photos", "pia")
	a.emit(w1Channel, "wedding.date_changed", 0, `"ceremonyTime":%q`, a.day(47))
	a.advanceTo(a.now().Add(time.Minute))
	if got := a.sims.StudioCloud.Received(); len(got) > 0 {
		t.Errorf("the CRM has had %d requests, although its condition was never true", len(got))
	}
	a.wantNoDeadLetters()
	a.emit("supplier:dashboard:pia", "guest_count.changed", 0, `"coupleId":"w1","guestCount":70`) // the product has left out its field
	a.awaitDeadLetters(1, "expression_failed")
}

func TestAPersonWhoIsNoParticipantIsKeptTrue(t *testing.T) {
	t.Parallel()
	const office = "office@studio.test"
	a := openStudio(t)
	a.call("PUT /api/mappings/office", `{"pattern":"couple:updates:*","types":["guest_count.changed"],"fields":{"venue":"'Somewhere'"},
		"targets":[{"integration":"email","recipients":[%q]}]}`, office)
	change := func(eventType, fields string, args ...any) {
		a.emit(w1Channel, eventType, 0, fields, args...)
		a.advanceTo(a.now().Add(time.Minute))
	}
	change("wedding.date_changed", `"ceremonyTime":%q`, a.day(45))
	a.wantMailsTo(office, 0)
	change("guest_count.changed", `"guestCount":70`)
	change("timeline.updated", `"venue":"Pier 4"`)
	a.wantMailsTo(office, 1, "70")
	change("wedding.date_changed", `"ceremonyTime":%q`, a.day(47))
	a.wantMailsTo(office, 2, "!Pier 4")
	change("wedding.cancelled", "")
	a.wantMailsTo(office, 3, "ancelled", "!Pier 4")
}

func TestAWebhookIsIntroducedByATypeThatItTakes(t *testing.T) {
	t.Parallel()
	for types, want := range map[string][]string{
		"wedding.date_changed": {"wedding.date_changed", "!timeline.updated"},
		"guest_count.changed":  {"guest_count.changed", "!timeline.updated", "!wedding.date_changed"},
		"invoice.paid":         {"!w1"},
	} {
		a := openStudio(t)
		pia := a.receiverOf("pia")
		a.call("PUT /api/mappings/pia-crm", `{"pattern":"supplier:dashboard:pia","types":[%q],"targets":[{"integration":"pia-crm"}]}`, types)
		a.engage("w1", "photos", "pia")
		a.wantTexts("the introduction by "+types, fmt.Sprint(pia.requests()), want...)
		a.emit(w1Channel, "timeline.updated", 0, `"venue":"Pier 4"`)
		a.wantTexts("a change of another type", fmt.Sprint(pia.requests()), "!Pier 4")
	}
}
