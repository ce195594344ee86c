package node_test

import (
	"fmt"
	"mime"
	"net/mail"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/event/origin"
)

const (
	piasMailbox = "pia@studio.test"
	w1Channel   = "couple:updates:w1"
)

// openWithTeam returns a studio with two suppliers, who have been introduced to w1. It also returns the systems of pia and of the product.
func openWithTeam(t *testing.T) (a agency, pia, product *receiver) {
	t.Helper()
	a = openStudio(t)
	pia, product = a.receiverOf("pia"), a.receiver("product", w1Channel, `"everybody":true`)
	a.engage("w1", "photos", "pia")
	a.engage("w1", "band", "dj")
	pia.news()
	return a, pia, product
}

// requests returns the types and the payloads of the calls since the last time.
func (r *receiver) requests() (all []string) {
	for _, c := range r.news() {
		all = append(all, fmt.Sprint(c.Type, " ", c.Data))
	}
	return all
}

func (a agency) subjectsTo(address string) (all []string) {
	for _, text := range a.mailsTo(address) {
		m, err := mail.ReadMessage(strings.NewReader(text))
		a.must(err)
		subject, err := new(mime.WordDecoder).DecodeHeader(m.Header.Get("Subject"))
		a.must(err)
		all = append(all, subject)
	}
	return all
}

func TestAllWaysGiveEachRecipientTheSame(t *testing.T) {
	t.Parallel()
	type arrivals struct{ requests, subjects []string }
	play := func(channel, note string) arrivals {
		a, pia, _ := openWithTeam(t)
		later := strings.Replace(a.day(40), "T14", "T16", 1)
		for _, c := range []struct{ patch, eventType, fields string }{
			{`"start":"` + later + `"`, "timeline.updated", `"ceremonyTime":"` + later + `"`},
			{`"guestCount":70`, "guest_count.changed", `"guestCount":70`},
			{`"place":"Pier 4"`, "timeline.updated", `"venue":"Pier 4"`},
			{`"start":"` + a.day(47) + `"`, "wedding.date_changed", `"ceremonyTime":"` + a.day(47) + `"`},
			{`"status":"cancelled"`, "wedding.cancelled", `"reason":"private"`},
			{`"status":"planned"`, "wedding.date_changed", `"ceremonyTime":"` + a.day(47) + `","status":"planned"`},
		} {
			if channel == "" {
				a.step("PATCH w1", `{%s,"note":%q}`, c.patch, note)
			} else {
				a.emit(channel, c.eventType, 0, `"coupleId":"w1",%s,"notes":%q`, c.fields, note)
			}
			a.advanceTo(a.now().Add(time.Minute))
		}
		a.wantMailsTo(piasMailbox, 7, note)
		a.wantTexts("the cancellation's mail", a.mailsTo(piasMailbox)[5], "ancelled", note, "!private")
		a.wantNoDeadLetters()
		return arrivals{pia.requests(), a.subjectsTo(piasMailbox)}
	}
	for note, channels := range map[string][]string{"": {w1Channel, "form:details:1", "supplier:dashboard:dj"}, "Bring boots": {w1Channel}} {
		want := play("", note)
		if len(want.requests) != 6 {
			t.Fatalf("six patches have caused the requests %q", want.requests)
		}
		if moved, revived := want.requests[3], want.requests[5]; strings.Contains(moved, "status") || !strings.Contains(revived, "planned") {
			t.Errorf("a move is %q, and the undoing of a cancellation %q; only the latter should have a status", moved, revived)
		}
		for _, channel := range channels {
			if got := play(channel, note); !slices.Equal(got.requests, want.requests) || !slices.Equal(got.subjects, want.subjects) {
				t.Errorf("on %s, the changes cause\n%q\nbut by PATCH they cause\n%q", channel, got, want)
			}
		}
	}
}

