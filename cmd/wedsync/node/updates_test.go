package node_test

import (
	"bytes"
	"encoding/json"
	"fmt"
	"mime"
	"net/http"
	"net/mail"
	"slices"
	"strings"
	"testing"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/wedding/answers"
	"github.com/wedsync/wedsync/actors/wedding/facts"
	"github.com/wedsync/wedsync/actors/wedding/messaging"
	"github.com/wedsync/wedsync/actors/wedding/readiness"
	"github.com/wedsync/wedsync/actors/wedding/tracking"
	"github.com/wedsync/wedsync/cmd/wedsync/internal/testnode"
	"github.com/wedsync/wedsync/cmd/wedsync/node"
)

// openStudio returns an agency with accounts for mail and SMS, and the wedding w1, which has no participants.
func openStudio(t *testing.T, change ...func(*node.Config)) agency {
	t.Helper()
	a := openAgency(t, append(change, func(c *node.Config) { c.Portal.Accounts = []string{"email", "sms"} })...)
	a.sims = a.StartVendors()
	a.account("email", "email", "")
	a.account("sms", "sms", "")
	a.call("PATCH /api/weddings/w1", `{"couple":"Noor & Sam","start":%q,"end":%q,"place":"Boathouse","room":"Deck","guestCount":64}`,
		a.day(40), strings.Replace(a.day(40), "T14", "T22", 1))
	return a
}

// wantMail checks that the subject or the source of the nth mail has each text, and none that begins with "!".
func (a agency) wantMail(n int, texts ...string) {
	a.t.Helper()
	raw := a.received(a.sims.Email, n).Body
	m, err := mail.ReadMessage(bytes.NewReader(raw))
	a.must(err)
	subject, err := new(mime.WordDecoder).DecodeHeader(m.Header.Get("Subject"))
	a.must(err)
	source := subject + strings.ReplaceAll(string(raw), "=\r\n", "")
	for _, text := range texts {
		if absent, ok := strings.CutPrefix(text, "!"); strings.Contains(source, absent) == ok {
			a.t.Errorf("mail %d (%s) fails %q", n, subject, text)
		}
	}
}

func (a agency) answer(supplier string, answer answers.Answer) {
	a.t.Helper()
	a.must(a.System.Weddings().Answer(a.t.Context(), "w1", "supplierId="+supplier, a.wedding().Version, answer))
	a.Settle()
}

// findings returns the kinds of the findings of all weddings, after the number of confirmations.
func (a agency) findings() string {
	a.t.Helper()
	var p readiness.Preflight
	_, text := a.try("GET /api/preflight?days=60", "")
	a.must(json.Unmarshal([]byte(text), &p))
	var all []string
	for _, w := range p.Weddings {
		all = append(all, fmt.Sprint(w.Confirmed, "/", w.People))
		for _, f := range w.Problems {
			all = append(all, f.Kind)
		}
	}
	return strings.Join(all, " ")
}

func (a agency) wantFindings(want string) {
	a.t.Helper()
	testnode.Expect(a.Node, "the findings "+want, func() (string, bool) { got := a.findings(); return got, got == want })
}

func TestASupplierIsIntroducedUpdatedAndReleased(t *testing.T) {
	t.Parallel()
	a := openStudio(t)
	a.wantFindings("0/0 no_participants")
	a.call("PUT /api/weddings/w1/participants/17", `{"name":"Tuva","email":"tuva@cakes.test"}`)
	a.wantMail(1, "Boathouse", "64", "method=REQUEST", "!Reminder", "!(was")
	a.awaitRow("17", inState(tracking.Delivered))
	a.answer("17", answers.Answer{Via: "link"})
	a.wantFindings("1/1")

	a.emit("couple:updates:w1", "guest_count.changed", 0, `"guestCount":71`)
	if row := a.row("17"); row.State == tracking.StateConfirmed {
		t.Errorf("after a change on the couple's channel: %+v", row)
	}
	a.wantMail(2, "Guests: 71 (was 64)")
	a.wantFindings("0/1 unconfirmed")

	token := a.token("17")
	a.call("DELETE /api/weddings/w1/participants/17", "")
	a.wantMail(3, "method=CANCEL")
	if _, ok := a.wedding().Former(token); !ok {
		t.Error("the old link is not recognized")
	}
	a.call("PUT /api/weddings/w1/participants/17", `{}`)
	a.wantMail(4, "method=REQUEST", "71", "!(was")
	a.wantFindings("0/1 unconfirmed")
}

