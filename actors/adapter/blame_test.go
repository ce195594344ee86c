package adapter_test

import (
	"fmt"
	"testing"

	"github.com/wedsync/wedsync/actors/adapter"
	"github.com/wedsync/wedsync/actors/event"
)

func TestMailServerBlamesTheAccountOrTheMail(t *testing.T) {
	t.Parallel()
	const unverified = "Message rejected: Email address is not verified. The following identities failed the check in region EU-WEST-1: "
	conn := connected(t, "email")
	for _, test := range []struct {
		status int
		text   string
		kind   adapter.Kind
	}{
		{550, "5.4.5 Daily SMTP relay limit exceeded for user.", adapter.KindPause},
		{554, "5.2.0 STOREDRV.Submission.Exception:SubmissionQuotaExceededException; Failed to process message", adapter.KindPause},
		{554, "5.2.2 mailbox full; STOREDRV.Submission.Exception:QuotaExceededException", adapter.KindPause},
		{550, "5.7.60 SMTP; Client does not have permissions to send as this sender", adapter.KindPause},
		{454, "Throttling failure: Daily message quota exceeded.", adapter.KindPause},
		{554, unverified + "a@example.com, Weddings <W@example.com>", adapter.KindPause},
		{550, "The from address does not match a verified Sender Identity.", adapter.KindPause},
		{553, "<a@example.com>: 553 5.1.1 <w@example.com>: Sender address rejected: not owned by user", adapter.KindPause},
		{554, "<a@example.com>: 554 5.7.1 <a@example.com>: Relay access denied", adapter.KindPause},

		{554, unverified + "a@example.com", adapter.KindDead},
		{552, "<a@example.com>: 552 5.2.2 The email account that you tried to reach is over quota", adapter.KindDead},
		{452, "<a@example.com>: 452 4.2.2 Mailbox quota exceeded", adapter.KindRetry},
		{550, "<a@example.com>: 550 5.1.1 Recipient address rejected: User unknown at 10.5.4.5", adapter.KindDead},
		{550, "5.7.1 The sender is not allowed to send to this group", adapter.KindDead},
		{552, "5.3.4 Message size exceeds fixed limit", adapter.KindDead},
	} {
		v := conn.Classify(nil, &event.Answer{Status: test.status, Body: []byte(test.text)})
		if v.Kind != test.kind {
			t.Errorf("%d %s: %+v, want %s", test.status, test.text, v, test.kind)
		}
		if v.Kind == adapter.KindPause {
			has(t, v.Detail, "!a@example.com", test.text[len(test.text)-10:])
		}
	}
}

func TestVendorBlamesTheAccountOrTheRecipient(t *testing.T) {
	t.Parallel()
	bodies := map[string]string{"sms": `{"code":%s}`, "whatsapp": `{"error":{"code":%s}}`, "webhook": "%s"}
	for _, test := range []struct {
		vendor string
		status int
		code   string
		kind   adapter.Kind
	}{
		{"sms", 400, "21606", adapter.KindDead},
		{"sms", 400, "21703", adapter.KindDead},
		{"sms", 400, "30034", adapter.KindDead},
		{"sms", 400, "21609", adapter.KindPause},
		{"sms", 404, "20404", adapter.KindPause},
		{"sms", 429, "63038", adapter.KindPause},
		{"whatsapp", 403, "130497", adapter.KindDead},
		{"whatsapp", 400, "100", adapter.KindDead},
		{"whatsapp", 400, `100,"error_subcode":33`, adapter.KindPause},
		{"whatsapp", 500, "131045", adapter.KindPause},
		{"webhook", 402, "The subscription has ended", adapter.KindPause},
	} {
		answer := &event.Answer{Status: test.status, Body: fmt.Appendf(nil, bodies[test.vendor], test.code)}
		if v := connected(t, test.vendor).Classify(nil, answer); v.Kind != test.kind {
			t.Errorf("%s, %d %s: %+v, want %s", test.vendor, test.status, test.code, v, test.kind)
		}
	}
}
