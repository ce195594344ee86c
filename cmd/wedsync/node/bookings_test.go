package node_test

import (
	"fmt"
	"net/http"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/wedding/answers"
	"github.com/wedsync/wedsync/actors/wedding/facts"
	"github.com/wedsync/wedsync/cmd/wedsync/node"
	"github.com/wedsync/wedsync/loadtest/vendors"
)

// openBookedStudio returns a studio whose photographer pia and florist flo have confirmed.
func openBookedStudio(t *testing.T) agency {
	t.Helper()
	a := openStudio(t, func(c *node.Config) { c.Planner.Email = "planner@studio.test" })
	for role, supplier := range map[string]string{"photos": "pia", "flowers": "flo"} {
		a.engage("w1", role, supplier)
		a.answer(supplier, answers.Answer{Via: "link"})
	}
	return a
}

// stateBooking publishes a booking's status on a supplier's channel, and returns the response.
func (a agency) stateBooking(supplier, status, fields string) string {
	a.t.Helper()
	r := a.emit("supplier:dashboard:"+supplier, "booking."+status, 0, `"coupleId":"w1"%s`, fields)
	a.advanceTo(a.now().Add(10 * time.Minute))
	return r.text
}

func TestThePlannerLearnsThatASupplierHasCancelled(t *testing.T) {
	t.Parallel()
	a := openBookedStudio(t)
	pia := a.asSupplier("pia")
	pia.stateBooking("pia", "cancelled", "")
	a.awaitMail("planner@studio.test", "is not coming")
	a.answer("pia", answers.Answer{Via: "link"})
	a.stateBooking("pia", "cancelled", "") // the product repeats it
	a.wantRowTexts("w1", "photos", `"state":"booking_cancelled"`, `"by":"supplier"`, "!callTimes", "!untold")
	a.wantFindings("1/2 declined")
	a.wantTexts("what needs the planner", a.get("attention").text, "Has cancelled the booking")
	for _, shown := range []reply{pia.get("weddings"), pia.get("weddings/w1"), a.get("weddings?owner=supplierId=pia")} {
		a.wantTexts("her wedding", shown.text, `"bookingCancelled":true`)
	}
	a.wantTexts("the others' lists", a.asSupplier("flo").get("weddings").text+a.get("weddings").text, "!bookingCancelled")
	var types []string
	for _, ev := range a.events(event.PlannerChannel + "w1") {
		types = append(types, ev.Type)
	}
	if want := []string{event.WeddingConfirmed, event.WeddingConfirmed, event.WeddingDeclined}; !slices.Equal(types, want) {
		t.Errorf("the planner's events are %q, want %q", types, want)
	}

	a.engage("w1", "photos", "ola")
	a.wantTexts("what needs the planner", a.get("attention").text, "!w1")
}

func TestThePlannerLearnsThatOneOfTwoBookingsIsCancelled(t *testing.T) {
	t.Parallel()
	a := openBookedStudio(t)
	for _, id := range []string{"day", "album", "booth"} {
		a.stateBooking("pia", "confirmed", `,"bookingId":"`+id+`"`)
	}
	a.stateBooking("pia", "cancelled", `,"bookingId":"booth"`) // the planner's own decision
	a.wantTexts("what needs the planner", a.get("attention").text, "!w1")

	a.asSupplier("pia").stateBooking("pia", "cancelled", `,"bookingId":"day"`)
	a.stateBooking("pia", "cancelled", `,"bookingId":"day"`) // the product repeats it
	a.awaitMail("planner@studio.test", "may not be coming")
	a.answer("pia", answers.Answer{Via: "link"})
	a.wantFindings("2/2 conflict")
	a.wantTexts("what needs the planner", a.get("attention").text, "One booking of pia is cancelled")
	var alerts []string
	for _, ev := range a.events(event.PlannerChannel + "w1") {
		if ev.Type == event.WeddingConflict {
			alerts = append(alerts, string(ev.Payload))
		}
	}
	if len(alerts) != 1 || !strings.Contains(alerts[0], "booking:day") {
		t.Errorf("the planner's alerts are %q, want one about the booking for the day", alerts)
	}
}

