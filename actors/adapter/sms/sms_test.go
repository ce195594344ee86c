package sms_test

import (
	"encoding/base64"
	"errors"
	"net/http"
	"net/url"
	"strings"
	"testing"
	"time"
	"unicode/utf8"

	"github.com/wedsync/wedsync/actors/adapter/contract"
	"github.com/wedsync/wedsync/actors/adapter/internal/adaptertest"
	"github.com/wedsync/wedsync/actors/event"
)

const smsSettings = `{"account_sid":"AC0123456789abcdef0123456789abcdef","to":"+33 6 12 34 56 78"`

func TestSMSSenders(t *testing.T) {
	t.Parallel()
	token := event.Secrets{"auth_token": {event.SecretOf("token")}}
	for _, test := range []struct {
		more, field, value string
		secrets            event.Secrets
		user               string
	}{
		{`"from":"+1 (555) 712-2661"`, "From", "+15557122661", token, "AC0123456789abcdef0123456789abcdef:token"},
		{`"from":"12345"`, "From", "12345", token, "AC0123456789abcdef0123456789abcdef:token"},
		{`"from":"Wedding Co"`, "From", "Wedding Co", token, "AC0123456789abcdef0123456789abcdef:token"},
		{
			`"messaging_service_sid":"MG0123456789abcdef0123456789abcdef","api_key_sid":"SK0123456789abcdef0123456789abcdef"`,
			"MessagingServiceSid", "MG0123456789abcdef0123456789abcdef",
			event.Secrets{"api_key_secret": {event.SecretOf("key")}},
			"SK0123456789abcdef0123456789abcdef:key",
		},
	} {
		call, err := adaptertest.Connect(t, "sms", smsSettings+","+test.more+"}", test.secrets).Call(&event.Delivery{ID: "dlv_1", Body: []byte(`{"text":"Hi & <b>"}`)}, time.Now())
		if err != nil {
			t.Fatal(err)
		}
		form, err := url.ParseQuery(string(call.HTTP.Body))
		if err != nil || form.Get(test.field) != test.value || form.Get("To") != "+33612345678" || form.Get("Body") != "Hi & <b>" || form.Has("StatusCallback") {
			t.Errorf("%s: %v, %v", test.more, form, err)
		}
		if got := call.HTTP.Header.Get("Authorization"); got != "Basic "+base64.StdEncoding.EncodeToString([]byte(test.user)) {
			t.Errorf("%s signs in by %s", test.more, got)
		}
	}
	for more, field := range map[string]string{
		`"from":"+15557122661","messaging_service_sid":"MG0123456789abcdef0123456789abcdef"`: "settings.from",
		`"from":"+15557122661","api_key_sid":"SK0123456789abcdef0123456789abcdef"`:           "secrets.api_key_secret",
	} {
		a, _ := contract.Lookup("sms")
		_, err := a.Connect(event.Integration{Settings: []byte(smsSettings + "," + more + "}")}, token)
		var settings *contract.SettingsError
		if !errors.As(err, &settings) || settings.Problems[0].Field != field {
			t.Errorf("%s: %v, want a problem of %s", more, err, field)
		}
	}
}

// A message is short, and a long value does not crowd out the others.
func TestSMSIsShort(t *testing.T) {
	t.Parallel()
	conn := adaptertest.Connected(t, "sms")
	ev := adaptertest.WithPayload(t, adaptertest.SampleOf(t, "sms", event.TypeTimelineUpdated), map[string]any{"room": strings.Repeat("é", 250), "reason": "rain"})
	text := adaptertest.Encoded(t, conn, ev)["text"].(string)
	if n := utf8.RuneCountInString(text); n > 320 || !strings.Contains(text, "é...\n") || !strings.Contains(text, "\nVenue: ") {
		t.Errorf("%d characters: %s", n, text)
	}
	ev = adaptertest.WithPayload(t, ev, map[string]any{"coupleName": strings.Repeat("long ", 200)})
	if text := adaptertest.Encoded(t, conn, ev)["text"].(string); utf8.RuneCountInString(text) > 320 {
		t.Errorf("a long name gives %s", text)
	}
}

