package node_test

import (
	"bytes"
	"io"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/keeper/erasure"
	"github.com/wedsync/wedsync/actors/keeper/suppression"
	"github.com/wedsync/wedsync/actors/wedding/facts"
	"github.com/wedsync/wedsync/actors/wedding/messaging"
	"github.com/wedsync/wedsync/actors/wedding/tracking"
	"github.com/wedsync/wedsync/loadtest/vendors"
)

func TestBounceThroughASharedAccount(t *testing.T) {
	t.Parallel()
	for _, provider := range []string{"sendgrid", "mailgun", "postmark", "ses", "mail"} {
		t.Run(provider, func(t *testing.T) {
			t.Parallel()
			o := openOffice(t, withReminders)
			o.share("rosa", "email", rosaMail)
			o.move("rosa", 15)
			mail := o.received(o.sims.Email, 1)
			o.awaitRow("rosa", inState(tracking.Delivered))
			o.share("rosa", "sms", rosaPhone)
			report := func(outcome vendors.MailOutcome) {
				t.Helper()
				o.post(o.sims.Email, "email", vendors.MailReport(provider, mail, rosaMail, outcome))
			}
			o.sims.Email.Faults().SpoilWebhooks(vendors.WebhookFault{WrongSignature: true})
			sent, err := o.sims.Email.Send(t.Context(), o.hook("email", "email"), vendors.MailReport(provider, mail, rosaMail, vendors.MailBounced))
			o.sims.Email.Faults().Clear()
			if report(vendors.MailDelayed); err != nil || sent[0].Status != http.StatusUnauthorized || len(o.events("inbox:email")) > 0 {
				t.Fatalf("a forged bounce and a delay: %+v, %v, %d events", sent, err, len(o.events("inbox:email")))
			}
			for _, outcome := range []vendors.MailOutcome{vendors.MailDelivered, vendors.MailBounced, vendors.MailBounced, vendors.MailDelivered} {
				report(outcome)
			}
			o.received(o.sims.SMS, 1) // the next method
			row := o.awaitRow("rosa", inState(tracking.Delivered))
			held := o.wedding().Recipients.Peek(tracking.Address{Integration: "rosa-email", To: rosaMail}).Delivered
			if row.Methods[0].Unreachable != "bounced" || len(held) > 0 || len(o.events("inbox:email")) != 2 || o.sims.Email.Counts().Calls != 1 {
				t.Errorf("row %+v, holds %v, %d events", row, held, len(o.events("inbox:email")))
			}
		})
	}
}

func TestBounceOfOneRecipientAndOfAReminder(t *testing.T) {
	t.Parallel()
	o := openOffice(t)
	o.share("rosa", "email", rosaMail+", max@florist.test")
	o.move("rosa", 15)
	o.awaitRow("rosa", inState(tracking.Delivered))
	o.post(o.sims.Email, "email", vendors.MailReport("mail", o.received(o.sims.Email, 1), "Rosa@florist.test", vendors.MailBounced))
	o.awaitRow("rosa", func(r messaging.Row) bool {
		return r.State == tracking.Delivered && len(o.wedding().Recipients.Peek(r.Methods[0].Address).Failures) > 0 && r.Methods[1].Unreachable == ""
	})
	o.sims.Email.Faults().Add(vendors.Fault{LaterTo: o.hook("email", "email"), Code: "postmark"})
	o.must(o.System.Weddings().AskAgain(t.Context(), "w1", "rosa"))
	o.awaitReports("email", 2)
	o.awaitRow("rosa", inState(tracking.Unreachable))
	o.must(o.System.Weddings().Suppressions().Remove(t.Context(), suppression.Address{Kind: "email", To: "Rosa <ROSA@florist.test>"}))
	o.awaitRow("rosa", inState(tracking.Failed))
}

func TestBounceOfADigest(t *testing.T) {
	t.Parallel()
	o := openOffice(t)
	o.route("rosa", event.Target{Integration: "email", Recipients: []string{rosaMail}, Digest: &event.Digest{Window: event.Duration(time.Second)}})
	o.move("rosa", 15)
	o.publish("rosa", "guest_count.changed", `"guestCount":80`)
	o.awaitRow("rosa", func(r messaging.Row) bool {
		return r.State == tracking.Delivered && r.Delivered[facts.GuestCount] != ""
	})
	o.post(o.sims.Email, "email", vendors.MailReport("ses", o.received(o.sims.Email, 1), rosaMail, vendors.MailBounced))
	o.awaitRow("rosa", func(r messaging.Row) bool { return r.State == tracking.Unreachable && len(r.Delivered) == 0 })
}

