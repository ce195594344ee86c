package node_test

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/registry"
	"github.com/wedsync/wedsync/actors/wedding/answers"
	"github.com/wedsync/wedsync/actors/wedding/facts"
	"github.com/wedsync/wedsync/actors/wedding/runsheet"
	"github.com/wedsync/wedsync/actors/wedding/tracking"
)

// addBaker adds a supplier whose contact has a role, through another wedding.
func (a agency) addBaker(id string) {
	a.t.Helper()
	a.call("PATCH /api/weddings/other", `{"guestCount":20}`)
	a.call("PUT /api/weddings/other/participants/"+id, `{"role":"Pâtissier","email":"%s@cakes.test"}`, id)
}

func (a agency) setContactRole(id, role string) {
	a.t.Helper()
	a.call("PATCH /api/contacts/"+registry.ContactID(facts.Owner{facts.SupplierVar: id}), `{"role":%q}`, role)
}

// confirmLastMail checks that a supplier has an unconfirmed mail with some texts, and confirms it.
func (a agency) confirmLastMail(id string, texts ...string) {
	a.t.Helper()
	a.advanceTo(a.now().Add(time.Minute))
	mails := a.mailsTo(id + "@cakes.test")
	if len(mails) == 0 {
		a.t.Fatalf("%s has no mail", id)
	}
	a.wantTexts("the last mail to "+id, mails[len(mails)-1], texts...)
	a.wantState(id, tracking.Delivered)
	a.answer(id, answers.Answer{Via: "link"})
}

func TestARoleFollowsTheContact(t *testing.T) {
	t.Parallel()
	a := openStudio(t)
	a.call("PUT /api/weddings/w1/schedule/cake", `{"title":"Stack tiers","time":"11:00","roles":["patissier"]}`)
	a.call("PUT /api/weddings/w1/schedule/bar", `{"title":"Brew coffee","time":"12:00","roles":["barista"]}`)
	for _, id := range []string{"added", "implied", "given"} {
		a.addBaker(id)
	}
	a.call("PUT /api/weddings/w1/participants/added?notify=true", `{}`)
	a.call("PUT /api/weddings/w1/participants/given?notify=true", `{"role":"driver"}`)
	a.call("POST /api/channels/supplier:dashboard:implied/publish", `{"type":"timeline.updated","payload":{"coupleId":"w1","ceremonyTime":%q}}`, a.day(40))
	a.confirmLastMail("added", "Stack tiers")
	a.confirmLastMail("implied", "Stack tiers")
	a.confirmLastMail("given", "Boathouse")

	a.call("PUT /api/weddings/w1/participants/added", "%s", a.get("weddings/w1/participants/added").text)
	a.wantState("added", tracking.StateConfirmed)
	for _, id := range []string{"added", "implied", "given"} {
		a.setContactRole(id, "barista")
	}
	a.confirmLastMail("added", "Brew coffee")
	a.confirmLastMail("implied", "Brew coffee")
	if role := a.wantState("given", tracking.StateConfirmed).Role; role != "driver" {
		t.Errorf("the given role has become %q", role)
	}
	a.wantTexts("the warnings", a.get("weddings/w1/schedule").text, "Nobody is hired as patissier")

	a.call("DELETE /api/weddings/w1/participants/added", "")
	a.call("DELETE /api/weddings/w1/participants/implied", "")
	a.wantTexts("the problems", a.get("weddings/w1").text, "role:barista")
}

func TestAMergeKeepsASecondRole(t *testing.T) {
	t.Parallel()
	for role, want := range map[string]int{"barista": 2, "PATISSIER": 1} {
		t.Run(role, func(t *testing.T) {
			t.Parallel()
			a := openStudio(t)
			a.call("PUT /api/weddings/w1/participants/bo", `{"role":"Pâtissier","email":"bo@cakes.test"}`)
			a.call("PUT /api/weddings/w1/schedule/first", `{"title":"Tune up","time":"11:00","roles":["band"]}`)
			a.confirmLastMail("bo", "Boathouse")
			a.call("PATCH /api/weddings/w2", `{"couple":"Sam & Noor","start":%q}`, a.day(40))
			a.call("PUT /api/weddings/w2/schedule/first", `{"title":"Grind beans","time":"10:00","roles":[%q]}`, role)
			a.call("PUT /api/weddings/w2/schedule/bar", `{"title":"Brew coffee","time":"12:00","roles":[%q]}`, role)
			a.call("PUT /api/weddings/w2/participants/bo", `{"role":%q}`, role)
			a.call("POST /api/weddings/w1/merge", `{"duplicate":"w2"}`)
			a.confirmLastMail("bo", "Boathouse", "Grind beans", "Brew coffee")
			if got := len(a.wedding().Participants.Active()); got != want {
				t.Errorf("got %d participants, want %d", got, want)
			}
		})
	}
}

func TestALineMeansTheSamePastedAndPublished(t *testing.T) {
	t.Parallel()
	a := openStudio(t)
	a.call("PUT /api/weddings/w1/participants/bo", `{"email":"bo@cakes.test"}`)
	lines := []string{"10:00 am Amber's hair", "2:45-3:15 p.m. Toasts", "16:00 am See", "16.30 Uhr Kaffee", "7 pm - Supper", "12:30 AM Taxis"}
	const want = "10:00+0 0 Amber's hair, 14:45+0 30 Toasts, 16:00+0 0 am See, 16:30+0 0 Kaffee, 19:00+0 0 Supper, 00:30+1 0 Taxis"
	check := func(how string, r reply) {
		var sheet runsheet.RunSheet
		a.must(event.Decode([]byte(r.text), &sheet))
		var items []string
		for _, item := range sheet.Items {
			if item.ID != facts.Ceremony {
				items = append(items, fmt.Sprintf("%s%+d %d %s", item.Time, item.Day, item.Duration, item.Title))
			}
		}
		if got := strings.Join(items, ", "); got != want {
			t.Errorf("%s: got %s", how, got)
		}
	}
	check("pasted", a.call("POST /api/weddings/w1/draft/items", `{"text":%q}`, strings.Join(lines, "\n")))
	a.call("DELETE /api/weddings/w1/draft", "")
	a.call("PATCH /api/weddings/w1", `{"schedule":["%s"]}`, strings.Join(lines, `","`))
	check("published", a.get("weddings/w1/schedule"))
	a.confirmLastMail("bo", "14:45", "19:00")
	for text, reason := range map[string]string{"4": "write 04:00 or 16:00", "3:30": "write 03:30 or 15:30", "13 pm": "not a time of day"} {
		a.wantRefusal(422, reason, "PUT /api/weddings/w1/schedule/tea", `{"title":"Tea","time":"`+text+`"}`)
	}
}
