package node_test

import (
	"fmt"
	"net/http"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/wedsync/wedsync/loadtest/vendors"
)

// edit changes the booking at the venue, and returns the webhooks.
func (v bookedVenue) edit(change func(*vendors.TripleseatEvent)) []vendors.Webhook {
	v.sim.TakeChanges()
	e := v.sim.Event("71")
	change(&e)
	v.sim.SetEvent("71", e)
	return v.sim.TakeChanges()
}

func (v bookedVenue) setStatus(status string) []vendors.Webhook {
	return v.edit(func(e *vendors.TripleseatEvent) { e.Status = status })
}

func (v bookedVenue) wantWedding(texts ...string) {
	v.t.Helper()
	v.wantTexts("the wedding", v.get("weddings/w1").text, texts...)
}

func (v bookedVenue) startAt(day, hour int) string {
	return `"start":"` + v.hour(day, hour).Format(time.RFC3339)
}

// published returns the types of the events that the venue's webhooks have caused.
func (v bookedVenue) published() (types []string) {
	v.t.Helper()
	events, _, err := v.Journal.EventsFrom(v.t.Context(), 1, 1000)
	v.must(err)
	for _, ev := range events {
		if strings.HasPrefix(ev.Source, "webhook:") {
			types = append(types, ev.Type)
		}
	}
	return types
}

func (v bookedVenue) wantPublished(want ...string) {
	v.t.Helper()
	if got := v.published(); !slices.Equal(got, want) {
		v.t.Errorf("the webhooks have published %q, want %q", got, want)
	}
}

func TestALateWebhookChangesNothing(t *testing.T) {
	t.Parallel()
	v := openLinkedVenue(t, 14, 22)
	late, lost := v.staff(40, 15, 22, 64), v.setStatus("LOST")
	v.setStatus("")
	v.sendWebhooks(v.sim, v.staff(40, 16, 22, 64)...)
	v.wantWedding(v.startAt(40, 16))
	v.wantHarmless(slices.Concat(late, late))
	v.sendWebhooks(v.sim, lost...)
	v.wantRowTexts("w1", "venue", "!booking_cancelled")
	v.wantPublished("wedding.date_changed", "booking.updated")
	v.wantRowTexts("w1", "tripleseat", `"state":"delivered"`)
}

func TestWebhooksShareTheirReads(t *testing.T) {
	t.Parallel()
	v := openLinkedVenue(t, 14, 22)
	v.call("POST /api/integrations/tripleseat/pause", `{"reason":"test"}`)
	reads := v.sim.Reads()
	for guests := range 30 {
		hook := v.staff(40, 14, 22, 100+guests)[0]
		v.Do(func() {
			if sent, err := v.sim.Send(t.Context(), v.URL()+"/api/webhooks/tripleseat/tripleseat", hook); err != nil || sent[0].Status != http.StatusOK {
				t.Errorf("%+v, %v", sent, err)
			}
		})
		v.advanceTo(v.now().Add(100 * time.Millisecond))
	}
	v.call("POST /api/integrations/tripleseat/resume", "")
	v.advanceTo(v.now().Add(time.Minute))
	v.wantWedding(`"guestCount":129`)
	v.wantPublished("guest_count.changed")
	if got := v.sim.Reads() - reads; got != 1 {
		t.Errorf("30 webhooks have caused %d reads, want 1", got)
	}
}

func TestAWebhookCountsIfItsBookingCannotBeRead(t *testing.T) {
	t.Parallel()
	for name, trouble := range map[string]func(v bookedVenue, on bool){
		"outage": func(v bookedVenue, on bool) { v.sim.FailReads(map[bool]int{true: http.StatusServiceUnavailable}[on]) },
		"pause": func(v bookedVenue, on bool) {
			if on {
				v.call("POST /api/integrations/tripleseat/pause", `{"reason":"test"}`)
			} else {
				v.call("POST /api/integrations/tripleseat/resume", "")
			}
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			v := openLinkedVenue(t, 14, 22)
			trouble(v, true)
			outdated := v.staff(40, 15, 22, 64)
			v.staff(40, 16, 22, 64)
			v.sendWebhooks(v.sim, outdated...)
			v.wantWedding(v.startAt(40, 15))
			v.wantRowTexts("w1", "tripleseat", `"state":"pending"`)

			trouble(v, false)
			v.advanceTo(v.now().Add(10 * time.Minute))
			v.wantWedding(v.startAt(40, 16))
			v.wantBooking("71", "Reception, 40, 16-22, 64")
			v.wantRowTexts("w1", "tripleseat", `"state":"delivered"`)
		})
	}
}

func TestAWebhookCountsIfNothingIsSentToItsSystem(t *testing.T) {
	t.Parallel()
	v := openLinkedVenue(t, 14, 22)
	v.call("DELETE /api/mappings/tripleseat", "")
	v.sendWebhooks(v.sim, v.staff(40, 14, 22, 90)...)
	v.wantWedding(`"guestCount":90`)
}