func TestForgedBouncesMarkNobodyElse(t *testing.T) {
	t.Parallel()
	o := openOffice(t)
	o.route("rosa", event.Target{Integration: "email", Recipients: []string{rosaMail}})
	o.share("max", "email", "max@dj.test")
	o.account("own", "email", "eve", "to", rosaMail)
	o.route("eve", event.Target{Integration: "own"})
	var mails []vendors.Receipt
	for i, supplier := range []string{"rosa", "max", "eve"} {
		o.move(supplier, 15)
		mails = append(mails, o.received(o.sims.Email, i+1))
		o.awaitRow(supplier, inState(tracking.Delivered))
	}
	bounce := func(id string, mail vendors.Receipt, to string) {
		t.Helper()
		o.post(o.sims.Email, id, vendors.MailReport("mail", mail, to, vendors.MailBounced))
	}
	changed := mails[0]
	changed.Body = bytes.ReplaceAll(changed.Body, []byte(".0.0."), []byte(".1.0."))
	bounce("email", changed, rosaMail)
	bounce("email", mails[1], rosaMail) // about another mail's recipient
	bounce("own", mails[0], rosaMail)   // about the planner's mail
	bounce("own", mails[2], rosaMail)
	o.awaitRow("eve", inState(tracking.Unreachable))
	bounce("email", mails[1], "max@dj.test")
	o.awaitRow("max", inState(tracking.Unreachable))
	o.wantState("rosa", tracking.Delivered)

	o.account("other", "email", "zoe", "to", "max@dj.test")
	o.route("zoe", event.Target{Integration: "other"})
	if m := o.row("zoe").Methods[0]; m.Unreachable != "" {
		t.Errorf("another supplier learns of the bounce: %+v", m)
	}
}

func TestComplaintStopsMailToOneRecipient(t *testing.T) {
	t.Parallel()
	o := openOffice(t)
	o.share("rosa", "email", rosaMail+", max@florist.test")
	o.move("rosa", 15)
	o.post(o.sims.Email, "email", vendors.MailReport("sendgrid", o.received(o.sims.Email, 1), rosaMail, vendors.MailComplained))
	o.move("rosa", 16)
	if to := o.received(o.sims.Email, 2).Header["Delivered-To"]; !slices.Equal(to, []string{"max@florist.test"}) {
		t.Errorf("sent to %v", to)
	}
	o.awaitRow("rosa", func(r messaging.Row) bool {
		return o.wedding().Recipients.Peek(r.Methods[0].Address).Failures[facts.Start].Reason == "complained"
	})
}

func TestStopAndStart(t *testing.T) {
	t.Parallel()
	o := openOffice(t)
	o.share("rosa", "sms", "+49 171 2345678")
	o.account("own", "sms", "eve")
	write := func(id, message, text string) {
		t.Helper()
		o.post(o.sims.SMS, id, vendors.Webhook{ID: message, Type: "message", Data: map[string]any{"From": rosaPhone, "Body": text}})
	}
	write("own", "", "STOP")
	write("sms", "", "Please stop by at four")
	o.wantState("rosa", tracking.NotNotified)
	write("sms", "SM1", " Stop ")
	write("own", "", "START")
	o.move("rosa", 15)
	o.awaitRow("rosa", func(r messaging.Row) bool { return len(o.wedding().Recipients.Peek(r.Methods[0].Address).Failures) > 0 })
	if row := o.wantState("rosa", tracking.Unreachable); row.Reason != "opted_out" || o.sims.SMS.Counts().Calls > 0 {
		t.Fatalf("%d calls, row %+v", o.sims.SMS.Counts().Calls, row)
	}
	write("sms", "", "START")
	write("sms", "SM1", " Stop ") // a repeat
	o.move("rosa", 16)
	o.awaitRow("rosa", inState(tracking.Delivered))

	o.sims.SMS.Faults().Add(vendors.Fault{Status: http.StatusBadRequest, Code: "21610"})
	o.move("rosa", 17)
	o.awaitRow("rosa", inState(tracking.Unreachable))
	_, _, err := o.System.Erase(t.Context(), erasure.Erase{Person: "0049 171 2345678"})
	if o.must(err); o.row("rosa").Methods[0].Unreachable != "" {
		t.Errorf("the mark outlives the erasure: %+v", o.row("rosa"))
	}
}

