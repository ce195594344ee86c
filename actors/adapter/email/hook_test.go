package email_test

import (
	"encoding/base64"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"strings"
	"testing"
	"time"

	"github.com/wedsync/wedsync/actors/adapter/contract"
	"github.com/wedsync/wedsync/actors/adapter/internal/adaptertest"
	"github.com/wedsync/wedsync/actors/adapter/protocol"
	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/loadtest/vendors"
)

// decodeMailHook decodes a webhook that has passed basic authentication.
func decodeMailHook(tb testing.TB, contentType, body string) (contract.Reception, error) {
	tb.Helper()
	return decodeMailHookAt(tb, "mail.sim.test", contentType, body)
}

func decodeMailHookAt(tb testing.TB, server, contentType, body string) (contract.Reception, error) {
	tb.Helper()
	conn := adaptertest.Connect(tb, "email", `{"host":"mail.test","from":"a@planner.test","to":"b@florist.test","inbound_server":"`+server+`"}`, nil)
	r := &http.Request{Header: http.Header{"Content-Type": {contentType}}}
	r.SetBasicAuth("", "x")
	return conn.(contract.Receiver).Decode(&contract.Inbound{Header: r.Header, Body: []byte(body)})
}

func acceptance() string {
	i := vendors.Invitation{UID: "wedding-w1.mail@planner.test", Sequence: 7}
	return vendors.CalendarReply(i, "rosa@florist.test", "ACCEPTED", time.Unix(1773480413, 0)).Data["raw"].(string)
}

func TestInboundMailInEachEnvelope(t *testing.T) {
	t.Parallel()
	header, calendar, _ := strings.Cut(acceptance(), "Content-Type: text/calendar; method=REPLY; charset=UTF-8\r\n\r\n")
	raw := header + "Content-Type: multipart/alternative; boundary=b\r\n\r\n--b\r\nContent-Type: text/plain\r\n\r\nYes\r\n--b\r\n" +
		"Content-Type: text/calendar\r\nContent-Transfer-Encoding: base64\r\n\r\n" + base64.StdEncoding.EncodeToString([]byte(calendar)) + "\r\n--b--\r\n"
	text := func(v map[string]string) string {
		data, _ := json.Marshal(v)
		return string(data)
	}
	received := text(map[string]string{"notificationType": "Received", "content": base64.StdEncoding.EncodeToString([]byte(raw))})
	for contentType, body := range map[string]string{
		"message/rfc822":                     raw,
		"application/x-www-form-urlencoded":  url.Values{"body-mime": {raw}}.Encode(),
		"multipart/form-data; boundary=form": "--form\r\nContent-Disposition: form-data; name=\"email\"\r\n\r\n" + raw + "\r\n--form--\r\n",
		"application/json":                   text(map[string]string{"RawEmail": raw}),
		"text/plain":                         text(map[string]string{"Type": "Notification", "TopicArn": "arn", "Message": received}),
	} {
		got, err := decodeMailHook(t, contentType, body)
		if err != nil || len(got.Signals) != 1 || got.Signals[0].Sequence != 7 || got.Signals[0].Address != "rosa@florist.test" || got.Signals[0].Unverified {
			t.Errorf("%s: %+v, %v", contentType, got, err)
		}
	}
}

func TestOnlyAmazonConfirmsASubscription(t *testing.T) {
	t.Parallel()
	const query = "/?Action=ConfirmSubscription&Token=1"
	for address, want := range map[string]bool{
		"https://sns.eu-west-1.amazonaws.com" + query:            true,
		"http://sns.eu-west-1.amazonaws.com" + query:             false,
		"https://sns.eu-west-1.amazonaws.com.other.test" + query: false,
		"https://sns.eu-west-1.amazonaws.com@other.test" + query: false,
		"https://other.test" + query:                             false,
	} {
		got, err := decodeMailHook(t, "text/plain", fmt.Sprintf(`{"Type":"SubscriptionConfirmation","TopicArn":"arn","SubscribeURL":%q}`, address))
		if (err == nil) != want || (len(got.Signals) == 1) != want {
			t.Errorf("%s: %+v, %v", address, got, err)
		}
	}
}

func TestMailgunSignatureVouchesForNothingElse(t *testing.T) {
	t.Parallel()
	body, _ := json.Marshal(map[string]any{"RawEmail": acceptance(), "signature": map[string]string{"token": "copied"}})
	if got, err := adaptertest.Connected(t, "email").(contract.Receiver).Decode(&contract.Inbound{Header: http.Header{}, Body: body}); err == nil {
		t.Errorf("decoded %+v", got)
	}
}

func FuzzDecodeEmail(f *testing.F) {
	const reference = "dlv_0123456789abcdef0123456789abcdef.0.0.1@mail"
	mail := vendors.Receipt{Body: []byte("X-Wedsync-Reference: " + reference), Header: http.Header{
		"X-Wedsync-Reference": {reference}, "X-Pm-Metadata-Wedsync0": {reference},
	}}
	f.Add("message/rfc822", acceptance())
	f.Add("message/rfc822", vendors.MailReport("mail", mail, "a@b.test", vendors.MailBounced).Data["raw"].(string))
	f.Add("application/x-www-form-urlencoded", url.Values{"email": {acceptance()}}.Encode())
	postmark, _ := json.Marshal(vendors.MailReport("postmark", mail, "a@b.test", vendors.MailBounced).Data)
	ses, _ := json.Marshal(vendors.MailReport("ses", mail, "a@b.test", vendors.MailBounced).Data)
	f.Add("", string(postmark))
	f.Add("", fmt.Sprintf(`{"Type":"Notification","TopicArn":"a","Message":%q}`, ses))
	f.Add("", `[{"event":"bounce","email":"a@b.test","wedsync":"`+reference+`"}]`)
	f.Add("", `{"event-data":{"event":"delivered","recipient":"a@b.test","user-variables":{"wedsync":"`+reference+`"}}}`)
	f.Fuzz(func(t *testing.T, contentType, body string) {
		got, err := decodeMailHook(t, contentType, body)
		if _, ok := errors.AsType[*contract.DecodeError](err); err != nil && !ok {
			t.Fatalf("%T: %v", err, err)
		}
		for _, m := range got.Messages {
			if m.Err != nil || m.Type != event.TypeDeliveryStatus || !json.Valid(m.Payload) {
				t.Fatalf("message %+v", m)
			}
		}
		for _, s := range got.Signals {
			if s.Kind == contract.SignalComplaint || len(protocol.InvitedTo(s.UID)) > 4 {
				t.Fatalf("signal %+v", s)
			}
		}
	})
}
