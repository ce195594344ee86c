package demo

import (
	"encoding/json"
	"net/http"
	"strings"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/loadtest/internal/must"
	"github.com/wedsync/wedsync/loadtest/vendors"
)

// form is scene 5. A guest's form reaches the supplier who works on its wedding, and no other.
func (s *stage) form() {
	const formType, stranger, answer = "form.submitted", "florist-email", "No photos of the children"
	must.Do(s.Node.Map(s.Ctx, event.Mapping{
		ID: "forms", Pattern: "form:response:{formId}", Targets: []event.Target{{Participants: true}, {Integration: stranger}},
	}))
	s.route("pias-forms", herDashboard, formType, photographer+"-email")

	s.story.begin("A guest of Noor & Ivo submits a form. Its mapping names the wedding's participants, and Flora's mail")
	var result struct {
		Deliveries []struct{ Integration, Reason string }
	}
	s.call(http.MethodPost, "/api/channels/form:response:rsvp/publish?wait=30s", json.RawMessage(
		`{"id":"demo-form-1","type":"`+formType+`","payload":{"coupleId":"cpl_4Kd9n","guestCount":2,"wishes":"`+answer+`"}}`), &result)
	s.events.await(s.Ctx, "Pia's dashboard shows the form", 1, func(e event.Event) bool { return e.Channel == herDashboard && e.Type == formType })
	s.story.step("Pia works on that wedding, so her dashboard shows it live")
	s.Receipts.await(s.Ctx, "Pia gets the form by mail", 1, func(r vendors.Receipt) bool {
		return mailTo(supplier{id: photographer}.address())(r) && strings.Contains(unfolded(r), answer)
	})
	s.story.step("Her own mapping sends it to her mailbox: %q", answer)

	reasons := map[string]string{}
	for _, d := range result.Deliveries {
		reasons[d.Integration] = d.Reason
	}
	if reasons[stranger] != event.ReasonOther {
		must.Failf("the form's deliveries are %v, want Flora's skipped as %s", result.Deliveries, event.ReasonOther)
	}
	s.story.step("Flora does not work on it, so her mail is skipped as %s", event.ReasonOther)
}