func TestAnEditWithoutAWebhookIsShownToThePlanner(t *testing.T) {
	t.Parallel()
	v := openLinkedVenue(t, 14, 22)
	late := v.staff(47, 14, 22, 64)
	for _, guests := range []int{70, 75} {
		v.editFacts(`{"guestCount":%d}`, guests)
		v.wantBooking("71", fmt.Sprint("Reception, 47, 14-22, ", guests))
		v.wantRowTexts("w1", "tripleseat", `"state":"not_notified","reason":"edited"`, v.startAt(47, 14), `"start":"edited"`)
		v.wantWedding(v.startAt(40, 14), `"otherValue":"`+v.hour(47, 14).Format(time.RFC3339))
	}
	v.wantPublished()

	v.sendWebhooks(v.sim, late...)
	v.wantWedding(v.startAt(47, 14))
	v.wantRowTexts("w1", "tripleseat", `"state":"delivered"`, "!edited")
}

func TestThePlannerSettlesAnEditedGuestCount(t *testing.T) {
	t.Parallel()
	for request, want := range map[[2]string]int{
		{"POST w1/recipients/tripleseat/ask", ""}: 64,
		{"PATCH w1", `{"guestCount":90}`}:         90,
		{"PATCH w1", `{"guestCount":70}`}:         70,
	} {
		t.Run(fmt.Sprint(want), func(t *testing.T) {
			t.Parallel()
			v := openLinkedVenue(t, 14, 22)
			v.staff(40, 14, 22, 90)
			v.moveCeremony(40, 15)
			v.wantBooking("71", "Reception, 40, 15-22, 90")
			v.wantRowTexts("w1", "tripleseat", `"state":"not_notified","reason":"edited"`)
			v.step(request[0], "%s", request[1])
			v.wantBooking("71", fmt.Sprint("Reception, 40, 15-22, ", want))
			v.wantRowTexts("w1", "tripleseat", `"state":"delivered"`, "!edited")
		})
	}
}

func TestAnEditThatAWriteReplacesIsProposed(t *testing.T) {
	t.Parallel()
	v := openLinkedVenue(t, 14, 22)
	late := v.staff(40, 14, 22, 90)
	v.editFacts(`{"guestCount":70}`)
	v.sendWebhooks(v.sim, late...)
	v.wantBooking("71", "Reception, 40, 14-22, 70")
	v.wantWedding(`"guestCount":70`, `"otherValue":"90"`)
}

func TestAReleasedBookingIsShownWithoutItsWebhook(t *testing.T) {
	t.Parallel()
	v := openLinkedVenue(t, 14, 22)
	v.setStatus("LOST")
	v.moveCeremony(41, 15)
	v.wantRowTexts("w1", "tripleseat", `"state":"not_notified","reason":"released"`)
	v.wantTexts("the planner's list", v.plannerPages()("/weddings", nil), "Needs you", "marked as lost")
	v.sendWebhooks(v.sim, v.setStatus("TENTATIVE")...)
	v.wantBooking("71", "Reception, 41, 15-23, 64")
	v.wantRowTexts("w1", "tripleseat", `"state":"delivered"`)
}

func TestABookingThatIsConfirmedAgainGetsWhatItHasMissed(t *testing.T) {
	t.Parallel()
	v := openLinkedVenue(t, 14, 22)
	v.sendWebhooks(v.sim, v.setStatus("LOST")...)
	v.wantRowTexts("w1", "venue", `"state":"booking_cancelled"`)
	v.editFacts(`{"guestCount":120}`)
	v.wantBooking("71", "Reception, 40, 14-22, 64")
	v.sendWebhooks(v.sim, v.setStatus("DEFINITE")...)
	v.advanceTo(v.now().Add(time.Minute))
	v.wantBooking("71", "Reception, 40, 14-22, 120")
	v.wantRowTexts("w1", "tripleseat", `"state":"delivered"`)
}

func TestOwnHoursAreComparedAcrossAPostponement(t *testing.T) {
	t.Parallel()
	for hour, row := range map[int]string{14: `"state":"delivered"`, 11: `"state":"not_notified","reason":"own_hours"`} {
		t.Run(fmt.Sprint(hour), func(t *testing.T) {
			t.Parallel()
			v := openLinkedVenue(t, 17, 21)
			v.moveCeremony(41, 14)
			v.editFacts(`{"status":"postponed"}`)
			v.advanceTo(v.now().Add(time.Hour))
			v.wantHarmless(v.sim.TakeChanges())
			v.moveCeremony(60, hour)
			v.wantBooking("71", "Reception, 60, 17-21, 64")
			v.wantRowTexts("w1", "tripleseat", row)
		})
	}
}

