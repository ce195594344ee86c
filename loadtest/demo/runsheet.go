package demo

import (
	"encoding/json"
	"fmt"
	"net/http"
	"strings"
	"time"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/loadtest/internal/must"
	"github.com/wedsync/wedsync/loadtest/vendors"
)

// The wedding that has a run sheet, and its photographer. It is not Amélie's, because the items would follow each of her date
// changes, and add messages to the scenes that count them.
const (
	itemizedWedding = "/api/weddings/cpl_4Kd9n"
	photographer    = "photographer"
	herDashboard    = "supplier:dashboard:" + photographer
)

// ownTime moves a ceremony, and checks that the photographer's mail and invitation have her own time.
func (s *stage) ownTime() {
	in, secrets := s.mailbox(supplier{photographer, "Pia"})
	in.Limits.Unpaced = true
	s.connect(in, secrets)
	s.route(photographer, "supplier:dashboard:{supplierId}", "timeline.updated", in.ID)
	changes := 0
	change := func(method, path, body string) vendors.Receipt {
		s.call(method, path, json.RawMessage(body), nil)
		changes++
		events := s.events.await(s.Ctx, "the change is published", changes, func(e event.Event) bool {
			return e.Channel == herDashboard && e.Source != event.SystemSource
		})
		got := s.delivered(system{"email", in.ID, "Pia"}, events[changes-1].ID)
		s.Until("the wedding has noted Pia's mail", 100*time.Millisecond, func() bool { // her next mail compares her times with it
			rows := s.rows(itemizedWedding)
			return len(rows) == 1 && rows[0].State == "delivered"
		})
		return got[0]
	}
	change(http.MethodPost, "/api/channels/"+herDashboard+"/publish", fmt.Sprintf(`{"id":"demo-items-1","type":"timeline.updated",
		"payload":{"coupleId":"cpl_4Kd9n","coupleName":"Noor & Ivo","venue":"Old Mill","ceremonyTime":"%d-06-26T15:00:00+02:00"}}`, s.year()))
	s.story.begin("At Noor & Ivo's wedding, Pia the photographer starts 90 minutes before the ceremony")
	change(http.MethodPatch, itemizedWedding+"/schedule",
		`{"items":{"first-look":{"title":"First look","after":"ceremony","offset":-90,"duration":45,"participants":["`+photographer+`"]}}}`)
	s.story.begin("The planner moves that ceremony from 15:00 to 16:00 too")
	got := change(http.MethodPatch, itemizedWedding+"/schedule", `{"items":{"ceremony":{"title":"Ceremony","time":"16:00"}}}`)
	s.checkOwnTime(got, time.Date(s.year(), time.June, 26, 12, 30, 0, 0, time.UTC))
	s.answer(got, "confirm") // or else she would be reminded
}

func (s *stage) checkOwnTime(r vendors.Receipt, start time.Time) {
	const want = "First look: 14:30 (was 13:30)"
	message, _ := letterOf(r)
	if !strings.Contains(message.Subject, want) {
		must.Failf("the photographer's mail has the subject %q, want %q in it", message.Subject, want)
	}
	s.story.step("Pia's mail leads with her own time: %q", message.Subject)
	if invitation, _ := vendors.InvitationOf(r); !invitation.Start.Equal(start) {
		must.Failf("the photographer's invitation starts at %s, want %s", invitation.Start, start)
	}
	s.story.step("Her invitation starts at 14:30, when she does")
}