// TestSMSSignature verifies Twilio's documented example, also with URLs that a proxy has rewritten.
func TestSMSSignature(t *testing.T) {
	t.Parallel()
	body := url.Values{
		"CallSid": {"CA1234567890ABCDE"}, "Caller": {"+12349013030"}, "Digits": {"1234"}, "From": {"+12349013030"}, "To": {"+18005551212"},
	}.Encode()
	const settings = smsSettings + `,"from":"+15557122661"`
	for called, more := range map[string]string{
		"mycompany.com/myapp.php?foo=1&bar=2":      "}",
		"mycompany.com:443/myapp.php?foo=1&bar=2":  "}",
		"mycompany.com:9443/myapp.php?foo=1&bar=2": "}",
		"inner/hook?foo=1&bar=2":                   `,"webhook_url":"https://mycompany.com:9443/myapp.php#rc=2"}`,
		"10.0.0.7:8080/inner?foo=1&bar=2":          `,"webhook_url":"https://mycompany.com/myapp.php"}`,
	} {
		conn := adaptertest.Connect(t, "sms", settings+more, event.Secrets{"auth_token": {event.SecretOf("12345")}}).(contract.Receiver)
		in := &contract.Inbound{Header: http.Header{"X-Twilio-Signature": {"0/KCTR6DLpKmkAf8muzZqo1nDgQ="}}, Body: []byte(body), URL: called}
		if _, err := conn.Verify(in, time.Now()); err != nil {
			t.Errorf("%s: %v", called, err)
		}
		in.URL += "0"
		if _, err := conn.Verify(in, time.Now()); err == nil {
			t.Errorf("%s: another address is taken", called)
		}
	}
}

// The fragment of webhook_url follows the query string that wedsync adds.
func TestSMSConnectionOverrides(t *testing.T) {
	t.Parallel()
	token := event.Secrets{"auth_token": {event.SecretOf("token")}}
	settings := func(end string) string {
		return smsSettings + `,"from":"+15557122661","webhook_url":"https://sync.example/sms` + end + `"}`
	}
	call, err := adaptertest.Connect(t, "sms", settings("#rc=2&rp=ct,5xx"), token).Call(&event.Delivery{ID: "dlv_1", Body: []byte(`{"text":"Hi"}`)}, time.Unix(1, 0))
	if err != nil {
		t.Fatal(err)
	}
	form, _ := url.ParseQuery(string(call.HTTP.Body))
	if u, err := url.Parse(form.Get("StatusCallback")); err != nil || u.Path != "/sms" || !u.Query().Has("delivery") || u.Fragment != "rc=2&rp=ct,5xx" {
		t.Errorf("the callback is %v, %v", u, err)
	}
	for _, end := range []string{"?a=1#rc=2", "#rc=2?a=1", "#section"} {
		if got, _ := adaptertest.Problems(t, "sms", settings(end), token); len(got) != 1 || got[0] != "settings.webhook_url" {
			t.Errorf("%s: %v", end, got)
		}
	}
}

func TestSMSWebhooks(t *testing.T) {
	t.Parallel()
	conn := adaptertest.Connected(t, "sms").(contract.Receiver)
	const id = "dlv_089318c064e34e185cf701a2f985e98e"
	for body, want := range map[string]string{
		"MessageSid=SM1&MessageStatus=undelivered&ErrorCode=30005&To=%2B336": `{"vendor":"sms","status":"failed","messageId":"SM1","recipient":"+336","deliveryId":"` + id +
			`","reference":"` + id + `.0.0.7","errors":[{"code":30005,"detail":"undelivered"}]}`,
		"MessageSid=SM1&MessageStatus=sending":                           "",
		"MessageSid=SM1&From=%2B336&Body=Oui+%3C3&NumMedia=0":            `{"vendor":"sms","messageId":"SM1","from":"+336","kind":"text","text":"Oui <3"}`,
		"MessageSid=SM1&From=%2B336&Body=&NumMedia=2&SmsStatus=received": `{"vendor":"sms","messageId":"SM1","from":"+336","kind":"media"}`,

		"MessageSid=MM1&From=%2B336&NumMedia=2&MediaUrl0=https://m.example/a&MediaContentType0=image/png&MediaUrl1=https://m.example/b": `{"vendor":"sms",` +
			`"messageId":"MM1","from":"+336","kind":"media","attachments":[{"url":"https://m.example/a","mediaType":"image/png"},{"url":"https://m.example/b"}]}`,
		"MessageSid=SM1&From=%2B336&Body=Aide&OptOutType=HELP&MessageStatus=received": `{"vendor":"sms","messageId":"SM1","from":"+336","kind":"text","text":"Aide","optOutType":"HELP"}`,
		"MessageSid=SM1&From=%2B336&Body=Fish&ButtonPayload=menu-2":                   `{"vendor":"sms","messageId":"SM1","from":"+336","kind":"text","text":"Fish","buttonId":"menu-2"}`,
		"AccountSid=AC1&CallSid=CA1&From=%2B336":                                      "",
	} {
		got, err := conn.Decode(&contract.Inbound{Body: adaptertest.FormAsJSON(body), URL: "example.com/x?delivery=" + id + ".0.0.7"})
		if err != nil || got.Reply == nil || len(got.Reply) > 0 {
			t.Fatalf("%s: %v, answered %q", body, err, got.Reply)
		}
		payload := ""
		if len(got.Messages) > 0 {
			payload = string(got.Messages[0].Payload)
		}
		if payload != want {
			t.Errorf("%s gives %s, want %s", body, payload, want)
		}
	}
	for _, bad := range []string{"", "a=%zz", "MessageSid=SM1", "From=x"} {
		var decode *contract.DecodeError
		if _, err := conn.Decode(&contract.Inbound{Body: adaptertest.FormAsJSON(bad)}); !errors.As(err, &decode) {
			t.Errorf("%q: %v", bad, err)
		}
	}
}