func TestASupplierLearnsThatSheIsBookedAgainUnderANewID(t *testing.T) {
	t.Parallel()
	a := openBookedStudio(t)
	a.emit("couple:updates:w1", "booking.cancelled", 0, `"supplierId":"pia","bookingId":"old"`)
	a.advanceTo(a.now().Add(10 * time.Minute))
	a.awaitMail("pia@studio.test", "booking is cancelled")
	a.emit("couple:updates:w1", "booking.confirmed", 0, `"supplierId":"pia","bookingId":"new"`)
	a.advanceTo(a.now().Add(10 * time.Minute))
	a.awaitMail("pia@studio.test", "Booking confirmed")
}

func TestASupplierCannotCancelAColleaguesBooking(t *testing.T) {
	t.Parallel()
	a := openBookedStudio(t)
	mails := a.mailCount()
	a.asSupplier("flo").wantError("only for their own bookings", "POST /api/channels/supplier:dashboard:flo/publish",
		`{"type":"booking.cancelled","payload":{"coupleId":"w1","supplierId":"pia"}}`)
	a.wantMailCount(mails)
	a.wantFindings("2/2")
}

func TestTwoSystemsWithOneBookingIDDoNotCancelEachOther(t *testing.T) {
	t.Parallel()
	a := openBookedStudio(t)
	a.connectSystem(a.sims.ShootQ, "pia", nil, "")
	a.connectSystem(a.sims.StudioCloud, "flo", nil, "")
	hook := func(status string) vendors.Webhook {
		return vendors.Webhook{Type: "booking." + status, Data: map[string]any{"client_id": "w1", "booking_id": "1001"}}
	}
	a.sendWebhooks(a.sims.ShootQ, hook("confirmed"))
	a.sendWebhooks(a.sims.StudioCloud, hook("confirmed"))
	a.advanceTo(a.now().Add(10 * time.Minute))
	mails := len(a.mailsTo("pia@"))
	a.sendWebhooks(a.sims.StudioCloud, hook("cancelled"))
	a.awaitMail("flo@", "Your booking is cancelled")
	a.advanceTo(a.now().Add(10 * time.Minute))
	a.wantRowTexts("w1", "flowers", `"state":"booking_cancelled"`)
	a.wantRowTexts("w1", "photos", `"state":"delivered"`)
	if got := a.mailsTo("pia@")[mails:]; len(got) > 0 {
		t.Errorf("the photographer gets %q", got)
	}

	a.stateBooking("flo", "confirmed", `,"bookingId":"1001","ceremonyTime":"`+a.day(40)+`"`)
	for _, row := range []string{"flowers", "photos", "shootq", "studiocloud"} {
		a.wantRowTexts("w1", row, `"state":"delivered"`)
	}
}

func TestASuppliersSystemLearnsOfACancellationOnAnotherChannel(t *testing.T) {
	t.Parallel()
	a := openStudio(t)
	a.connectSystem(a.sims.AnySystem, "pia", nil, "")
	a.engage("w1", "photos", "pia")
	a.emit("couple:updates:w1", "booking.cancelled", 0, `"coupleId":"w1","supplierId":"pia"`)
	a.advanceTo(a.now().Add(10 * time.Minute))
	calls := a.sims.AnySystem.Received()
	a.wantTexts("her system's last call", string(calls[len(calls)-1].Body), "booking.cancelled")
}

