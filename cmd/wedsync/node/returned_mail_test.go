package node_test

import (
	"bytes"
	"strings"
	"testing"

	"github.com/wedsync/wedsync/actors/wedding/messaging"
	"github.com/wedsync/wedsync/actors/wedding/tracking"
	"github.com/wedsync/wedsync/loadtest/vendors"
)

func TestMailThatComesBackInOtherForms(t *testing.T) {
	t.Parallel()
	o := openOffice(t)
	var headers []string
	for i, supplier := range []string{"rosa", "max", "eve"} {
		o.share(supplier, "email", supplier+"@suppliers.test")
		o.move(supplier, 15)
		header, _, _ := bytes.Cut(o.received(o.sims.Email, i+1).Body, []byte("\r\n\r\n"))
		headers = append(headers, string(header)+"\r\n")
		o.awaitRow(supplier, inState(tracking.Delivered))
	}
	post := func(raw string) {
		t.Helper()
		o.post(o.sims.Email, "email", vendors.Webhook{Type: "mail", Data: map[string]any{"raw": raw}})
	}
	const complaint = "From: loop@isp.test\r\nContent-Type: message/feedback-report\r\n\r\nFeedback-Type: abuse\r\n\r\n"

	post(complaint + strings.ReplaceAll(headers[2], "eve@", "max@")) // in another's name
	o.wantState("max", tracking.Delivered)
	post(complaint + headers[2])
	o.awaitRow("eve", func(r messaging.Row) bool { return r.Methods[0].Unreachable == "complained" })

	post("From: MAILER-DAEMON@mx.test\r\n\r\nrosa@home.test: 550 5.1.1 unknown\r\n\r\n" + headers[0])
	o.awaitRow("rosa", inState(tracking.Failed))

	o.post(o.sims.Email, "email", vendors.MailReport("sendgrid", vendors.Receipt{}, "Max@suppliers.test", vendors.MailBounced))
	o.awaitRow("max", inState(tracking.Unreachable))
}