func TestLateFailureThroughASharedAccount(t *testing.T) {
	t.Parallel()
	for vendor, code := range map[string]string{"sms": "30005", "whatsapp": "131026"} {
		t.Run(vendor, func(t *testing.T) {
			t.Parallel()
			o := openOffice(t)
			o.share("max", vendor, "+491710000000")
			o.share("rosa", vendor, rosaPhone)
			o.sims.Lookup(vendor).Faults().Add(vendors.Fault{LaterTo: o.hook(vendor, vendor), Code: code})
			o.move("rosa", 15)
			o.awaitReports(vendor, 1)
			if row := o.awaitRow("rosa", inState(tracking.Failed)); row.Reason != code || len(row.Delivered) > 0 {
				t.Errorf("%+v", row)
			}
		})
	}
}

func TestLateFailureThroughASharedAccountIsRetried(t *testing.T) {
	t.Parallel()
	o := openOffice(t)
	o.share("rosa", "sms", rosaPhone)
	texts := o.sims.Lookup("sms")
	texts.Faults().Add(vendors.Fault{LaterTo: o.hook("sms", "sms"), Code: "20503", Times: 1})
	o.move("rosa", 15)
	o.awaitReports("sms", 1)
	if again := o.received(texts, 2); !again.Taken || !strings.Contains(string(again.Body), rosaPhone[1:]) {
		t.Errorf("the second message: %s", again.Body)
	}
}

func TestWhatsAppButtons(t *testing.T) {
	t.Parallel()
	o := openOffice(t)
	o.share("rosa", "whatsapp", rosaPhone)
	o.account("own", "whatsapp", "eve")
	o.move("rosa", 15)
	o.awaitRow("rosa", inState(tracking.Delivered))
	token, rosa := o.token("rosa"), rosaPhone[1:]
	tap := func(integration, id, kind, from, payload string) {
		t.Helper()
		o.post(o.sims.WhatsApp, integration, vendors.Webhook{ID: id, Type: kind, Data: map[string]any{"from": from, "name": "Rosa", "text": "OK", "payload": payload}})
	}
	o.post(o.sims.WhatsApp, "whatsapp", vendors.Webhook{Type: "status", Data: map[string]any{"status": "read", "biz_opaque_callback_data": o.received(o.sims.WhatsApp, 1).ID}})
	tap("whatsapp", "", "button", rosa, "confirm:"+token+"AAAA")
	tap("whatsapp", "", "button", "491719999999", "confirm:"+token)
	tap("own", "", "button", rosa, "confirm:"+token)
	o.wantState("rosa", tracking.Delivered)

	tap("whatsapp", "wamid.1", "button", rosa, "confirm:"+token)
	if a := o.wantState("rosa", tracking.StateConfirmed).Answer; a.Via != "whatsapp" || a.By != "Rosa "+rosaPhone {
		t.Errorf("%+v", a)
	}
	tap("whatsapp", "", "interactive", rosa, "decline:"+token)
	tap("whatsapp", "wamid.1", "button", rosa, "confirm:"+token) // a repeat
	o.wantState("rosa", tracking.Declined)

	o.move("rosa", 16)
	o.awaitRow("rosa", func(r messaging.Row) bool { return !r.AskedAt.IsZero() })
	tap("whatsapp", "", "button", rosa, "confirm:"+token)
	o.received(o.sims.WhatsApp, 3) // she is asked again
	o.wantState("rosa", tracking.Declined)
	if events := slices.Concat(o.events("inbox:whatsapp"), o.events("inbox:own")); len(events) != 1 {
		t.Errorf("%d events, want only the receipt", len(events))
	}
}

func TestSlackButtons(t *testing.T) {
	t.Parallel()
	told := make(chan string, 1)
	slack := httptest.NewServer(http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) {
		body, _ := io.ReadAll(r.Body)
		told <- string(body)
	}))
	defer slack.Close()
	o := openOffice(t)
	o.route("rosa", event.Target{Integration: "slack"})
	o.move("rosa", 15)
	o.awaitRow("rosa", inState(tracking.Delivered))
	click := func(value string) {
		t.Helper()
		o.post(o.sims.Slack, "slack", vendors.Webhook{Type: "block_actions", Data: map[string]any{"username": "rosa", "text": "Got it", "value": value, "response_url": slack.URL}})
	}
	click("") // a button with a URL
	o.wantState("rosa", tracking.Delivered)
	click("confirm:" + o.token("rosa"))
	if a := o.wantState("rosa", tracking.StateConfirmed).Answer; a.Via != "slack" || a.By != "rosa" || len(o.events("inbox:slack")) > 0 {
		t.Errorf("%+v", a)
	}
	if body := <-told; !strings.Contains(body, "Got it") || !strings.Contains(body, "ephemeral") {
		t.Errorf("the person was told %s", body)
	}
}
