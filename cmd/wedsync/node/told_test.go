package node_test

import (
	"bytes"
	"fmt"
	"net/http"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/wedding/tracking"
	"github.com/wedsync/wedsync/loadtest/testkit"
)

const coupleAddress = "noor@couple.test"

// addContact makes a supplier reachable, without adding her to the wedding w1.
func (a agency) addContact(supplier string) {
	a.t.Helper()
	a.step("PATCH other", `{"couple":"Ida & Ben"}`)
	a.step("PUT other/participants/"+supplier, `{"email":"%s@studio.test"}`, supplier)
}

// announce publishes an event about the wedding w1, and lets its messages arrive.
func (a agency) announce(channel, eventType, fields string) {
	a.t.Helper()
	a.emit(channel, eventType, 0, "%s", strings.TrimSuffix(`"coupleId":"w1",`+fields, ","))
	a.advanceTo(a.now().Add(10 * time.Minute))
}

// wantMailsTo checks how many mails an address has had, and the texts of the last one.
func (a agency) wantMailsTo(address string, count int, texts ...string) {
	a.t.Helper()
	all := a.mailsTo(address)
	if len(all) != count {
		a.t.Fatalf("%s has had %d mails, want %d: %.3000q", address, len(all), count, all)
	}
	if count > 0 {
		a.wantTexts("the last mail to "+address, all[count-1], texts...)
	}
}

func (a agency) needsYou() string {
	a.t.Helper()
	_, text := a.try("GET /api/attention", "")
	return text
}

func TestABookedSupplierIsToldOnlyTheNotesThatAreForEverybody(t *testing.T) {
	t.Parallel()
	const rosa = "7@studio.test"
	a := openStudio(t)
	a.addContact("7")
	a.announce("supplier:dashboard:7", "booking.confirmed", "")
	before := len(a.mailsTo(rosa))

	a.announce("couple:updates:w1", "guest_count.changed", `"guestCount":71,"notes":"Seven more cousins"`)
	a.wantMailsTo(rosa, before+1, "Guests: 71 (was 64)", "Seven more cousins")
	a.announce("supplier:dashboard:8", "guest_count.changed", `"guestCount":72,"notes":"Your fee stays"`)
	a.wantMailsTo(rosa, before+2, "Guests: 72 (was 71)", "!Your fee", "!cousins")

	a.step("DELETE w1/participants/7", "")
	a.wantMailsTo(rosa, before+3, "method=CANCEL")
	a.announce("supplier:dashboard:7", "guest_count.changed", `"guestCount":73`)
	a.wantStatus(http.StatusNotFound, "participant", "GET /api/weddings/w1/participants/7", "")
}

func TestTheCoupleHearOfAChangeOnASuppliersChannel(t *testing.T) {
	t.Parallel()
	a := openStudio(t)
	a.step("PUT w1/couple", `{"addresses":[%q]}`, coupleAddress)
	a.announce("supplier:dashboard:7", "booking.confirmed", "")
	a.wantMailsTo(coupleAddress, 0)

	a.announce("supplier:dashboard:7", "capacity.changed", `"capacity":130,"notes":"Your fee stays"`)
	a.wantMailsTo(coupleAddress, 1, "130", "!Your fee")
	a.announce("supplier:dashboard:7", "guest_count.changed", `"guestCount":71`)
	a.wantMailsTo(coupleAddress, 2, "Guests: 71 (was 64)")
	a.step("PATCH w1", `{"guestCount":72}`)
	a.wantMailsTo(coupleAddress, 3, "Guests: 72 (was 71)")
}

func TestTheCoupleHearOfACancellationWithoutAnEarlierMessage(t *testing.T) {
	t.Parallel()
	a := openStudio(t)
	a.emit("supplier:dashboard:7", "event.details", 0, `"coupleId":"w2","venue":"Pier 4"`) // w2 has no event on the couple's channel
	a.step("PUT w2/couple", `{"addresses":[%q]}`, coupleAddress)
	a.emit("supplier:dashboard:7", "wedding.cancelled", 0, `"coupleId":"w2"`)
	a.advanceTo(a.now().Add(time.Minute))
	a.wantMailsTo(coupleAddress, 1, "cancelled")
}

func TestASystemThatFollowsChangesGetsTheCancellation(t *testing.T) {
	t.Parallel()
	a := openStudio(t)
	for id, rules := range map[string]string{
		"mapping": `"types":["timeline.updated"],"targets":[{"integration":"mapping"}]`,
		"target":  `"targets":[{"integration":"target","types":["guest_count.changed"]}]`,
		"billing": `"types":["invoice.paid"],"targets":[{"integration":"billing"}]`,
	} {
		a.ledger(id, "unused:"+id).setOpen()
		a.call("PUT /api/mappings/"+id, `{"pattern":"couple:updates:w1",%s}`, rules)
	}
	a.call("PUT /api/mappings/person", `{"pattern":"couple:updates:w1","types":["timeline.updated"],"targets":[{"integration":"email","recipients":["desk@studio.test"]}]}`)
	a.step("PATCH w1", `{"status":"cancelled"}`)
	_, rows := a.try("GET /api/weddings/w1/recipients", "")
	a.wantTexts("the recipients", rows, `"id":"mapping"`, `"id":"target"`, `!"id":"billing"`)
	a.wantState("mapping", tracking.Delivered)
	a.wantState("target", tracking.Delivered)
	a.wantMailsTo("desk@studio.test", 0)
}

