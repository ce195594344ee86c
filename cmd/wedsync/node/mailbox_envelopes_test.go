package node_test

import (
	"strings"
	"testing"
	"time"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/wedding/answers"
	"github.com/wedsync/wedsync/actors/wedding/tracking"
	"github.com/wedsync/wedsync/loadtest/imaptest"
)

// separateMail returns a supplier's mail that answers nothing. Its link only resembles one of ours.
func separateMail(from, subject string, fields ...string) string {
	fields = append(fields, "From: "+from+"@suppliers.test", "Subject: "+subject)
	return strings.Join(fields, "\r\n") + "\r\n\r\nMy diagnosis is at https://clinic.test/c/dzE.AQ1hYmNkZWZnaGlqaw\r\n"
}

func TestMailboxKeepsOnlyTheEnvelopeOfASeparateMail(t *testing.T) {
	t.Parallel()
	m := openMailroom(t)
	m.hire("marker", "rosa", "ivo", "away")
	for id, days := range map[string]int{"next": 40, "past": -3} {
		m.call("PATCH /api/weddings/"+id, `{"couple":%q,"start":%q}`, id, m.day(days))
		m.call("PUT /api/weddings/"+id+"/participants/rosa", `{}`)
	}
	m.must(m.provider.Deliver(imaptest.Inbox, []byte(separateMail("rosa", "Before she was hired")), time.Now().Add(-day)))
	m.setAccount()
	unthreaded := strings.NewReplacer("In-Reply-To:", "X-A:", "References:", "X-B:").Replace(imaptest.Reply(m.sent["ivo"], "Our drummer is ill"))
	m.provider.Put(imaptest.Inbox, separateMail("rosa", "Yes"), separateMail("away", "Closed in August", "Precedence: bulk"),
		separateMail("stranger", "Cheap marquees"), unthreaded)
	m.settle()

	m.wantRemarks("rosa", "Yes")
	m.wantState("rosa", tracking.Delivered)
	m.wantTexts("her next wedding", m.get("weddings/next/remarks").text, `"subjectOnly":true`, `"unclear":true`, `"by":"rosa@suppliers.test"`)
	m.wantTexts("her past wedding", m.get("weddings/past/remarks").text, "!rosa")
	m.wantTexts("the mail that quotes his link", m.lastRemark("ivo").Text, "Our drummer is ill")
	m.wantTexts("the kind of a newsletter", m.lastRemark("away").Kind, answers.RemarkAutomatic)
	m.wantTexts("the log", m.everythingStored(), "Closed in August", "!diagnosis", "!marquees", "!Before she was hired")
	if notices := m.events(event.PlannerChannel + "next"); len(notices) > 0 {
		t.Errorf("the planner is sent %s", notices[0].Payload)
	}

	const person = `{"person":"away@suppliers.test"}`
	_, exported := m.try("POST /api/people/data", person)
	m.wantTexts("the export", exported, "Closed in August")
	m.call("POST /api/people/erase", person)
	m.provider.MoveAll(imaptest.Inbox, imaptest.Archive)
	m.settle()
	m.wantRemarks("rosa", "Yes")
	m.wantTexts("the remarks after the erasure", m.get("weddings/w1/remarks").text, "!Closed in August")
}

func TestMailboxSkipsMailFromBeforeItsSenderWasErased(t *testing.T) {
	t.Parallel()
	m := openMailroom(t)
	m.hire("marker", "rosa", "ivo")
	for name, text := range map[string]string{"rosa": "I am moving to Ghent", "ivo": "Our drummer is ill"} {
		m.must(m.provider.Deliver(imaptest.Inbox, []byte(imaptest.Reply(m.sent[name], text)), m.now().Add(-time.Minute)))
	}
	m.call("POST /api/people/erase", `{"person":"rosa@suppliers.test"}`)
	m.call("PUT /api/weddings/w1/participants/rosa", `{"email":"rosa@suppliers.test"}`)
	m.must(m.provider.Deliver(imaptest.Inbox, []byte(imaptest.Reply(m.sent["rosa"], "Glad to be back")), m.now().Add(time.Minute)))
	m.setAccount()
	m.settle()
	m.wantTexts("the log", m.everythingStored(), "Our drummer is ill", "Glad to be back", "!Ghent")
}

func TestMailboxOfTheInstallationShowsAgenciesNoSubjects(t *testing.T) {
	t.Parallel()
	m := openMailroom(t)
	m.hire("marker", "rosa")
	for id, query := range map[string]string{"told": "?notify=true", "silent": "?notify=false"} {
		m.call("PATCH /api/agencies/"+id, `{"name":%q}`, id)
		m.call("PUT /api/weddings/"+id+"/agency", `{"agency":%q}`, id)
		m.call("PATCH /api/weddings/"+id, `{"couple":%q,"start":%q}`, id, m.day(30))
		m.call("PUT /api/weddings/"+id+"/participants/rosa"+query, `{}`)
	}
	m.awaitRowOf("told", tracking.Delivered)
	m.setAccount()
	m.provider.Put(imaptest.Inbox, separateMail("rosa", "Overdue invoice"))
	m.settle()
	m.wantRemarks("rosa", "Overdue invoice")
	m.wantTexts("an agency that has mailed her", m.get("agencies/told/data").text, `"withheld":true`, "!Overdue")
	m.wantTexts("an agency that has not", m.get("weddings/silent/remarks").text, "!rosa")
}

func TestMailboxBacklogDoesNotReopenALaterAnswer(t *testing.T) {
	t.Parallel()
	m := openMailroom(t)
	m.hire("marker", "rosa", "ivo")
	m.provider.Put(imaptest.Inbox, separateMail("rosa", "Parking"), separateMail("ivo", "Stage"))
	m.call("POST /api/weddings/w1/recipients/rosa/confirm", `{}`)
	m.setAccount()
	m.settle()
	m.wantRemarks("rosa", "Parking")
	if rosa, ivo := m.row("rosa"), m.row("ivo"); rosa.Unread != 0 || ivo.Unread != 1 {
		t.Errorf("unread: %d of the supplier who has answered since, and %d of the other", rosa.Unread, ivo.Unread)
	}
}