func TestUpdatesAreSentUnlessTurnedOffOrFiltered(t *testing.T) {
	t.Parallel()
	a := openStudio(t)
	for supplier, types := range map[string][]string{"silent": nil, "picky": {"timeline.updated"}} {
		_, err := a.Registry.PutMapping(t.Context(), event.Mapping{
			ID: supplier, Pattern: "supplier:dashboard:" + supplier, Types: types, Targets: []event.Target{{Integration: "email", Recipients: []string{supplier + "@band.test"}}},
		})
		a.must(err)
	}
	a.call("PUT /api/weddings/w1/participants/silent?notify=false", `{}`)
	a.call("PUT /api/weddings/w1/participants/picky", `{}`)
	a.wantMail(1, "picky@band.test", "!Guests")
	a.awaitRow("picky", inState(tracking.Delivered))
	a.answer("picky", answers.Answer{Via: "link"})
	a.emit("couple:updates:w1", "guest_count.changed", 0, `"guestCount":9`)
	a.wantState("picky", tracking.StateConfirmed)
	a.wantState("silent", tracking.NotNotified)
	a.call("DELETE /api/weddings/w1/participants/silent", "")
	a.emit("couple:updates:w1", "timeline.updated", 0, `"venue":"Pier 4"`)
	a.wantMail(2, "picky@band.test", "Pier 4")
}

func TestAPostponementAndALostVenueAreAnnounced(t *testing.T) {
	t.Parallel()
	a := openStudio(t)
	a.call("PUT /api/weddings/w1/participants/17", `{"email":"tuva@cakes.test"}`)
	a.awaitRow("17", inState(tracking.Delivered))
	a.answer("17", answers.Answer{Via: "link"})
	if w := a.call("PATCH /api/weddings/w1", `{"status":"postponed"}`); !w.Postponed || w.Start != "" || w.End != "" || w.Status != facts.Planned {
		t.Errorf("got %s", w.text)
	}
	a.wantMail(2, "ostponed", "method=CANCEL")
	a.wantFindings("0/1 moved unconfirmed")
	a.answer("17", answers.Answer{Via: "link"})
	a.wantFindings("")

	if w := a.call("PATCH /api/weddings/w1", `{"start":%q,"place":null}`, a.day(50)); w.Postponed || w.Place+w.Room != "" || !strings.HasPrefix(w.End, a.day(50)[:10]) {
		t.Errorf("got %s", w.text)
	}
	a.wantMail(3, "to be announced", "method=REQUEST")
	a.wantFindings("0/1 unconfirmed")
	if status, text := a.try("PATCH /api/weddings/w1", `{"status":"postponed","start":%q}`, a.day(3)); status != http.StatusUnprocessableEntity {
		t.Errorf("a postponement with a date: %d %s", status, text)
	}
}

func TestASystemGetsWhatFollowsFromAChange(t *testing.T) {
	t.Parallel()
	a := openStudio(t)
	crm := a.ledger("crm", "supplier:dashboard:23")
	crm.setOpen()
	last := func(field string) (value any) {
		crm.mu.Lock()
		defer crm.mu.Unlock()
		for _, data := range crm.accepted {
			if data[field] != nil {
				value = data[field]
			}
		}
		return value
	}
	await := func(field, prefix string) {
		t.Helper()
		testnode.Expect(a.Node, field+" "+prefix, func() (any, bool) { return last(field), strings.HasPrefix(fmt.Sprint(last(field)), prefix) })
		a.awaitRow("crm", inState(tracking.Delivered))
	}
	a.call("PUT /api/weddings/w1/participants/23?notify=false", `{}`)
	a.wantState("crm", tracking.NotNotified)
	a.call("POST /api/weddings/w1/recipients/crm/ask", "")
	await("venue", "Boathouse")
	await("guestCount", "64")
	a.call("PATCH /api/weddings/w1", `{"start":%q}`, a.day(47))
	await("endTime", a.day(47)[:10])
	a.call("PATCH /api/weddings/w1", `{"place":"Pier 4"}`)
	await("cleared", "[room]")
}

