package demo

import (
	"encoding/json"
	"fmt"
	"net/http"
	"strconv"
	"strings"
	"time"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/loadtest/internal/must"
	"github.com/wedsync/wedsync/loadtest/vendors"
)

// timeline is scene 1. The couple moves the ceremony, which updates the viewer, the photographer's CRM and the
// guests. At a wedding with a run sheet, the same move gives the photographer her own time.
func (s *stage) timeline() {
	s.story.begin("Amélie books the photographer for her ceremony at 15:00")
	const booking, id = "demo-booking-1", "demo-timeline-1"
	s.publish(dashboard, "booking.confirmed", booking, s.dated(`{
		"coupleId": "`+coupleID+`", "coupleName": "Amélie & Jonas", "venue": "Château de Vaux, Orangerie",
		"ceremonyTime": "YYYY-06-19T15:00:00+02:00",
		"schedule": [{"time": "13:30", "title": "First look"}, {"time": "15:00", "title": "Ceremony"}]}`))
	s.delivered(crm, booking)
	before := s.shootAt(s.dated("YYYY-06-19T15:00:00+02:00"))
	s.story.step("Studio Cloud's simulated bridge has created her record")

	s.story.begin("Amélie moves the ceremony from 15:00 to 16:00 on %s", updates)
	s.publish(updates, "timeline.updated", id, s.dated(`{
		"coupleId": "`+coupleID+`",
		"ceremonyTime": "YYYY-06-19T16:00:00+02:00", "previousCeremonyTime": "YYYY-06-19T15:00:00+02:00",
		"schedule": [{"time": "14:30", "title": "First look"}, {"time": "16:00", "title": "Ceremony"}],
		"notes": "Grandmother Odile needs step-free access."}`))
	s.story.step("Jonas sees it live")
	passedOn := s.passedOn(id, dashboard)
	s.story.step("The wedding has passed it on to %s, with her note", dashboard)
	s.delivered(crm, passedOn)
	s.story.step("Studio Cloud received it, signature verified")
	invitation, ok := vendors.InvitationOf(s.delivered(guests, passedOn)[0])
	if !ok || invitation.Method != "REQUEST" {
		must.Failf("the email has no iCalendar invitation")
	}
	s.story.step("The guests' email arrived over SMTP: %q with an invitation (METHOD %s, SEQUENCE %d)", invitation.Summary, invitation.Method, invitation.Sequence)
	s.compareShoots(before, s.shootAt(s.dated("YYYY-06-19T16:00:00+02:00")))
	s.ownTime()
}

// capacity is scene 2. A venue lowers its capacity by webhook. The couple sees the sanitized event, the caterer
// is notified, and the venue receives the new guest count.
func (s *stage) capacity() {
	sim := s.Vendors.VenueMaster
	post := func(what string, fault vendors.WebhookFault, want int) []byte {
		sim.Faults().SpoilWebhooks(fault)
		defer sim.Faults().SpoilWebhooks(vendors.WebhookFault{})
		sent := must.Get(sim.Send(s.Ctx, s.Node.URL+"/api/webhooks/venuemaster/"+venue, vendors.Webhook{ID: "vm-capacity-1", Type: "capacity.changed", Data: map[string]any{
			"venue_id": "ven_41", "venue_name": "Château de Vaux, Orangerie", "client_id": coupleID, "capacity": 110, "previous_capacity": 140,
			"reason": `Fire inspection: the <b onclick="steal()">west</b> door stays closed`,
		}}))[0]
		if sent.Status != want {
			must.Failf("%s got status %d, want %d: %s", what, sent.Status, want, sent.Body)
		}
		return sent.Body
	}

	s.story.begin("An impostor posts a webhook as VenueMaster, without the signing secret")
	var problem struct{ Code string }
	must.Do(json.Unmarshal(post("a webhook with a wrong signature", vendors.WebhookFault{WrongSignature: true}, http.StatusUnauthorized), &problem))
	s.story.step("Rejected: %d %s", http.StatusUnauthorized, problem.Code)

	s.story.begin("VenueMaster lowers the capacity from 140 to 110 with a signed webhook")
	post("VenueMaster's webhook", vendors.WebhookFault{}, http.StatusAccepted)
	s.story.step("Accepted: %d", http.StatusAccepted)
	change := s.events.await(s.Ctx, "the couple sees the capacity", 1, func(e event.Event) bool { return e.Type == "capacity.changed" })[0]
	var seen struct{ Reason string }
	must.Do(json.Unmarshal(change.Payload, &seen))
	if strings.ContainsAny(seen.Reason, "<>") || !strings.Contains(seen.Reason, "west") {
		must.Failf("the event that the couple sees was not sanitized: %q", seen.Reason)
	}
	s.story.step("Jonas sees it live, with the HTML removed: %q", seen.Reason)
	post("the duplicate webhook", vendors.WebhookFault{}, http.StatusOK)
	s.story.step("A duplicate of the webhook gets status %d and is not applied twice", http.StatusOK)
	if body := string(s.delivered(slack, change.ID)[0].Body); !strings.Contains(body, `"blocks"`) {
		must.Failf("the caterer's Slack got no Block Kit message: %s", body)
	}
	s.story.step("The caterer's Slack shows a Block Kit message")

	s.story.begin("Amélie sends the venue the new guest count: 104")
	const id = "demo-guests-1"
	s.publish(updates, "guest_count.changed", id, `{"coupleId":"`+coupleID+`","guestCount":104,"previousGuestCount":124}`)
	s.story.step("VenueMaster received it, signature verified: %s", s.delivered(location, id)[0].Body)
}