func TestARefusedValueDoesNotBlockTheOthers(t *testing.T) {
	t.Parallel()
	v := openLinkedVenue(t, 14, 22)
	v.editFacts(`{"end":%q}`, v.hour(41, 15).Format(time.RFC3339))
	v.editFacts(`{"guestCount":70}`)
	v.wantBooking("71", "Reception, 40, 14-22, 70")
	v.wantRowTexts("w1", "tripleseat", `"state":"not_notified","reason":"refused"`, `"end":"refused"`)
	v.editFacts(`{"end":%q}`, v.hour(40, 23).Format(time.RFC3339))
	v.wantRowTexts("w1", "tripleseat", `"state":"delivered"`, "!refused")

	accept := v.sim.Faults().Add(vendors.Fault{Status: http.StatusUnprocessableEntity, Contains: "guest_count"})
	v.editFacts(`{"guestCount":900}`)
	v.wantRowTexts("w1", "tripleseat", `"state":"failed"`)
	v.moveCeremony(40, 15)
	v.sendWebhooks(v.sim, v.staff(40, 16, 23, 70)...)
	v.wantWedding(v.startAt(40, 16), `"guestCount":900`)
	v.wantRowTexts("w1", "tripleseat", `"state":"not_notified","reason":"refused"`, `"guestCount":"refused"`)
	accept()
	v.step("POST w1/recipients/tripleseat/ask", "")
	v.wantBooking("71", "Reception, 40, 16-23, 900")
	v.wantRowTexts("w1", "tripleseat", `"state":"delivered"`)
}

func TestALateWebhookLeavesAnUnwrittenChangeAlone(t *testing.T) {
	t.Parallel()
	for name, prevent := range map[string]func(v bookedVenue){
		"postponed": func(v bookedVenue) { v.editFacts(`{"status":"postponed"}`) },
		"released":  func(v bookedVenue) { v.setStatus("LOST") },
		"refused": func(v bookedVenue) {
			v.sim.Faults().Add(vendors.Fault{Status: http.StatusUnprocessableEntity, Contains: "guest_count"})
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			v := openLinkedVenue(t, 14, 22)
			late := v.staff(40, 14, 22, 90)
			v.sendWebhooks(v.sim, late...)
			prevent(v)
			for _, guests := range []int{95, 90} {
				v.editFacts(`{"guestCount":120}`)
				v.wantHarmless(late)
				late = v.edit(func(e *vendors.TripleseatEvent) { e.Guests = guests })
				v.sendWebhooks(v.sim, late...)
				v.wantWedding(fmt.Sprint(`"guestCount":`, guests))
			}
		})
	}
}

func TestAWebhookCountsForAFactThatNoMappingPasses(t *testing.T) {
	t.Parallel()
	v := openLinkedVenue(t, 14, 22)
	v.connectSystem(v.sim, "mill", nil, `,"types":["note.added"]`)
	v.editFacts(`{"guestCount":70}`)
	v.wantBooking("71", "Reception, 40, 14-22, 64")
	hooks := v.staff(40, 14, 22, 90)
	v.sendWebhooks(v.sim, hooks...)
	v.wantWedding(`"guestCount":90`)
	v.editFacts(`{"guestCount":75}`)
	v.wantHarmless(hooks)
}

func TestAVenueReturnsToAStartThatWasWritten(t *testing.T) {
	t.Parallel()
	v := openLinkedVenue(t, 14, 22)
	v.moveCeremony(41, 14)
	v.moveCeremony(42, 14)
	v.wantHarmless(v.sim.TakeChanges())
	v.sendWebhooks(v.sim, v.staff(41, 14, 22, 64)...)
	v.wantWedding(v.startAt(41, 14))
	v.wantBooking("71", "Reception, 41, 14-22, 64")
}

func TestAWriteWithoutAResponseIsNoEditOfTheVenues(t *testing.T) {
	t.Parallel()
	v := openLinkedVenue(t, 14, 22)
	respond := v.sim.Faults().Add(vendors.Fault{LoseAnswer: true, Contains: "guest_count"})
	v.editFacts(`{"start":%q,"guestCount":70}`, v.hour(41, 14).Format(time.RFC3339))
	v.wantBooking("71", "Reception, 41, 14-22, 70")
	v.call("POST /api/integrations/tripleseat/pause", `{"reason":"test"}`)
	respond()
	v.editFacts(`{"start":%q,"guestCount":64}`, v.hour(40, 14).Format(time.RFC3339))
	v.wantHarmless(v.sim.TakeChanges())
	v.call("POST /api/integrations/tripleseat/resume", "")
	v.advanceTo(v.now().Add(10 * time.Minute))
	v.wantWedding(v.startAt(40, 14), `"guestCount":64`, "!otherValue")
	v.wantBooking("71", "Reception, 40, 14-22, 64")
}