func TestADeclineAndItsCommentLast(t *testing.T) {
	t.Parallel()
	a := openStudio(t)
	a.call("PUT /api/weddings/w1/participants/17", `{"email":"tuva@cakes.test"}`)
	a.awaitRow("17", inState(tracking.Delivered))
	a.answer("17", answers.Answer{Declined: true, Comment: "My oven is broken", Via: "link"})
	a.call("PATCH /api/weddings/w1", `{"guestCount":63}`)
	a.answer("17", answers.Answer{Via: "link"})
	if row := a.wantState("17", tracking.Declined); row.Unread != 2 || row.Remarks[0].Text != "My oven is broken" || a.get("weddings/w1").Unread != 2 {
		t.Errorf("got %+v", row)
	}
	a.call("POST /api/weddings/w1/remarks/read", `{"upTo":1,"row":"17"}`)
	a.wantFindings("0/1 replied declined")
	a.call("POST /api/weddings/w1/remarks/read", "")
	a.call("DELETE /api/weddings/w1/recipients/17/decline", "")
	a.wantFindings("0/1 unconfirmed")
	if status, text := a.try("DELETE /api/weddings/w1/recipients/17/decline", ""); status != http.StatusNotFound {
		t.Errorf("a second withdrawal: %d %s", status, text)
	}

	a.answer("17", answers.Answer{Via: "link"})
	a.must(a.System.Weddings().AddRemark(t.Context(), "w1", answers.Remark{Person: "supplierId=17", Kind: answers.RemarkReply, Text: "It broke again"}))
	a.wantFindings("0/1 replied")
	a.call("DELETE /api/weddings/w1/participants/17", "")
	if remarks := a.get("weddings/w1/remarks").text; !strings.Contains(remarks, "It broke again") || strings.Contains(remarks, "supplierId") {
		t.Errorf("after the removal: %s", remarks)
	}
}

func TestAYesFromAMistypedAddressDoesNotCount(t *testing.T) {
	t.Parallel()
	a := openStudio(t)
	a.call("PUT /api/weddings/w1/participants/17", `{"email":"tuve@cakes.test"}`)
	a.awaitRow("17", inState(tracking.Delivered))
	stranger := a.wedding().Signer().TokenAt("supplierId=17", "tuve@cakes.test")
	a.answer("17", answers.Answer{Via: "link"})
	a.call("PUT /api/weddings/w1/participants/17", `{"email":"tuva@cakes.test"}`)
	a.wantMail(2, "tuva@cakes.test", "method=REQUEST")
	a.wantFindings("0/1 unconfirmed")
	if _, _, err := a.wedding().Verify(stranger); err == nil {
		t.Error("the stranger's link still works")
	}
}

func TestAPostponedWeddingIsListedUnderTheDateThatPeopleExpect(t *testing.T) {
	t.Parallel()
	a := openStudio(t)
	a.call("PUT /api/weddings/w1/participants/17", `{}`)
	a.call("PATCH /api/weddings/w1", `{"start":%q}`, a.day(55))
	a.answer("17", answers.Answer{Via: answers.ViaPhone})
	a.awaitRow("archive", func(r messaging.Row) bool { return r.Delivered[facts.Start] == a.day(55) })
	a.call("PATCH /api/weddings/w1", `{"status":"postponed"}`)
	if _, text := a.try("GET /api/preflight?days=60", ""); !strings.Contains(text, `"movedFrom":"`+a.day(55)) {
		t.Errorf("got %s", text)
	}
}

func TestErasureCoversAContactsOtherAddresses(t *testing.T) {
	t.Parallel()
	a := openStudio(t, func(c *node.Config) { c.Contacts.Country = "DE" })
	a.call("PUT /api/weddings/w1/participants/17", `{"email":"tuva@cakes.test","mobile":"0160 5550001"}`)
	a.call("PUT /api/weddings/w1/participants/17", `{"mobile":"0160 5550002"}`)
	a.call("PUT /api/weddings/w1/participants/18", `{"email":"ole@band.test","mobile":"0160 5550001"}`)
	subject, err := a.System.Weddings().Subject(t.Context(), "", "tuva@cakes.test", "DE")
	a.must(err)
	covers := func(text string) bool {
		return slices.ContainsFunc(subject.All, func(who *event.DataSubject) bool { return who.In(text) })
	}
	if !covers("+491605550002") || covers("+491605550001") || covers("ole@band.test") {
		t.Errorf("the subjects are %+v", subject.All)
	}
}
