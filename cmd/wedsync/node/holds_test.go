package node_test

import (
	"encoding/json"
	"net/http"
	"testing"
	"time"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/loadtest/vendors"
)

// holdsIn returns the holds of the deliveries in a response.
func (a agency) holdsIn(path string) (all []event.Hold) {
	a.t.Helper()
	type list []struct{ Hold *event.Hold }
	var found struct{ Items, Deliveries list }
	a.must(json.Unmarshal([]byte(a.get(path).text), &found))
	for _, d := range append(found.Items, found.Deliveries...) {
		if d.Hold != nil {
			all = append(all, *d.Hold)
		}
	}
	return all
}

// wantHolds checks why two notes wait, in the list of pending deliveries and in their events' status.
func (a agency) wantHolds(first, second event.HoldReason, timed bool) {
	a.t.Helper()
	for name, all := range map[string][]event.Hold{
		"list":   a.holdsIn("deliveries/waiting"),
		"status": append(a.holdsIn("events/first"), a.holdsIn("events/second")...),
	} {
		if len(all) != 2 || all[0].Reason != first || all[1].Reason != second {
			a.t.Fatalf("the %s has the holds %+v, want %s and %s", name, all, first, second)
		}
		if h := all[0]; h.Since.IsZero() || h.Since.After(a.now()) || h.Until.After(a.now()) != timed || h.Remedy == "" {
			a.t.Errorf("at %v, the %s has the hold %+v", a.now(), name, h)
		}
	}
}

func TestAPendingDeliverySaysWhyItWaits(t *testing.T) {
	t.Parallel()
	a := openStudio(t)
	crm := a.sims.AnySystem
	a.connectSystem(crm, "pia", nil, "")
	fail := func(f vendors.Fault) {
		crm.Faults().Clear()
		crm.Faults().Add(f)
	}
	fail(vendors.Fault{Status: http.StatusInternalServerError, RetryAfter: event.Duration(10 * time.Minute)})
	for _, id := range []string{"first", "second"} {
		a.call("POST /api/channels/supplier:dashboard:pia/publish", `{"id":%q,"type":"note.added","payload":{}}`, id)
	}
	a.advanceTo(a.now().Add(5 * time.Second))
	a.wantHolds("retry", "order", true)

	a.call("POST /api/integrations/webhook/pause", `{"reason":"moving house"}`)
	a.wantHolds("paused", "paused", false)

	fail(vendors.Fault{Status: http.StatusServiceUnavailable})
	a.call("POST /api/integrations/webhook/resume", "")
	a.advanceTo(a.now().Add(time.Hour))
	a.wantHolds("breaker", "breaker", true)

	crm.Faults().Clear()
	a.advanceTo(a.now().Add(time.Hour))
	if all := append(a.holdsIn("deliveries/waiting"), a.holdsIn("events/second")...); len(all) > 0 {
		t.Errorf("after the outage, the holds are %+v", all)
	}
}

func TestThePlannerSeesWhyAMessageWaits(t *testing.T) {
	t.Parallel()
	a := openStudio(t)
	a.engage("w1", "baker", "tuva")
	planner := a.plannerPages()
	a.call("POST /api/integrations/email/pause", `{"reason":"unpaid invoice 17"}`)
	a.editFacts(`{"start":%q}`, a.day(41))
	a.wantTexts("the planner's page", planner("/wedding/w1", nil), "Message is held up", "Sending is stopped", "Waiting since", "!unpaid invoice")
	a.call("POST /api/integrations/email/resume", "")
	a.advanceTo(a.now().Add(time.Minute))
	a.wantTexts("the planner's page", planner("/wedding/w1", nil), "!Sending is stopped")
}

func TestAScheduledDeliveryShowsItsOwnHold(t *testing.T) {
	t.Parallel()
	a := openStudio(t)
	crm := a.sims.AnySystem
	a.connectSystem(crm, "pia", nil, "")
	a.call("PUT /api/mappings/slowly", `{"pattern":"supplier:notes:{supplierId}",`+
		`"targets":[{"integration":"webhook","quietHours":{"from":"00:00","to":"23:00","timeZone":"UTC"}}]}`)
	crm.Faults().Add(vendors.Fault{Status: http.StatusInternalServerError, RetryAfter: event.Duration(10 * time.Minute)})
	a.call("POST /api/channels/supplier:dashboard:pia/publish", `{"id":"first","type":"note.added","payload":{}}`)
	a.call("POST /api/channels/supplier:notes:pia/publish", `{"id":"second","type":"note.added","payload":{}}`)
	a.advanceTo(a.now().Add(5 * time.Second))
	a.wantHolds("retry", "scheduled", true)

	a.call("POST /api/integrations/webhook/pause", `{"reason":"moving house"}`)
	a.wantHolds("paused", "paused", false)
}

func TestThePlannerSeesOnlyEachAddressesOwnHold(t *testing.T) {
	t.Parallel()
	a := openStudio(t)
	a.route("rosa", event.Target{Integration: "email", Recipients: []string{rosaMail}, QuietHours: &event.QuietHours{From: "00:00", To: "23:00", TimeZone: "UTC"}})
	a.route("band", event.Target{Integration: "email", Recipients: []string{"ole@band.test"}, Digest: &event.Digest{Window: event.Duration(2 * time.Hour)}})
	a.call("PATCH /api/weddings/w1", `{"place":"Orangery"}`)
	a.advanceTo(a.now().Add(5 * time.Second))
	a.wantTexts("the planner's page", a.plannerPages()("/wedding/w1", nil), "6 May 23:00 UTC", "6 May 14:00 UTC", "!held up")
}