func TestAReadTellsAnEchoFromAReturnToItsValue(t *testing.T) {
	t.Parallel()
	for _, returns := range []bool{false, true} {
		t.Run(fmt.Sprint(returns), func(t *testing.T) {
			t.Parallel()
			v := openLinkedVenue(t, 14, 22)
			v.editFacts(`{"guestCount":70}`)
			v.moveCeremony(41, 14)
			hooks, day, guests := v.sim.TakeChanges(), 42, 80
			v.editFacts(`{"guestCount":80}`)
			v.moveCeremony(42, 14)
			v.wantHarmless(slices.Concat(hooks, v.sim.TakeChanges()))
			if returns {
				hooks, day, guests = v.staff(41, 14, 22, 70), 41, 70
			}
			v.sim.FailReads(http.StatusServiceUnavailable)
			v.wantHarmless(hooks)
			v.sim.FailReads(0)
			v.advanceTo(v.now().Add(10 * time.Minute))
			v.wantWedding(v.startAt(day, 14), fmt.Sprint(`"guestCount":`, guests))
			v.wantBooking("71", fmt.Sprintf("Reception, %d, 14-22, %d", day, guests))
		})
	}
}

func TestADeadLetteredReadIsShownToThePlanner(t *testing.T) {
	t.Parallel()
	v := openLinkedVenue(t, 14, 22)
	outdated := v.staff(40, 15, 22, 64)
	v.staff(40, 16, 22, 64)
	v.sim.FailReads(http.StatusBadRequest)
	v.sendWebhooks(v.sim, outdated...)
	v.wantRowTexts("w1", "tripleseat", `"state":"failed","reason":"http_400"`)
	v.sim.FailReads(0)
	v.sendWebhooks(v.sim, outdated...)
	v.wantWedding(v.startAt(40, 16))
	v.wantRowTexts("w1", "tripleseat", `"state":"delivered"`)
}

func TestAnErasureRemovesAWaitingWebhook(t *testing.T) {
	t.Parallel()
	v := openLinkedVenue(t, 14, 22)
	v.call("POST /api/integrations/tripleseat/pause", `{"reason":"test"}`)
	v.sendWebhooks(v.sim, v.edit(func(e *vendors.TripleseatEvent) { e.Name, e.Guests = "Ask ida@flowers.test", 90 })...)
	v.sendWebhooks(v.sim, v.edit(func(e *vendors.TripleseatEvent) { e.Name, e.Status = "Ask uma@cakes.test", "PROSPECT" })...)
	v.call("POST /api/people/erase", `{"person":"ida@flowers.test"}`)
	v.wantTexts("the log", v.everythingStored(), "!ida@")
	v.wantRowTexts("w1", "tripleseat", `"state":"pending"`) // for the other webhook
}

func TestADeletedBookingStaysCancelled(t *testing.T) {
	t.Parallel()
	v := openLinkedVenue(t, 14, 22)
	v.sim.FailReads(http.StatusServiceUnavailable)
	confirmed := v.setStatus("DEFINITE")[0]
	for _, hook := range []vendors.Webhook{confirmed, {Type: "DELETE_EVENT", Data: confirmed.Data}} {
		v.Do(func() {
			_, err := v.sim.Send(t.Context(), v.URL()+"/api/webhooks/tripleseat/tripleseat", hook)
			v.must(err)
		})
	}
	v.advanceTo(v.now().Add(time.Minute))
	v.wantPublished("booking.cancelled")
	v.wantRowTexts("w1", "venue", `"state":"booking_cancelled"`)
}

func TestAskingAgainChangesAnEditedStartBack(t *testing.T) {
	t.Parallel()
	v := openLinkedVenue(t, 14, 22)
	v.staff(40, 12, 22, 64)
	v.editFacts(`{"guestCount":70}`)
	v.wantWedding("otherValue")
	v.step("POST w1/recipients/tripleseat/ask", "")
	v.wantBooking("71", "Reception, 40, 14-22, 70")
	v.wantWedding(v.startAt(40, 14), "!otherValue")
	v.wantRowTexts("w1", "tripleseat", `"state":"delivered"`)
}

func TestABookingThatItsVenueConfirmsLosesThePlannersMark(t *testing.T) {
	t.Parallel()
	v := openLinkedVenue(t, 14, 22)
	v.emit("supplier:dashboard:mill", "booking.cancelled", 0, `"coupleId":"w1"`)
	v.wantBooking("71", "[Cancelled] Reception, 40, 14-22, 64")
	v.sendWebhooks(v.sim, v.setStatus("DEFINITE")...)
	v.advanceTo(v.now().Add(time.Minute))
	v.wantBooking("71", "Reception, 40, 14-22, 64")
}