func TestAParticipantCanFollowTheEventThatCreatesTheWedding(t *testing.T) {
	t.Parallel()
	a := openStudio(t)
	for i := range 20 {
		id := fmt.Sprint("new", i)
		a.Do(func() {
			a.tryUnsettled("POST /api/channels/journey:milestone:"+id+"/publish", `{"type":"timeline.updated","payload":{"coupleId":%q,"venue":"Barn"}}`, id)
			if status, text := a.tryUnsettled("PUT /api/weddings/"+id+"/participants/9", `{}`); status != http.StatusOK {
				t.Errorf("adding a participant to %s: %d %s", id, status, text)
			}
		})
	}
}

func TestAMissingAddressAndTooManyGuestsNeedThePlanner(t *testing.T) {
	t.Parallel()
	a := openStudio(t)
	a.wantStatus(http.StatusNotFound, "w11", "PUT /api/weddings/w11/participants/9", `{}`)
	a.wantStatus(http.StatusNotFound, "w11", "GET /api/weddings/w11", "")

	a.step("PUT w1/participants/9?notify=false", `{}`)
	a.step("PATCH w1", `{"capacity":64}`)
	a.wantTexts("Needs you", a.needsYou(), "!w1")
	a.step("PUT w1/participants/9?notify=true", `{}`)
	a.wantTexts("Needs you", a.needsYou(), "Has no contact method")
	a.step("PUT w1/participants/9", `{"email":"9@studio.test"}`)
	a.wantTexts("Needs you", a.needsYou(), "!w1")
	a.step("PATCH w1", `{"capacity":60}`)
	a.wantTexts("Needs you", a.needsYou(), "64 guests")
}

// upgradeFrom17 restarts the node with the wedding w1 as release 1.7 has stored it. That release has left out the participants
// without "notify", and has never set "telling" or what the couple's channel lacks.
func (a agency) upgradeFrom17() {
	a.t.Helper()
	stored, err := a.Journal.Weddings().Get(a.t.Context(), "w1")
	a.must(err)
	old := regexp.MustCompile(`,"(notify":false|telling":true)`).ReplaceAll(stored.Data, nil)
	old = bytes.Replace(old, []byte(`"lags":`), []byte(`"unknown":`), 1)
	_, err = a.Journal.Weddings().Save(a.t.Context(), "w1", old, stored.Revision)
	a.must(err)
	a.forgetMigration()
	a.crash()
}

func TestTheUpgradeSendsNothingUntilThePlannerAsksOrTheWeddingChanges(t *testing.T) {
	t.Parallel()
	a := openStudio(t)
	a.step("PUT w1/couple", `{"addresses":[%q]}`, coupleAddress)
	a.step("PATCH w1", `{"place":"Pier 4"}`)
	for _, supplier := range []string{"7", "8"} {
		a.step("PUT w1/participants/"+supplier+"?notify=false", `{"name":"Supplier %[1]s","email":"%[1]s@studio.test"}`, supplier)
	}
	a.awaitRouting() // otherwise the upgrade could route the earlier events again, to these suppliers too

	_, err := a.Journal.Append(t.Context(), &event.Event{ // the wedding waits for its other copy, so the couple are not told yet
		V: event.Version, ID: "move", Channel: "planning", Copies: 2, Type: event.TypeTimelineUpdated, Source: "api", AcceptedAt: a.now(),
		Payload: []byte(`{"coupleId":"w1","venue":"Old Mill"}`),
	})
	a.must(err)
	a.Settle()
	a.wantMailCount(1)
	a.upgradeFrom17()
	a.advanceTo(a.now().Add(time.Hour))
	a.wantMailCount(1)
	testkit.Eventually(t, "the people who were left out", func() (string, bool) {
		a.advanceTo(a.now().Add(time.Minute))
		text := a.needsYou()
		return text, strings.Count(text, `"kind":"stale"`) == 3
	})

	w, err := a.System.Weddings().Get(t.Context(), "w1")
	a.must(err)
	for _, row := range a.System.Weddings().Rows(w) {
		if row.Kind == tracking.KindPerson || row.ID == "7" {
			a.step("POST w1/recipients/"+row.ID+"/ask", "")
		}
	}
	a.wantMailsTo(coupleAddress, 2, "Old Mill (was Pier 4)")
	a.wantMailsTo("7@studio.test", 1, "Old Mill")
	a.wantMailsTo("8@studio.test", 0)
	a.wantTexts("Needs you", a.needsYou(), "Supplier 8", "!Supplier 7", "!"+coupleAddress)

	a.announce("couple:updates:w1", "guest_count.changed", `"guestCount":71`)
	a.wantMailsTo("7@studio.test", 2, "Guests: 71 (was 64)")
	a.wantMailsTo("8@studio.test", 1, "Old Mill", "71")
	a.wantTexts("Needs you", a.needsYou(), "!w1")
}

func TestABookedSuppliersSystemGetsTheCouplesName(t *testing.T) {
	t.Parallel()
	a := openStudio(t)
	crm := a.ledger("crm", "supplier:dashboard:23")
	crm.setOpen()
	a.emit("supplier:dashboard:23", "booking.confirmed", 0, `"coupleId":"w1"`)
	a.advanceTo(a.now().Add(time.Minute))
	crm.mu.Lock()
	defer crm.mu.Unlock()
	a.wantTexts("the system's events", fmt.Sprint(crm.accepted), "Boathouse", "Noor & Sam")
}
