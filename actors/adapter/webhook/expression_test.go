package webhook_test

import (
	"errors"
	"strings"
	"testing"
	"time"

	"github.com/wedsync/wedsync/actors/adapter/internal/adaptertest"
	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/event/expression"
)

// The body expression builds the request body, and its errors say where it failed.
func TestCustomBody(t *testing.T) {
	t.Parallel()
	ev := adaptertest.SampleOf(t, "webhook", event.TypeGuestCountChanged)
	for source, want := range map[string]struct{ body, media, fails string }{
		`{"n": payload.guestCount, "who": payload.coupleName, "id": id}`: {body: `{"id":"` + ev.ID + `","n":118,"who":"Amélie & Jonas"}`, media: "application/json"},
		`[weddingId]`: {body: `["cpl_7Qm2x"]`, media: "application/json"},
		"\"<Guests>\" +\n string(payload.guestCount) + \"</Guests>\"": {body: "<Guests>118</Guests>", media: "text/plain; charset=utf-8"},
		`payload.missing`:                  {fails: "the result is null"},
		`payload.guestCount`:               {fails: "the result is 118"},
		`payload.coupleName.first.letter`:  {fails: "line 1, column"},
		`[reduce(1..60, [#acc, #acc], 1)]`: {fails: "262144"},
	} {
		settings := string(adaptertest.WithSetting(event.Integration{Settings: []byte(`{"url":"https://x.example","signature":"none"}`)}, "body", source).Settings)
		conn := adaptertest.Connect(t, "webhook", settings, nil)
		body, err := conn.Encode(ev)
		if want.fails != "" {
			if !errors.As(err, new(*expression.Error)) || !strings.Contains(err.Error(), want.fails) {
				t.Errorf("%s: %s, %v; want %s", source, body, err, want.fails)
			}
			continue
		}
		if err != nil {
			t.Errorf("%s: %v", source, err)
			continue
		}
		call, err := conn.Call(&event.Delivery{ID: "dlv_1", Body: body}, time.Unix(1, 0))
		if err != nil || string(call.HTTP.Body) != want.body || call.HTTP.Header.Get("Content-Type") != want.media {
			t.Errorf("%s is sent as %v, %v", source, call, err)
		}
	}
	for settings, want := range map[string]string{
		`"body":"payload.x +"`:                       "settings.body",
		`"body":"vars.supplierId"`:                   "settings.body",
		`"body":"` + strings.Repeat("1", 4097) + `"`: "settings.body",
		`"body":7`: "settings.body",
		`"body":"{\"a\": 1}","format":"cloudevents"`: "settings.format",
	} {
		if got, _ := adaptertest.Problems(t, "webhook", `{"url":"https://x.example","signature":"none",`+settings+`}`, nil); len(got) != 1 || got[0] != want {
			t.Errorf("%.40s: %v, want %s", settings, got, want)
		}
	}
}

// The secret part of a URL is stored separately from the URL.
func TestSecretAddress(t *testing.T) {
	t.Parallel()
	secrets := event.Secrets{"url_secret": {event.SecretOf("a%2Fb")}}
	conn := adaptertest.Connect(t, "webhook", `{"url":"https://x.example/in?v=1&sig={secret}","signature":"none"}`, secrets)
	call, err := conn.Call(&event.Delivery{ID: "dlv_1", Body: []byte(`{}`)}, time.Unix(1, 0))
	if err != nil || call.HTTP.URL != "https://x.example/in?v=1&sig=a%2Fb" {
		t.Errorf("sent to %v, %v", call, err)
	}
	for url, given := range map[string]event.Secrets{"https://x.example/{secret}": nil, "https://x.example": secrets} {
		if got, _ := adaptertest.Problems(t, "webhook", `{"url":"`+url+`","signature":"none"}`, given); len(got) != 1 || got[0] != "secrets.url_secret" {
			t.Errorf("%s with %d secrets: %v", url, len(given), got)
		}
	}
}
