package node_test

import (
	"fmt"
	"net/http"
	"net/url"
	"slices"
	"testing"
	"time"

	"github.com/wedsync/wedsync/loadtest/vendors"
)

// bookedVenue is the supplier mill, who has the Tripleseat event 71 on the day of the wedding w1. That is from 14:00 to 22:00 UTC.
type bookedVenue struct {
	agency
	sim *vendors.Tripleseat
}

// openVenue books the venue between two hours in UTC, and lets it decide. Its own clock is two hours ahead.
func openVenue(t *testing.T, from, until int, settings map[string]any) bookedVenue {
	t.Helper()
	return bookVenue(openStudio(t, letSuppliersDecide), from, until, settings)
}

func bookVenue(a agency, from, until int, settings map[string]any) bookedVenue {
	a.t.Helper()
	v := bookedVenue{a, a.sims.Tripleseat}
	v.editFacts(`{"timeZone":"Africa/Johannesburg"}`)
	v.sim.SetEvent("71", vendors.TripleseatEvent{Name: "Reception", Start: v.hour(40, from), End: v.hour(40, until), Guests: 64})
	v.sim.TakeChanges()
	v.connectSystem(v.sim, "mill", settings, "")
	v.engage("w1", "venue", "mill")
	return v
}

func openLinkedVenue(t *testing.T, from, until int) bookedVenue {
	t.Helper()
	v := openVenue(t, from, until, nil)
	v.step("PUT w1/recipients/tripleseat/record", `{"id":"71"}`)
	return v
}

func (v bookedVenue) hour(day, hour int) time.Time {
	return v.start.AddDate(0, 0, day).Add(time.Duration(hour) * time.Hour).In(time.FixedZone("", 2*60*60))
}

func (v bookedVenue) moveCeremony(day, hour int) {
	v.t.Helper()
	v.editFacts(`{"start":%q,"status":"planned"}`, v.hour(day, hour).UTC().Format(time.RFC3339))
}

// wantBooking checks an event, written as "name, day from today, hours in UTC, guests".
func (v bookedVenue) wantBooking(id, want string) {
	v.t.Helper()
	e := v.sim.Event(id)
	if got := fmt.Sprintf("%s, %d, %d-%d, %d", e.Name, e.Start.Sub(v.start)/(24*time.Hour), e.Start.UTC().Hour(), e.End.UTC().Hour(), e.Guests); got != want {
		v.t.Errorf("the booking is %q, want %q", got, want)
	}
}

// wantHarmless sends webhooks that must neither change the wedding nor cause a message.
func (v bookedVenue) wantHarmless(hooks []vendors.Webhook) {
	v.t.Helper()
	before, mails := v.get("weddings/w1").text, v.mailCount()
	v.sendWebhooks(v.sim, hooks...)
	if after := v.get("weddings/w1").text; after != before || len(hooks) == 0 {
		v.t.Errorf("%d webhooks have changed the wedding from\n%s to\n%s", len(hooks), before, after)
	}
	v.wantMailCount(mails)
}

// staff changes the booking at the venue, and returns the webhooks.
func (v bookedVenue) staff(day, from, until, guests int) []vendors.Webhook {
	v.sim.SetEvent("71", vendors.TripleseatEvent{Name: "Reception", Start: v.hour(day, from), End: v.hour(day, until), Guests: guests})
	return v.sim.TakeChanges()
}

func TestTripleseatsEchoesChangeNothing(t *testing.T) {
	t.Parallel()
	for name, from := range map[string]int{"the ceremony's hours": 14, "its own hours": 17} {
		for _, reversed := range []bool{false, true} {
			t.Run(fmt.Sprint(name, ", reversed ", reversed), func(t *testing.T) {
				t.Parallel()
				v := openLinkedVenue(t, from, 22)
				for i := range 3 {
					v.editFacts(`{"guestCount":%d}`, 70+i)
					v.moveCeremony(41+i, 14)
				}
				echoes := v.sim.TakeChanges()
				if reversed {
					slices.Reverse(echoes)
				}
				v.wantHarmless(echoes)
				v.wantBooking("71", fmt.Sprintf("Reception, 43, %d-22, 72", from))
				v.wantRowTexts("w1", "tripleseat", `"state":"delivered"`)
			})
		}
	}
}

func TestAnEchoCanOvertakeItsResponse(t *testing.T) {
	t.Parallel()
	v := openLinkedVenue(t, 14, 22)
	v.sim.Faults().Add(vendors.Fault{LoseAnswer: true, Times: 1})
	v.call("PATCH /api/weddings/w1", `{"guestCount":70}`)
	v.call("POST /api/integrations/tripleseat/pause", `{"reason":"test"}`)
	v.editFacts(`{"guestCount":75}`)
	v.wantHarmless(v.sim.TakeChanges())
}