func TestSMSLaterFailures(t *testing.T) {
	t.Parallel()
	reporter := adaptertest.Connected(t, "sms").(contract.Reporter)
	for code, want := range map[string]contract.Kind{
		"30001": contract.KindRetry, "30002": contract.KindPause, "30003": contract.KindRetry, "30004": contract.KindDead, "30005": contract.KindDead,
		"30006": contract.KindDead, "30007": contract.KindDead, "30008": contract.KindRetry, "39999": contract.KindDead, "": contract.KindDead,
	} {
		if v := reporter.ClassifyLater(nil, &event.Failure{Code: code, Times: 1}); v.Kind != want || v.Reason == "" {
			t.Errorf("%s: %+v, want %s", code, v, want)
		}
	}
}

func TestSMSCutsLongText(t *testing.T) {
	t.Parallel()
	conn, long := adaptertest.Connected(t, "sms"), strings.Repeat("We’d like more peonies – white ones. ", 20)
	message := adaptertest.Changed("client.message", `{"text":"`+long+`","urgency":"high"}`, nil)
	for name, events := range map[string][]*event.Event{
		"a message":   {message},
		"in a digest": {message, message},
		"notes":       {adaptertest.Changed("timeline.updated", `{"notes":"`+long+`"}`, nil, adaptertest.Change("start", adaptertest.ThreePM, adaptertest.FourPM))},
		"a comment":   {adaptertest.WithPayload(t, adaptertest.SampleOf(t, "sms", event.WeddingDeclined), map[string]any{"comment": long})},
	} {
		text := adaptertest.Sent(t, conn, events...)
		if adaptertest.Has(t, text, "We'd like more peonies - white ones.", "..."); len(text) < 290 || utf8.RuneCountInString(text) > 320 || !adaptertest.GSM.MatchString(text) {
			t.Errorf("%s: %d bytes: %s", name, len(text), text)
		}
	}
	adaptertest.Has(t, adaptertest.Sent(t, conn, message), "Urgency: high", adaptertest.TestLink)
	adaptertest.Has(t, adaptertest.Sent(t, conn, adaptertest.Changed("client.message", `{"text":"Zoë’s `+long[:100]+`!"}`, nil)), "Zoë's", "!...")
}

func TestSMSDatesStayInGSM(t *testing.T) {
	t.Parallel()
	for _, language := range []string{"en", "fr", "de", "es", "it"} {
		conn := adaptertest.ConnectWith(t, "sms", map[string]any{"language": language, "stop_hint": "always"})
		for month := range 12 {
			day := time.Date(2031, time.Month(month+1), 1, 15, 0, 0, 0, time.UTC).Format(time.RFC3339)
			ev := adaptertest.Changed("wedding.date_changed", `{"date":"`+day+`"}`, func(w *event.WeddingSummary) { w.Start = day }, adaptertest.Change("start", adaptertest.ThreePM, day))
			if text := adaptertest.Sent(t, conn, ev); !adaptertest.GSM.MatchString(text) {
				t.Errorf("%s: %s", language, text)
			}
		}
	}
}

func TestFirstSMSNamesTheSenderAndSTOP(t *testing.T) {
	t.Parallel()
	const stop = "\nReply STOP to opt out."
	code := &event.Event{Type: event.TypeAddressCode, Payload: []byte(`{"code":"204060","from":"Fern & Fable","notes":"Enter it."}`)}
	if text := adaptertest.Sent(t, adaptertest.Connected(t, "sms"), code); text != "Your code: 204060\n- Fern & Fable"+stop {
		t.Errorf("the code: %s", text)
	}
	with := func(name, value string) contract.Connection {
		return adaptertest.ConnectWith(t, "sms", map[string]any{name: value})
	}
	adaptertest.Has(t, adaptertest.Sent(t, with("planner", "Lindenhof"), code), "- Lindenhof", "!Fern")
	adaptertest.Has(t, adaptertest.Sent(t, with("from", "Lindenhof"), code), "!STOP")
	adaptertest.Has(t, adaptertest.Sent(t, with("stop_hint", "never"), code), "!STOP")
	adaptertest.Has(t, adaptertest.Sent(t, adaptertest.Connected(t, "sms"), adaptertest.Changed("event.details", `{}`, nil, adaptertest.Change("start", "", adaptertest.FourPM))), stop)
	adaptertest.Has(t, adaptertest.Sent(t, adaptertest.Connected(t, "sms"), adaptertest.AnHourLater(nil)), "!STOP")
	adaptertest.Has(t, adaptertest.Sent(t, with("stop_hint", "always"), adaptertest.AnHourLater(nil)), stop)
}
