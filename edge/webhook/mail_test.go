package webhook_test

import (
	"context"
	"encoding/json"
	"net/http"
	"net/url"
	"strings"
	"testing"

	"github.com/wedsync/wedsync/actors/adapter/contract"
	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/registry"
	"github.com/wedsync/wedsync/edge/problem"
	"github.com/wedsync/wedsync/edge/webhook"
)

const (
	mailPath     = "/api/webhooks/email/mail"
	mailPassword = "correct-horse-battery"
)

// signalQueue collects the signals that reach the weddings.
type signalQueue chan contract.Signal

func (q signalQueue) HandleSignal(_ context.Context, _ string, s *contract.Signal) error {
	q <- *s
	return nil
}

func startMail(t *testing.T) (n *node, signals signalQueue, inboxes registry.Inboxes) {
	t.Helper()
	signals = make(signalQueue, 16)
	n = start(t, func(c *webhook.Config) {
		inboxes.Bucket = c.Seen.(*seenBucket).Bucket
		c.Inboxes, c.Signals, c.MaxBytes = patientInboxes{inboxes}, signals, 8<<10
	})
	n.connect(t, event.Integration{
		ID: "mail", Vendor: "email", Channel: "inbox:mail",
		Settings: json.RawMessage(`{"host":"mail.test","from":"a@planner.test","to":"b@florist.test","inbound_server":"mx.test"}`),
	}, event.Secrets{"webhook_password": {event.SecretOf(mailPassword)}})
	return n, signals, inboxes
}

func (n *node) postMail(t *testing.T, path, password, contentType, body string) answer {
	t.Helper()
	r := &http.Request{Header: http.Header{"Content-Type": {contentType}}}
	r.SetBasicAuth("", password)
	return n.do(t, "POST", path, r.Header, []byte(body))
}

func TestLargeMailIsReadWithoutItsMiddle(t *testing.T) {
	t.Parallel()
	n, signals, _ := startMail(t)
	for shift := range 7 { // the cut falls on each byte of an escape sequence
		mail := func(id string) string {
			return "Authentication-Results: mx.test; dmarc=pass header.from=florist.test\r\n" +
				"From: b@florist.test\r\nMessage-ID: <" + id + strings.Repeat("x", shift) + "@florist.test>\r\nContent-Type: multipart/mixed; boundary=m\r\n\r\n" +
				"--m\r\nContent-Type: text/calendar\r\n\r\nBEGIN:VCALENDAR\r\nMETHOD:REPLY\r\nBEGIN:VEVENT\r\nUID:wedding-w1@planner.test\r\n" +
				"ATTENDEE;PARTSTAT=DECLINED:mailto:b@florist.test\r\nEND:VEVENT\r\nEND:VCALENDAR\r\n" +
				"--m\r\nContent-Type: image/png\r\n\r\n" + strings.Repeat("<<<<\r\n", 4000) + "--m--\r\n"
		}
		postmark, err := json.Marshal(struct{ RawEmail, Attachment string }{mail("postmark"), strings.Repeat("A", 9000)})
		must(t, err)
		for _, c := range []struct{ path, contentType, body string }{
			{mailPath, "message/rfc822", mail("raw")},
			{mailPath, "application/json", string(postmark)},
			{mailPath + "/mime", "application/x-www-form-urlencoded", url.Values{"body-mime": {mail("mailgun")}}.Encode()},
			{mailPath, "multipart/form-data; boundary=f", "--f\r\nContent-Disposition: form-data; name=email\r\n\r\n" + mail("sendgrid") + "\r\n--f--\r\n"},
		} {
			if a := n.postMail(t, c.path, mailPassword, c.contentType, c.body); a.status != http.StatusOK || len(signals) != 1 {
				t.Fatalf("%s, shifted by %d: %+v, %d signals", c.contentType, shift, a, len(signals))
			}
			if s := <-signals; s.UID != "wedding-w1@planner.test" {
				t.Errorf("%s: %+v", c.contentType, s)
			}
		}
	}
	large := strings.Repeat(`{"event":"open"},`, 1000)
	for _, c := range []struct{ path, password, want string }{
		{mailPath, mailPassword, problem.BodyTooLarge},
		{mailPath, "wrong", problem.SignatureInvalid},
		{mailPath + "-unknown/mime", mailPassword, problem.SignatureInvalid},
	} {
		if got := n.postMail(t, c.path, c.password, "application/json", "["+large+"{}]").code(t); got != c.want {
			t.Errorf("a large batch for %+v: %s", c, got)
		}
	}
}

func TestIgnoredMailShowsInTheHealth(t *testing.T) {
	t.Parallel()
	n, signals, inboxes := startMail(t)
	after := func(contentType, body string) event.Health {
		t.Helper()
		if a := n.postMail(t, mailPath, mailPassword, contentType, body); a.status != http.StatusOK || len(signals) > 0 {
			t.Fatalf("%+v, %d signals", a, len(signals))
		}
		box, err := inboxes.Get(t.Context(), "mail")
		must(t, err)
		h := event.Health{State: event.Healthy}
		h.Hear(box, n.clock.now())
		return h
	}
	h := after("message/rfc822", "From: MAILER-DAEMON@elsewhere.test\r\nSubject: failure notice\r\n\r\n550 no such user\r\n")
	if h.State != event.Healthy || h.Inbox == nil || !strings.Contains(h.Inbox.Refused[0].Detail, "X-Wedsync-Reference") {
		t.Errorf("after a stranger's notice: %+v", h)
	}
	h = after("text/plain", `{"notificationType":"Bounce","bounce":{"bounceType":"Permanent","bouncedRecipients":[{"emailAddress":"b@florist.test"}]}}`)
	if h.State != event.Degraded || !strings.Contains(h.Reason, "include the original email headers") || len(h.Inbox.Refused) != 2 {
		t.Errorf("after a notification without headers: %+v", h)
	}
}