func TestAVenuesOwnChangesReachTheWedding(t *testing.T) {
	t.Parallel()
	v := openLinkedVenue(t, 14, 22)
	v.editFacts(`{"guestCount":70,"setupTime":%q}`, v.hour(40, 11).Format(time.RFC3339))
	v.moveCeremony(40, 13)
	if got := v.sim.Event("71").SetupMinutes; got != 120 {
		t.Errorf("the set-up is %d minutes before the start, want 120", got)
	}
	v.wantHarmless(v.sim.TakeChanges())
	for _, guests := range []int{64, 70, 64} { // the wedding has had each of them before
		v.sendWebhooks(v.sim, v.staff(40, 15, 22, guests)...)
		v.wantTexts("the wedding", v.get("weddings/w1").text, fmt.Sprint(`"guestCount":`, guests), `"start":"`+v.hour(40, 15).Format(time.RFC3339), "!Vaux", "!Orangerie")
	}
	v.wantBooking("71", "Reception, 40, 15-22, 64")
}

func TestAVenuesOwnChangesAreProposalsByDefault(t *testing.T) {
	t.Parallel()
	v := bookVenue(openStudio(t), 14, 22, nil)
	v.step("PUT w1/recipients/tripleseat/record", `{"id":"71"}`)
	before := v.get("weddings/w1").Version
	v.sendWebhooks(v.sim, v.staff(40, 15, 22, 70)...)
	if w := v.get("weddings/w1"); w.Version != before {
		t.Errorf("the venue has changed the wedding: %s", w.text)
	}
	v.wantNeedsYou("proposes to change the start", "guest count to 70")
	v.step("POST w1/conflicts/start/accept", "")
	v.wantTexts("the wedding", v.get("weddings/w1").text, `"guestCount":70`, `"start":"`+v.hour(40, 15).Format(time.RFC3339), "!conflicts")
	v.wantBooking("71", "Reception, 40, 15-22, 70")
	v.wantRowTexts("w1", "tripleseat", `"state":"delivered"`)
}

func TestABookingKeepsItsOwnHours(t *testing.T) {
	t.Parallel()
	v := openLinkedVenue(t, 17, 21)
	v.wantRowTexts("w1", "tripleseat", `"state":"delivered"`, `"start":"own_hours"`, `!"start":"20`)
	v.moveCeremony(40, 13)
	v.wantBooking("71", "Reception, 40, 17-21, 64")
	v.wantRowTexts("w1", "tripleseat", `"state":"not_notified","reason":"own_hours"`)
	v.step("POST w1/recipients/tripleseat/ask", "")
	v.wantRowTexts("w1", "tripleseat", `"state":"delivered"`)

	v.wantHarmless(v.staff(40, 18, 20, 64))
	v.sendWebhooks(v.sim, v.staff(47, 18, 20, 64)...)
	v.wantTexts("the wedding", v.get("weddings/w1").text, `"start":"`+v.hour(40, 13).Format(time.RFC3339), `"otherValue":"`+v.hour(47, 13).Format(time.RFC3339))
	v.editFacts(`{"guestCount":70}`)
	v.wantBooking("71", "Reception, 47, 18-20, 64")
	v.wantRowTexts("w1", "tripleseat", `"state":"not_notified","reason":"other_day"`)
	v.sendWebhooks(v.sim, v.staff(40, 18, 20, 64)...)
	v.wantBooking("71", "Reception, 40, 18-20, 70")
}

func TestABookingIsMarkedAndNeverDeleted(t *testing.T) {
	t.Parallel()
	v := openLinkedVenue(t, 14, 22)
	v.editFacts(`{"status":"postponed"}`)
	v.wantBooking("71", "[Postponed] Reception, 40, 14-22, 64")
	v.wantRowTexts("w1", "tripleseat", `"state":"delivered"`)
	v.moveCeremony(60, 13)
	v.editFacts(`{"status":"cancelled"}`)
	v.wantHarmless(v.sim.TakeChanges())
	v.wantTexts("the name", v.sim.Event("71").Name, "[Cancelled] Reception")
	v.wantRowTexts("w1", "tripleseat", `"state":"delivered"`)
	v.editFacts(`{"status":"planned","end":%q}`, v.hour(60, 20).Format(time.RFC3339))
	v.step("DELETE w1/participants/venue", "")
	v.wantBooking("71", "[No longer booked] Reception, 60, 13-20, 64")
	v.engage("w1", "venue", "mill")
	v.wantBooking("71", "Reception, 60, 13-20, 64")
	v.step("DELETE w1", "")
	v.wantBooking("71", "[No longer booked] Reception, 60, 13-20, 64")
}