// cascade is scene 3. The wedding date changes for all suppliers while some vendors fail. An older change then arrives
// late.
func (s *stage) cascade() {
	s.story.begin("Amélie and Jonas move the wedding to 4 September")
	s.reach([]system{crm, location, phone.as("WhatsApp (template message)"), slack, guests}, s.move(1))
	s.outage()
	s.refusal()
	s.lateUpdate()
}

// moved returns the payload of the nth date change.
func (s *stage) moved(n int) string {
	return fmt.Sprintf(s.dated(`{"coupleId":%q,"coupleName":"Amélie & Jonas","venue":"Château de Vaux, Orangerie",
		"ceremonyTime":"YYYY-09-%02dT15:30:00+02:00","previousCeremonyTime":"YYYY-09-%02dT15:30:00+02:00"}`),
		coupleID, 3+n, 2+n)
}

// move publishes the nth date change, and returns its ID.
func (s *stage) move(n int) string { return s.moveWithNote(n, "") }

// moveWithNote is like move, and adds a note unless that is empty.
func (s *stage) moveWithNote(n int, note string) string {
	id, payload := "demo-date-"+strconv.Itoa(n), s.moved(n)
	if note != "" {
		payload = fmt.Sprintf(`{"notes":%q,%s`, note, strings.TrimPrefix(payload, "{"))
	}
	s.publish(milestone, "wedding.date_changed", id, payload)
	return id
}

// reach waits until the systems have received the events, and reports each system as soon as it has.
func (s *stage) reach(systems []system, events ...string) {
	what := "it"
	if len(events) > 1 {
		what = fmt.Sprintf("all %d, in order", len(events))
	}
	s.Parallel(len(systems), len(systems), func(i int) {
		s.delivered(systems[i], events...)
		s.story.step("%s received %s", systems[i].name, what)
	})
}

// outage makes the CRM respond with 503 five times in a row. Its deliveries stay pending and then arrive in
// order. Each has a note, because a write that only repeats the wedding would be skipped.
func (s *stage) outage() {
	s.story.begin("Studio Cloud goes down: its next 5 calls fail with 503. The date changes three more times")
	s.Vendors.StudioCloud.Faults().Add(vendors.Fault{Status: http.StatusServiceUnavailable, Times: 5})
	var events []string
	for n := 2; n <= 4; n++ {
		id := s.moveWithNote(n, fmt.Sprintf("The registry office has offered %d September.", 3+n))
		events = append(events, id)
		for _, other := range []system{location, phone, slack, guests} {
			s.delivered(other, id) // otherwise the next change could join this message
		}
	}
	s.story.step("VenueMaster, WhatsApp, Slack and Email received all %d meanwhile", len(events))
	opened := s.healths.await(s.Ctx, "the breaker opens", 1, func(h event.Health) bool { return h.Integration == studio && h.State == event.Open })[0]
	s.story.note("Studio Cloud's circuit breaker is open (%s); pending deliveries: %d", opened.Reason, opened.Waiting+int(opened.Parked))
	s.reach([]system{crm.as("A probe succeeds and the circuit breaker closes: Studio Cloud")}, events...)
	s.healths.await(s.Ctx, "the breaker closes", 1, func(h event.Health) bool {
		return h.Integration == studio && h.State != event.Open && h.Since.After(opened.Since)
	})
}

// refusal makes WhatsApp reject one message permanently. The message is dead-lettered, and replayed after the
// fix.
func (s *stage) refusal() {
	s.story.begin("WhatsApp no longer knows any message template (error 132001). The date changes again")
	restore := s.Vendors.WhatsApp.Faults().Add(vendors.Fault{Code: "132001"})
	defer restore()
	id := s.move(5)
	s.reach([]system{crm, location, slack, guests}, id)
	var dead struct {
		Items []struct {
			Seq    uint64
			Letter event.DeadLetter
		}
	}
	s.Until(whatsapp+" has a dead letter", 20*time.Millisecond, func() bool {
		s.call(http.MethodGet, "/api/dead-letters?integration="+whatsapp, nil, &dead)
		return len(dead.Items) > 0
	})
	letter := dead.Items[0].Letter
	if letter.Delivery.EventID != id {
		must.Failf("the dead letter is for the wrong event, %s", letter.Delivery.EventID)
	}
	s.story.note("The WhatsApp delivery moves to the dead letters: %s %s", letter.Reason, letter.Detail)
	restore()
	s.call(http.MethodPost, fmt.Sprintf("/api/dead-letters/%d/replay", dead.Items[0].Seq), nil, nil)
	s.reach([]system{phone.as("The templates are restored and the dead letter is replayed: WhatsApp")}, id)
}
