package webhook_test

import (
	"errors"
	"net/http"
	"net/url"
	"testing"
	"time"

	"github.com/wedsync/wedsync/actors/adapter/contract"
	"github.com/wedsync/wedsync/actors/adapter/internal/adaptertest"
	"github.com/wedsync/wedsync/actors/event"
)

func TestWeddingInURL(t *testing.T) {
	t.Parallel()
	conn := adaptertest.Connect(t, "webhook", `{"url":"https://x.example/fêtes/{weddingId}.ics?id={weddingId}&key={secret}","method":"PUT","signature":"none"}`,
		event.Secrets{"url_secret": {event.SecretOf("k")}})
	callFor := func(id string) (*event.Call, error) {
		return conn.Call(&event.Delivery{ID: "dlv_1", WeddingID: id, Body: []byte(`{}`)}, time.Unix(1, 0))
	}
	for id, want := range map[string]string{"c1": "c1", "2027/06 A&B?#": "2027%2F06%20A%26B%3F%23", "{secret}": "%7Bsecret%7D"} {
		call, err := callFor(id)
		if err != nil {
			t.Fatal(err)
		}
		u, err := url.Parse(call.HTTP.URL)
		if err != nil || call.HTTP.Method != http.MethodPut || u.RequestURI() != "/f%C3%AAtes/"+want+".ics?id="+want+"&key=k" {
			t.Errorf("%s: %s %s, %v", id, call.HTTP.Method, u, err)
		}
	}
	if _, err := callFor(""); !errors.Is(err, contract.ErrUnsupported) {
		t.Errorf("an event without a wedding is not skipped: %v", err)
	}
	if call, err := callFor(".."); err == nil {
		t.Errorf("sent to %s", call.HTTP.URL)
	}
}

func TestInvalidEndpoint(t *testing.T) {
	t.Parallel()
	for settings, want := range map[string]string{
		`"url":"https://{weddingId}.example/"`:                          "settings.url",
		`"url":"https://x.example{weddingId}"`:                          "settings.url",
		`"url":"https://x.example","removal":"delete","body":"wedding"`: "settings.removal",
		`"url":"https://x.example/{weddingId}","removal":"delete"`:      "settings.removal",
		`"url":"https://x.example","method":"DELETE"`:                   "settings.method",
		`"url":"https://x.example","redirect":"follow"`:                 "settings.redirect",
	} {
		if got, _ := adaptertest.Problems(t, "webhook", `{"signature":"none",`+settings+`}`, nil); len(got) != 1 || got[0] != want {
			t.Errorf("%s: %v, want %s", settings, got, want)
		}
	}
}

func TestEndpointResponses(t *testing.T) {
	t.Parallel()
	plain := adaptertest.Connected(t, "webhook")
	custom := adaptertest.ConnectWith(t, "webhook", map[string]any{"redirect": "success", "url": "https://x.example/{weddingId}"})
	for status, want := range map[int][2]contract.Kind{
		301: {contract.KindPause, contract.KindPause},
		302: {contract.KindPause, contract.KindDelivered},
		303: {contract.KindPause, contract.KindDelivered},
		307: {contract.KindPause, contract.KindPause},
		404: {contract.KindRetry, contract.KindDead},
		410: {contract.KindPause, contract.KindDead},
	} {
		a := &event.Answer{Status: status, Header: http.Header{"Location": {"https://y.example/"}}}
		if got := [2]contract.Kind{plain.Classify(nil, a).Kind, custom.Classify(nil, a).Kind}; got != want {
			t.Errorf("%d: %v, want %v", status, got, want)
		}
	}
}

func TestUnknownPlaceholderIsWarnedAbout(t *testing.T) {
	t.Parallel()
	for path, want := range map[string]int{"{weddingID}": 1, "{weddingId}": 0, "hook": 0} {
		conn := adaptertest.Connect(t, "webhook", `{"url":"https://x.example/`+path+`","signature":"none"}`, nil)
		if c, ok := conn.(interface{ Warnings() []contract.Problem }); !ok || len(c.Warnings()) != want {
			t.Errorf("%s: want %d warnings", path, want)
		}
	}
}