func TestABookingBelongsToOneWedding(t *testing.T) {
	t.Parallel()
	const link = "PUT /api/weddings/w2/recipients/tripleseat/record"
	v := openVenue(t, 14, 22, map[string]any{"event_id": "71"})
	v.editFacts(`{"guestCount":70}`)
	v.step("PATCH w2", `{"couple":"Ida & Ben","start":%q,"guestCount":200}`, v.day(90))
	v.engage("w2", "venue", "mill")
	v.wantStatus(http.StatusOK, "delivered", "POST /api/integrations/tripleseat/test", "{}")
	v.wantBooking("71", "Reception, 40, 14-22, 70")
	v.wantRowTexts("w2", "venue", `"unlinked":["tripleseat"]`)
	v.wantRowTexts("w2", "tripleseat", `"state":"not_notified","reason":"not_linked"`)
	v.wantTexts("the dead letters", v.get("dead-letters").text, "!tripleseat")

	v.wantError("linked to another wedding", link, `{"id":"71"}`)
	v.wantError("not a valid Event ID", link, `{"id":"../7"}`)
	v.wantError("not a valid Event ID", link, `{"id":"071"}`)
	v.engage("w2", "baker", "tuva")
	v.asSupplier("tuva").wantError("has no system", link, `{"id":"72"}`)
	v.sim.SetEvent("72", vendors.TripleseatEvent{Name: "Party", Start: v.hour(90, 16), End: v.hour(90, 20)})
	v.asSupplier("mill").call(link, `{"id":"72"}`)
	v.flush()
	v.wantBooking("72", "Party, 90, 16-20, 200")
	v.wantRowTexts("w2", "venue", "!unlinked")

	v.step("DELETE w1/recipients/tripleseat/record", "")
	v.editFacts(`{"guestCount":75}`)
	v.step("PATCH w3", `{"couple":"Uma & Kit","start":%q,"guestCount":20}`, v.day(70))
	v.engage("w3", "venue", "mill")
	v.wantBooking("71", "Reception, 40, 14-22, 70")
}

func TestThePlannerAndTheVenueLinkOnTheirPages(t *testing.T) {
	t.Parallel()
	v := openVenue(t, 14, 22, nil)
	v.editFacts(`{"guestCount":70}`)
	planner, venue := v.plannerPages(), photographer{agency: v.agency}.signIn("mill")
	v.wantTexts("the planner's page", planner("/wedding/w1", nil), "is not linked")
	save := func(id string) string {
		return venue.page(venue.browser.PostForm(v.URL()+"/portal/systems/tripleseat/record", url.Values{"wedding": {"w1"}, "record": {id}}))
	}
	v.wantTexts("the portal", save("seven"), "“seven” is not a valid ID")
	v.wantTexts("the portal", save(" 71 "), "Noor & Sam", `value="71"`)
	v.flush()
	v.wantBooking("71", "Reception, 40, 14-22, 70")

	const dialog = "/wedding/w1/people/tripleseat/record"
	v.wantTexts("the dialog", planner(dialog, nil), "Event ID", `value="71"`)
	planner(dialog, url.Values{"record": {""}})
	v.wantRowTexts("w1", "tripleseat", "not_linked")
}

func TestTripleseatsEchoOfAMappedValueChangesNothing(t *testing.T) {
	t.Parallel()
	v := openLinkedVenue(t, 14, 22)
	v.call("PUT /api/mappings/tripleseat", `{"pattern":"supplier:dashboard:mill","types":["guest_count.changed"],
		"targets":[{"integration":"tripleseat"}],"fields":{"guestCount":"payload.guestCount + 6"}}`)
	v.editFacts(`{"guestCount":70}`)
	v.wantBooking("71", "Reception, 40, 14-22, 76")
	v.wantHarmless(v.sim.TakeChanges())
}

func TestLinkingACancelledWeddingMarksItsBooking(t *testing.T) {
	t.Parallel()
	v := openLinkedVenue(t, 14, 22)
	v.step("DELETE w1/recipients/tripleseat/record", "")
	v.editFacts(`{"status":"cancelled"}`)
	v.sim.SetEvent("72", vendors.TripleseatEvent{Name: "Party", Start: v.hour(90, 16), End: v.hour(90, 20)})
	v.step("PUT w1/recipients/tripleseat/record", `{"id":"72"}`)
	v.wantBooking("72", "Party, 90, 16-20, 0")
	v.step("PUT w1/recipients/tripleseat/record", `{"id":"71"}`)
	v.wantBooking("71", "[Cancelled] Reception, 40, 14-22, 64")
	v.wantRowTexts("w1", "tripleseat", `"state":"delivered"`)
	v.step("POST w1/recipients/tripleseat/ask", "")
}

