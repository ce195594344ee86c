package node_test

import (
	"fmt"
	"net/http"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/wedsync/wedsync/actors/adapter/contract"
	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/keeper/suppression"
	"github.com/wedsync/wedsync/actors/wedding/answers"
	"github.com/wedsync/wedsync/actors/wedding/facts"
	"github.com/wedsync/wedsync/actors/wedding/messaging"
	"github.com/wedsync/wedsync/actors/wedding/tracking"
	"github.com/wedsync/wedsync/cmd/wedsync/internal/testnode"
	"github.com/wedsync/wedsync/edge/ingest"
	"github.com/wedsync/wedsync/loadtest/vendors"
)

func (o *office) text(from, body string) {
	o.t.Helper()
	o.post(o.sims.SMS, "sms", vendors.Webhook{Type: "message", Data: map[string]any{"From": from, "Body": body}})
}

// tell announces a wedding that is some days after the office's on a channel, and waits until its only row has it.
func (o *office) tell(channel, id string, days int) {
	o.t.Helper()
	start := o.start.AddDate(0, 0, days).Add(15 * time.Hour).Format(time.RFC3339)
	_, err := o.Ingest.Publish(o.t.Context(), ingest.Draft{
		Channel: channel, Type: "timeline.updated", Source: "api", Payload: fmt.Appendf(nil, `{"coupleId":%q,"ceremonyTime":%q}`, id, start),
	})
	o.must(err)
	testnode.Expect(o.Node, "the start of "+id, func() (messaging.Row, bool) {
		row := o.onlyRow(id)
		return row, row.Delivered[facts.Start] == start
	})
}

func (o *office) onlyRow(id string) messaging.Row {
	if w, err := o.System.Weddings().Get(o.t.Context(), id); err == nil {
		for _, row := range o.System.Weddings().Rows(w) {
			return row
		}
	}
	return messaging.Row{}
}

// wantWords checks the state and the remarks of a wedding's only row. An unclear remark ends with "(?)".
func (o *office) wantWords(id string, state tracking.State, want ...string) {
	o.t.Helper()
	row := o.onlyRow(id)
	var got []string
	for _, r := range row.Remarks {
		got = append(got, r.Text+map[bool]string{true: "(?)"}[r.Unclear])
	}
	slices.Sort(got)
	if slices.Sort(want); row.State != state || !slices.Equal(got, want) {
		o.t.Fatalf("%s is %s with %q, want %s with %q", id, row.State, got, state, want)
	}
}

func TestRepliesFindTheirWeddings(t *testing.T) {
	t.Parallel()
	const dashboard = "supplier:dashboard:rosa"
	o := openOffice(t)
	o.share("rosa", "sms", "+49 171 234-5678")
	o.account("own", "sms", "eve")
	o.tell(dashboard, "past", -200)
	o.tell(dashboard, "older", -300)
	o.text(rosaPhone, "Found a scarf")
	o.wantWords("w1", tracking.NotNotified, "Found a scarf") // it has no date yet
	o.must(o.System.Weddings().Dismiss(t.Context(), "w1", "rosa", nil))
	o.text(rosaPhone, "Invoice?")
	o.wantWords("past", tracking.Delivered, "Invoice?")

	o.tell(dashboard, "w2", 7)
	o.tell(dashboard, "w3", 14)
	for range 2 {
		o.post(o.sims.SMS, "sms", vendors.Webhook{ID: "SM7", Type: "message", Data: map[string]any{"From": rosaPhone, "Body": "Oui"}})
	}
	o.text("+331712345678", "A stranger")
	o.post(o.sims.SMS, "own", vendors.Webhook{Type: "message", Data: map[string]any{"From": rosaPhone, "Body": "Through another supplier's account"}})
	w3, err := o.System.Weddings().Get(t.Context(), "w3")
	o.must(err)
	o.text(rosaPhone, "Disliked “At 15:00 https://sync.test/c/"+w3.Signer().Token("supplierId=rosa")+"”")
	o.wantWords("w2", tracking.Delivered, "Oui(?)")
	o.wantWords("w3", tracking.Delivered, "Oui(?)", "Disliked “…”")

	o.must(o.System.Weddings().Answer(t.Context(), "w3", "supplierId=rosa", w3.Version, answers.Answer{Via: "link"}))
	o.text(rosaPhone, "¡Sí, gracias!")
	o.wantWords("w2", tracking.StateConfirmed, "Oui(?)")
	o.wantWords("older", tracking.Delivered)
}

