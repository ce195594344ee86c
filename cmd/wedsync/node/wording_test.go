package node_test

import (
	"net/http"
	"slices"
	"testing"
	"time"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/wedding/answers"
	"github.com/wedsync/wedsync/actors/wedding/facts"
)

// hireHarpist adds a supplier who plays after the ceremony at 14:00. It returns a function that makes a request, and checks the one mail
// that follows.
func (a agency) hireHarpist() func(request, body string, texts ...string) {
	a.t.Helper()
	a.call("PATCH /api/weddings/w1", `{"timeZone":"UTC","place":"Granary"}`)
	a.edit("PATCH"+scheduleURL, `{"items":{
		"harp": {"title":"Play for the guests","after":"ceremony","offset":120,"duration":90,"place":"Library","roles":["Harpist"]}}}`)
	mails := 0
	step := func(request, body string, texts ...string) {
		a.t.Helper()
		if status, text := a.try(request, "%s", body); status >= http.StatusMultipleChoices {
			a.t.Fatalf("%s: %d %s", request, status, text)
		}
		mails++
		a.wantMail(mails, texts...)
		a.advanceTo(monday.Add(time.Duration(mails) * day))
		a.answer("1", answers.Answer{Via: "link"})
	}
	step("PUT /api/weddings/w1/participants/1", `{"name":"Ines","role":"Harpist","email":"ines@crew.test"}`,
		". Wedding details. Your call time: 14:00", "T140000Z")
	return step
}

func TestAMessageOpensWithItsCause(t *testing.T) {
	t.Parallel()
	a := openStudio(t)
	step := a.hireHarpist()
	const item = "PATCH" + scheduleURL + "/harp"
	step(item, `{"place":"Terrace"}`, ". Play for the guests: Terrace (was Library)", "!(changed)")
	step(item, `{"duration":30}`, ". Play for the guests: 16:00–16:30 (was 16:00–17:30)")
	step(item, `{"title":"Prelude","offset":-60}`, ". Prelude: 13:00 (was Play for the guests, 16:00)", "LOCATION:Terrace (Granary)")

	a.call("PATCH /api/weddings/w1", `{"guestCount":66,"confirm":[]}`)
	step("PATCH /api/weddings/w1", `{"address":"4 Weir Walk"}`, ". Address: 4 Weir Walk", "!. Guests", "Guests: 66 (was 64)", `(Granary\, 4 Weir Walk)`)
	step("PATCH /api/weddings/w1", `{"guestCount":90}`, ". Guests: 90 (was 66)")
}

func TestAPostponementMarksNoHours(t *testing.T) {
	t.Parallel()
	a := openStudio(t)
	step := a.hireHarpist()
	step("PATCH /api/weddings/w1", `{"status":"postponed"}`, ". Wedding postponed", "!Play for the guests")

	a.call("PATCH /api/weddings/w1", `{"start":%q}`, a.day(90))
	a.wantMail(3, ". New date: ", ". Your call time: 14:00", "17:30  Play for the guests", "!(changed)", "!(was", "!More changes")
	changes := a.wedding().Book().Question("supplierId=1", monday).Changes
	if !slices.ContainsFunc(changes, func(c event.FactChange) bool { return c.Fact == facts.Start }) {
		t.Errorf("the call sheet's changes lack the date: %+v", changes)
	}
}
