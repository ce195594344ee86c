package node_test

import (
	"net/url"
	"slices"
	"strings"
	"testing"

	"github.com/wedsync/wedsync/actors/wedding/answers"
	"github.com/wedsync/wedsync/actors/wedding/tracking"
	"github.com/wedsync/wedsync/loadtest/vendors"
)

// wantSMS checks that exactly n texts have been sent, and the last one as wantTexts does.
func (a agency) wantSMS(n int, texts ...string) {
	a.t.Helper()
	form, err := url.ParseQuery(string(a.received(a.sims.SMS, n).Body))
	a.must(err)
	a.wantTexts("the SMS", form.Get("Body"), texts...)
	if sent := len(a.sims.SMS.Received()); sent != n {
		a.t.Fatalf("%d texts were sent, want %d", sent, n)
	}
}

// wantAnswer checks the state of Rosa's row, and that her remarks are the given replies, which did not count.
func (a agency) wantAnswer(state tracking.State, incomplete ...string) {
	a.t.Helper()
	remarks := a.wantState("rosa", state).Remarks
	if !slices.EqualFunc(remarks, incomplete, func(r answers.Remark, text string) bool { return r.Kind == answers.RemarkIncomplete && r.Text == text }) {
		a.t.Fatalf("her remarks are %+v, want %q", remarks, incomplete)
	}
}

// planItem adds or changes an item of w1 that is for everybody.
func (a agency) planItem(title, at, note string) {
	a.t.Helper()
	a.call("PUT /api/weddings/w1/schedule/"+strings.ToLower(title), `{"title":%q,"time":%q,"place":"Hotel Post","note":%q}`, title, at, note)
}

// longNote fits in a mail, but not in an SMS.
var longNote = strings.Repeat("Use the side door. ", 18)

func TestOKConfirmsOnlyWhatTextsHaveSaid(t *testing.T) {
	t.Parallel()
	a := openStudio(t)
	a.planItem("Hair", "07:00", "")
	a.call("PUT /api/weddings/w1/participants/rosa", `{"name":"Rosa","mobile":%q}`, rosaPhone)
	a.wantSMS(1, "07:00 UTC Hair, Hotel Post", "!More details")
	a.text(rosaPhone, "ok")
	a.wantAnswer(tracking.StateConfirmed)

	a.planItem("Portraits", "12:00", longNote)
	a.wantSMS(2, "More details at the link", "!side door")
	a.planItem("Hair", "07:30", "") // this change is said in full, but the earlier one is still unsaid
	a.wantSMS(3, "07:30")
	for _, yes := range []string{"ok", "Yes!"} {
		a.text(rosaPhone, yes)
		a.wantSMS(4, "Not confirmed yet", "/c/")
	}
	a.wantAnswer(tracking.Delivered, "ok", "Yes!")

	a.must(a.System.Weddings().Answer(t.Context(), "w1", "supplierId=rosa", a.wedding().Version, answers.Answer{Via: "link"}))
	a.planItem("Hair", "08:00", "")
	a.wantSMS(5, "08:00", "!More details")
	a.text(rosaPhone, "ok")
	a.wantAnswer(tracking.StateConfirmed, "ok", "Yes!")
}

func TestOKCoversSeveralTexts(t *testing.T) {
	t.Parallel()
	a := openStudio(t)
	a.call("PUT /api/weddings/w1/participants/rosa", `{"name":"Rosa","mobile":%q}`, rosaPhone)
	a.planItem("Hair", "07:00", "")
	a.flush()
	a.text(rosaPhone, "ok")
	sent := len(a.sims.SMS.Received())
	for i, title := range []string{"Toasts", "Cake", "Dance"} {
		a.planItem(title, "16:00", longNote[:130])
		a.wantSMS(sent+i+1, title, "!More details")
	}
	a.must(a.System.Weddings().AskAgain(t.Context(), "w1", "rosa")) // it has no room to repeat them
	a.wantSMS(sent+4, "Reminder")
	a.text(rosaPhone, "ok")
	a.wantAnswer(tracking.StateConfirmed)
}

func TestOKCoversWhatAMailHasSaid(t *testing.T) {
	t.Parallel()
	a := openStudio(t)
	a.planItem("Portraits", "12:00", longNote)
	a.call("PUT /api/weddings/w1/participants/rosa", `{"name":"Rosa","mobile":%q,"email":%q}`, rosaPhone, rosaMail)
	a.wantSMS(1, "!side door")
	a.text(rosaPhone, "ok")
	a.wantAnswer(tracking.StateConfirmed)
}

func TestAButtonConfirmsOnlyWhatWasShown(t *testing.T) {
	t.Parallel()
	a := openStudio(t)
	a.account("whatsapp", "whatsapp", "")
	for _, title := range []string{"Portraits", "Toasts", "Cake", "Dance"} { // a template has room for one
		a.planItem(title, "16:00", longNote)
	}
	a.flush()
	a.share("rosa", "whatsapp", rosaPhone)
	a.move("rosa", 15)
	a.flush()
	a.wantAnswer(tracking.Delivered)
	tap := func() {
		a.post(a.sims.WhatsApp, "whatsapp", vendors.Webhook{Type: "button", Data: map[string]any{"from": rosaPhone[1:], "payload": "confirm:" + a.token("rosa")}})
	}
	sent := len(a.sims.WhatsApp.Received())
	tap()
	a.wantTexts("the next message", string(a.received(a.sims.WhatsApp, sent+1).Body), "Not confirmed yet")
	a.wantAnswer(tracking.Delivered, "")

	a.call("PATCH /api/weddings/w1", `{"status":"cancelled"}`) // her items no longer matter
	a.received(a.sims.WhatsApp, sent+2)
	tap()
	a.wantAnswer(tracking.StateConfirmed, "")
}

func TestAReplyForTwoAgenciesConfirmsNothing(t *testing.T) {
	t.Parallel()
	product, rose, lily := openAgencies(t)
	for _, id := range []string{"r1", "l1"} {
		product.call("PUT /api/weddings/"+id+"/participants/42", `{"name":"Kim","mobile":%q}`, rosaPhone)
		product.awaitRowOf(id, tracking.Delivered)
	}
	lily.call("POST /api/weddings/l1/recipients/42/confirm", `{}`)
	product.text(rosaPhone, "ok")
	product.wantWords("r1", tracking.Delivered, "(?)")

	rose.call("POST /api/weddings/r1/recipients/42/confirm", `{}`)
	product.text(rosaPhone, "I have measles")
	product.wantWords("l1", tracking.StateConfirmed, "ok(?)", "I have measles(?)")
	product.awaitMail("pia@rose.test", "The text is not shown")
	product.wantTexts("rose's mail", strings.Join(product.mailsTo("pia@rose.test"), ""), "!measles", "!Lily")
	product.wantTexts("rose's table", rose.get("weddings/r1/recipients").text, `"needsAttention":true`, `"withheld":true`, "!measles")
	_, preflight := rose.try("GET /api/preflight?days=60", "")
	product.wantTexts("rose's preflight", preflight, "another planner", "!measles")
	product.wantTexts("rose's export", product.get("agencies/rose/data").text, `"withheld":true`, "!measles")
}