func TestOnlyATimelyPlainYesConfirms(t *testing.T) {
	t.Parallel()
	o := openOffice(t)
	_, err := o.Registry.PutMapping(t.Context(), event.Mapping{
		ID: "couple", Pattern: "wedding:timeline:w5", Targets: []event.Target{{Integration: "whatsapp", Recipients: []string{"+55 11 98765 4321"}}},
	})
	o.must(err)
	write := func(s contract.Signal) {
		t.Helper()
		s.Kind, s.Address = contract.SignalReply, "551187654321" // as WhatsApp reports that number
		o.must(o.System.HandleSignal(t.Context(), "whatsapp", &s))
	}
	o.tell("wedding:timeline:w5", "w5", 0)
	var said []string
	for _, s := range []contract.Signal{
		{Text: "ok?"},
		{Text: "yes, but later"},
		{Text: "thanks"},
		{Text: "ok 👎"},
		{Text: "Ja", Unverified: true},
		{Text: "OK", Automatic: true},
		{Text: "vale", At: o.now().Add(-time.Hour)},
	} {
		write(s)
		said = append(said, s.Text)
	}
	o.wantWords("w5", tracking.Delivered, said...)
	write(contract.Signal{Text: "D’accord, merci !"})
	o.wantWords("w5", tracking.StateConfirmed, said...)
}

func TestYesAfterADeclineAndAStop(t *testing.T) {
	t.Parallel()
	o := openOffice(t)
	o.share("rosa", "sms", rosaPhone)
	o.tell("supplier:dashboard:rosa", "w1", 0)
	o.must(o.System.Weddings().Answer(t.Context(), "w1", "supplierId=rosa", o.wedding().Version, answers.Answer{Declined: true, Via: "link"}))
	o.text(rosaPhone, "ok")
	o.wantWords("w1", tracking.Declined, "ok")
	o.tell("supplier:dashboard:rosa", "w1", 7)
	o.text(rosaPhone, "STOP")
	o.text(rosaPhone, "YES")
	if o.wantWords("w1", tracking.StateConfirmed, "ok"); o.row("rosa").Methods[0].Unreachable != "" {
		t.Errorf("still opted out: %+v", o.row("rosa"))
	}
}

func TestAReplyClearsOnlyABounce(t *testing.T) {
	t.Parallel()
	o := openOffice(t)
	o.share("rosa", "email", rosaMail)
	for _, test := range []struct {
		mark, want string
		unverified bool
	}{{"bounced", "bounced", true}, {"bounced", "", false}, {"unsubscribed", "unsubscribed", false}} {
		o.must(o.System.Weddings().Suppressions().Add(t.Context(), suppression.Address{Kind: "email", To: rosaMail}, test.mark))
		o.must(o.System.HandleSignal(t.Context(), "email", &contract.Signal{Kind: contract.SignalReply, Address: rosaMail, Text: "Back", Unverified: test.unverified}))
		if got := o.row("rosa").Methods[0].Unreachable; got != test.want {
			t.Errorf("%+v: the mark is %q", test, got)
		}
	}
}

func TestSlackThreadsAndCertificateChecks(t *testing.T) {
	t.Parallel()
	o := openOffice(t)
	o.route("rosa", event.Target{Integration: "slack"}) // an incoming webhook, whose channel is not known
	o.tell("supplier:dashboard:rosa", "w1", 0)
	_, err := o.sims.Slack.Send(t.Context(), o.hook("slack", "slack"), vendors.Webhook{Type: "message", Data: map[string]any{
		"user": "U7", "channel": "C77", "ts": fmt.Sprint(o.now().Unix()+1, ".1"), "thread_ts": "1.1", "text": "ok",
	}})
	o.must(err)
	o.wantWords("w1", tracking.Delivered, "ok")
	for form, want := range map[string]int{"ssl_check=1&token=t": http.StatusOK, "command=%2Fwedding": http.StatusUnauthorized} {
		response, err := http.Post(o.hook("slack", "slack"), "application/x-www-form-urlencoded", strings.NewReader(form))
		o.must(err)
		if response.Body.Close(); response.StatusCode != want {
			t.Errorf("%s: status %d", form, response.StatusCode)
		}
	}
}

func TestARemovedSupplierIsStillHeard(t *testing.T) {
	t.Parallel()
	o := openOffice(t)
	o.share("rosa", "sms", rosaPhone)
	o.tell("supplier:dashboard:rosa", "w1", 0)
	o.tell("supplier:dashboard:rosa", "w2", 7)
	o.must(o.System.Weddings().Dismiss(t.Context(), "w1", "rosa", nil))
	o.text(rosaPhone, "Okay")
	o.wantWords("w2", tracking.Delivered, "Okay(?)")
	if said := o.wedding().Remarks; len(said) != 1 || said[0].Person != "supplierId=rosa" {
		t.Errorf("the wedding that she has left has %+v", said)
	}
}
