package webhook_test

import (
	"bytes"
	"crypto/hmac"
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"net/http"
	"strings"
	"testing"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/edge/problem"
)

// Webhooks can be forms, and the signature covers the form as it was sent.
func TestForms(t *testing.T) {
	t.Parallel()
	n := start(t, nil)
	const path, key = "/api/webhooks/webhook/forms", "shared key"
	n.connect(t, event.Integration{
		ID: "forms", Vendor: "webhook", Category: "project-management", Channel: "couple:updates:{coupleId}",
		Settings: json.RawMessage(`{"url":"https://forms.example.com/x","signature":"none","verify_header":"X-Sign","event_type":"form.sent"}`),
	}, event.Secrets{"webhook": {event.SecretOf(key)}})
	send := func(body, contentType string) answer {
		mac := hmac.New(sha256.New, []byte(key))
		mac.Write([]byte(body))
		return n.do(t, "POST", path, http.Header{"Content-Type": {contentType}, "X-Sign": {hex.EncodeToString(mac.Sum(nil))}}, []byte(body))
	}
	for body, want := range map[string]string{
		"coupleId=c1&name=Am%C3%A9lie+%26+Jonas&zip=01067":           `{"coupleId":"c1","name":"Amélie & Jonas","zip":"01067"}`,
		"coupleId=c1&dish=soup&dish=fish&dish=":                      `{"coupleId":"c1","dish":["soup","fish",""]}`,
		"payload=%7B%22coupleId%22%3A%22c1%22%2C%22guests%22%3A9%7D": `{"coupleId":"c1","guests":9}`,
		`{"coupleId":"c1","a":"b=c"}`:                                `{"coupleId":"c1","a":"b=c"}`,
	} {
		a := send(body, "application/x-www-form-urlencoded; charset=UTF-8")
		got := a.events(t)
		if a.status != 202 || len(got.Events) != 1 {
			t.Errorf("%s: %d %s", body, a.status, a.body)
			continue
		}
		var have, wanted any
		must(t, json.Unmarshal(n.event(t, got.Events[0].Seq).Payload, &have))
		must(t, json.Unmarshal([]byte(want), &wanted))
		if text := mustJSON(t, have); !bytes.Equal(text, mustJSON(t, wanted)) {
			t.Errorf("%s became %s, want %s", body, text, want)
		}
	}
	for body, want := range map[string]string{
		"coupleId=c1&name=Am%E9lie": `\"name\" is not valid UTF-8`,
		"coupleId=%zz":              "not a valid form",
	} {
		if a := send(body, "application/x-www-form-urlencoded"); a.code(t) != problem.BodyUnreadable || !strings.Contains(a.body, want) {
			t.Errorf("%s: %d %s", body, a.status, a.body)
		}
	}
	for _, method := range []string{"GET", "HEAD"} { // senders use these to verify the URL
		if a := n.do(t, method, path+"?challenge=a1", nil, nil); a.status != 200 || (a.body == "a1") != (method == "GET") {
			t.Errorf("%s: %d %s", method, a.status, a.body)
		}
	}
}

func mustJSON(t *testing.T, v any) []byte {
	t.Helper()
	raw, err := json.Marshal(v)
	must(t, err)
	return raw
}