func TestAMovedBookingStatesNoStatus(t *testing.T) {
	t.Parallel()
	v := openLinkedVenue(t, 14, 22)
	v.sendWebhooks(v.sim, v.staff(40, 15, 22, 64)...)
	v.editFacts(`{"status":"cancelled"}`)
	v.wantTexts("the wedding", v.get("weddings/w1").text, `"status":"cancelled"`, `!"otherValue":"planned"`)
}

func TestABookingKeepsAClearedGuestCount(t *testing.T) {
	t.Parallel()
	v := openLinkedVenue(t, 14, 22)
	v.editFacts(`{"guestCount":70}`)
	v.editFacts(`{"guestCount":null}`)
	v.wantBooking("71", "Reception, 40, 14-22, 70")
	v.wantRowTexts("w1", "tripleseat", `"guestCount":"no_field"`)
}

func TestTheLateEchoOfAWriteWithoutAResponseChangesNothing(t *testing.T) {
	t.Parallel()
	v := openVenue(t, 14, 22, nil)
	v.editFacts(`{"guestCount":70}`)
	v.sim.Faults().Add(vendors.Fault{LoseAnswer: true, Times: 1})
	v.step("PUT w1/recipients/tripleseat/record", `{"id":"71"}`)
	v.editFacts(`{"guestCount":75}`)
	v.wantBooking("71", "Reception, 40, 14-22, 75")
	v.wantHarmless(v.sim.TakeChanges())
}

func TestATimeThatTripleseatReadsInAnotherZoneIsCorrected(t *testing.T) {
	t.Parallel()
	v := openVenue(t, 14, 22, nil)
	v.sim.SetEvent("72", vendors.TripleseatEvent{Name: "Party", Start: time.Time{}.In(time.FixedZone("", 60*60))})
	v.sim.TakeChanges()
	v.editFacts(`{"guestCount":70}`)
	v.step("PUT w1/recipients/tripleseat/record", `{"id":"72"}`)
	v.wantBooking("72", "Party, 40, 14-22, 70")
	v.wantHarmless(v.sim.TakeChanges())
	v.wantBooking("72", "Party, 40, 14-22, 70")
}

func TestOnlyABookingOnTheWeddingsDayIsMarked(t *testing.T) {
	t.Parallel()
	for day, marks := range map[int][2]string{40: {"[Postponed] ", "[No longer booked] "}, 90: {}} {
		t.Run(fmt.Sprint("day ", day), func(t *testing.T) {
			t.Parallel()
			v := openVenue(t, 14, 22, nil)
			v.staff(day, 16, 20, 64)
			v.step("PUT w1/recipients/tripleseat/record", `{"id":"71"}`)
			booking := fmt.Sprintf("Reception, %d, 16-20, 64", day)
			v.editFacts(`{"status":"postponed"}`)
			v.wantBooking("71", marks[0]+booking)
			v.step("DELETE w1/participants/venue", "")
			v.wantBooking("71", marks[1]+booking)
		})
	}
}

func TestAnEchoIsStillAwaitedAfterAMerge(t *testing.T) {
	t.Parallel()
	v := openVenue(t, 14, 22, nil)
	v.editFacts(`{"guestCount":70}`)
	v.step("PATCH w2", `{"couple":"Noor & Sam","start":%q,"guestCount":200}`, v.hour(40, 14).Format(time.RFC3339))
	v.engage("w2", "venue", "mill")
	v.step("PUT w2/recipients/tripleseat/record", `{"id":"71"}`)
	v.step("POST w1/merge", `{"duplicate":"w2"}`)
	v.wantHarmless(v.sim.TakeChanges())
	v.wantBooking("71", "Reception, 40, 14-22, 70")
}

func TestAnEchoIsStillAwaitedAfterARepeatedLink(t *testing.T) {
	t.Parallel()
	v := openLinkedVenue(t, 14, 22)
	v.editFacts(`{"guestCount":70}`)
	v.editFacts(`{"guestCount":75}`)
	v.step("PUT w1/recipients/tripleseat/record", `{"id":"71"}`)
	v.wantHarmless(v.sim.TakeChanges())
}