func TestAChangeIsPassedOnAtOnceAndKeepsItsCause(t *testing.T) {
	t.Parallel()
	a, _, _ := openWithTeam(t)
	a.call("POST /api/channels/"+w1Channel+"/publish", `{"id":"e1","type":"guest_count.changed","payload":{"guestCount":70,"notes":"Aunt Vi"}}`)
	a.Settle()
	a.wantMailsTo(piasMailbox, 2, "70", "Aunt Vi")
	causes, all := a.events(w1Channel), a.events("supplier:dashboard:pia")
	cause, got := causes[len(causes)-1], all[len(all)-1]
	sameSender := got.PublishedBy() == cause.PublishedBy() && origin.ChangedBy(got) == origin.ByAPI
	if !sameSender || got.CorrelationID != cause.CorrelationID || got.Stamp().Accepted != cause.Stamp().Accepted || got.Intent.Cause.ID != "e1" {
		t.Errorf("%+v is passed on as %+v", cause, got)
	}
	a.wantTexts("the status", a.get("events/e1?channel="+w1Channel).text, `"settled":true`, "pia-crm", "supplier:dashboard:dj")
}

func TestOnlyTheCouplesNotesTravel(t *testing.T) {
	t.Parallel()
	a, pia, product := openWithTeam(t)
	dashboards := a.receiver("dashboards", "supplier:dashboard:*", `"everybody":true`)
	dashboards.news()
	a.emit(w1Channel, "timeline.updated", 0, `"notes":"Gate 4"`)
	if got := dashboards.requests(); len(got) != 2 {
		t.Errorf("the system for all dashboards has got %q, want the note for each supplier", got)
	}
	a.wantMailsTo(piasMailbox, 2, "Gate 4")
	a.wantTexts("a note alone", fmt.Sprint(pia.requests()), "Gate 4")
	product.news()

	a.emit("supplier:dashboard:dj", "guest_count.changed", 0, `"coupleId":"w1","guestCount":70,"notes":"Your fee"`)
	a.wantTexts("another supplier's note", fmt.Sprint(pia.requests()), "70", "!Your fee")
	a.wantTexts("the couple's channel", fmt.Sprint(product.requests()), "70", "!Your fee")
	a.wantMailsTo(piasMailbox, 3, "70", "!Your fee")
}

func TestAProductMayAlsoTellEachSupplier(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		first, fields   string
		requests, mails int
	}{
		{w1Channel, "", 1, 1},
		{w1Channel, `,"notes":"Two more chairs"`, 2, 2},
		{"supplier:dashboard:dj", "", 1, 1},
		{"supplier:dashboard:dj", `,"notes":"Two more chairs"`, 1, 1},
	} {
		a, pia, _ := openWithTeam(t)
		const change = `{"type":"guest_count.changed","payload":{"coupleId":"w1","guestCount":70%s}}`
		a.call("POST /api/channels/"+c.first+"/publish", change, "")
		a.advanceTo(a.now().Add(time.Second))
		a.call("POST /api/channels/supplier:dashboard:pia/publish", change, c.fields)
		if got := pia.requests(); len(got) != c.requests || strings.Contains(got[len(got)-1], "chairs") != (c.fields != "") {
			t.Errorf("after %s, with {%s}, the requests are %q", c.first, c.fields, got)
		}
		a.wantMailsTo(piasMailbox, 1+c.mails)

		a.call("POST /api/channels/supplier:dashboard:pia/publish", change, "") // the product insists
		if got := pia.requests(); len(got) != 1 {
			t.Errorf("after %s, a later repeat causes the requests %q", c.first, got)
		}
	}
}

func TestAnOrdinaryChangeCausesNoRepair(t *testing.T) {
	t.Parallel()
	a, pia, _ := openWithTeam(t)
	repairs := func() int { return len(a.events(event.RemindersChannel + "w1")) }
	introductions := repairs()
	for guests := 70; guests < 75; guests++ {
		a.call("POST /api/channels/"+w1Channel+"/publish", `{"type":"guest_count.changed","payload":{"guestCount":%d}}`, guests)
	}
	if got := pia.requests(); len(got) != 5 || repairs() != introductions || len(a.wedding().Unrouted) > 0 {
		t.Errorf("the requests are %q, with %d repairs; the wedding awaits %v", got, repairs()-introductions, a.wedding().Unrouted)
	}
}