func TestAnotherChannelDoesNotReplaceASuppliersDashboard(t *testing.T) {
	t.Parallel()
	for name, id := range map[string]string{"the wedding": "w1", "a duplicate": "w2"} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			a := openStudio(t)
			a.engage("w1", "photos", "17")
			a.engage("w1", "flowers", "18")
			a.step("PUT w1/participants/19", `{"name":"Band"}`) // no mapping reaches its dashboard
			if id != "w1" {                                     // the band is not in the duplicate, so only a mapping shows that the channel is theirs
				a.call("PUT /api/mappings/jobs", `{"pattern":"supplier:jobs:{supplierId}","types":["note.added"],"targets":[{"integration":"archive"}]}`)
			}
			for _, supplier := range []string{"17", "19"} {
				a.emit("supplier:jobs:"+supplier, "timeline.updated", 0, `"coupleId":%q,"venue":"Boathouse"`, id)
			}
			if id != "w1" {
				a.step("POST w1/merge", `{"duplicate":%q}`, id)
			}
			a.editFacts(`{"place":"Orangery"}`)
			a.awaitMail("18@", "Orangery")
			a.awaitMail("17@", "Orangery")
			a.wantRowTexts("w1", "photos", `"state":"delivered"`, "17@studio.test")
			a.dashboardOf("19").wantNext(introductionTypes, "!Orangery") // it has been unused since
		})
	}
}

func TestUndoingAConfirmationCancelsOnlyThatBooking(t *testing.T) {
	t.Parallel()
	a := openBookedStudio(t)
	a.stateBooking("pia", "cancelled", `,"bookingId":"b1"`)
	a.must(a.emitWithClaims(ownersClaim("coupleId", "w1"), "supplier:dashboard:pia", "booking.confirmed", `"coupleId":"w1","bookingId":"b1"`))
	a.stateBooking("flo", "confirmed", `,"bookingId":"b1"`)
	a.answer("flo", answers.Answer{Via: "link"})
	a.step("POST w1/conflicts/booking:b1/undo", "")
	for _, ev := range a.events("supplier:dashboard:flo") {
		a.wantTexts("an event for the florist", ev.Type, "!booking.cancelled")
	}
	a.wantRowTexts("w1", "photos", `"state":"booking_cancelled"`, `"by":"planner"`)
	a.wantRowTexts("w1", "flowers", `"state":"confirmed"`)
}

func TestABookingOnASharedChannelNamesItsSupplier(t *testing.T) {
	t.Parallel()
	a := openStudio(t)
	hasWedding := func(supplier string) bool { return len(a.get("weddings?owner=supplierId="+supplier).Items) > 0 }
	wantRefusal := func() {
		a.wantError("add the supplierId", "POST /api/channels/supplier:dashboard:all/publish", `{"type":"booking.confirmed","payload":{"coupleId":"w1"}}`)
	}
	a.call("PUT /api/mappings/all", `{"pattern":"supplier:dashboard:all","shared":true,"targets":[{"integration":"archive"}]}`)
	wantRefusal()
	a.wantTexts("the response", a.stateBooking("all", "confirmed", `,"supplierId":"7"`), "!warnings")
	a.wantTexts("the response", a.stateBooking("rosa", "confirmed", `,"supplierId":"rosa"`), "!warnings")
	a.wantTexts("the response", a.stateBooking("rosa", "cancelled", ""), "!warnings")
	a.wantRowTexts("w1", "rosa", `"state":"booking_cancelled"`)

	a.wantStatus(http.StatusNoContent, "", "DELETE /api/mappings/archive", "")
	wantRefusal()
	a.wantTexts("the response", a.stateBooking("bloom", "confirmed", ""), "!warnings")
	if got := fmt.Sprint(hasWedding("all"), hasWedding("rosa"), hasWedding("bloom")); got != "false true true" {
		t.Errorf("all, rosa and bloom have the wedding: %s", got)
	}
}

func TestAVenuesEditLeavesAWeddingCancelled(t *testing.T) {
	t.Parallel()
	v := openLinkedVenue(t, 14, 22)
	v.editFacts(`{"status":"cancelled"}`)
	v.sendWebhooks(v.sim, v.sim.TakeChanges()...)
	mails := v.mailCount()
	v.sendWebhooks(v.sim, v.staff(40, 19, 22, 64)...)
	w := v.get("weddings/w1")
	if w.Status != facts.Cancelled || len(w.Conflicts) != 1 || !strings.Contains(w.Conflicts[0].OtherValue, "T21:00") {
		t.Errorf("the wedding is %s", w.text)
	}
	v.wantMailCount(mails)
}
