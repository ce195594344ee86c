package adapter_test

import (
	"errors"
	"net/http"
	"strconv"
	"strings"
	"testing"
	"unicode/utf8"

	"github.com/wedsync/wedsync/actors/adapter/contract"
	"github.com/wedsync/wedsync/actors/adapter/internal/adaptertest"
	"github.com/wedsync/wedsync/actors/event"
)

// A missing response is the vendor's fault. The caller fills in the reason.
func TestNoResponse(t *testing.T) {
	t.Parallel()
	for _, vendor := range contract.Vendors() {
		for _, a := range []*event.Answer{{}, {Err: errors.New("reset")}} {
			if v := adaptertest.Connected(t, vendor).Classify(nil, a); v.Kind != contract.KindRetry || !v.Fault || v.Reason != "" {
				t.Errorf("%s: %+v", vendor, v)
			}
		}
	}
	// A 200 with a truncated body counts as delivered only for signed webhooks, whose body does not matter.
	broken := &event.Answer{Status: 200, Err: errors.New("unexpected EOF"), Body: []byte(`{"ok":tr`)}
	for vendor, want := range map[string]contract.Kind{
		"venuemaster": contract.KindDelivered, "whatsapp": contract.KindRetry, "slack": contract.KindRetry,
	} {
		if v := adaptertest.Connected(t, vendor).Classify(nil, broken); v.Kind != want {
			t.Errorf("%s: %+v, want %s", vendor, v, want)
		}
	}
}

// A redirect is not followed. The detail reports its target on one line.
func TestRedirectsAreReported(t *testing.T) {
	t.Parallel()
	for _, vendor := range []string{"venuemaster", "webhook", "vsco"} {
		for _, status := range []int{301, 302, 303, 307, 308} {
			a := &event.Answer{Status: status, Header: http.Header{"Location": {"https://new.example.com/in?a=b\n"}}, Body: []byte("Moved")}
			v := adaptertest.Connected(t, vendor).Classify(nil, a)
			const want = "moved to https://new.example.com/in?a=b; "
			if v.Kind != contract.KindPause || !strings.HasPrefix(v.Detail, want) || v.Reason != "http_"+strconv.Itoa(status) {
				t.Errorf("%s, %d: %+v", vendor, status, v)
			}
		}
	}
}

// A 404 from a webhook endpoint may be temporary. From a REST API it means that the resource is gone.
func TestMissingEndpoints(t *testing.T) {
	t.Parallel()
	for vendor, want := range map[string]contract.Kind{"webhook": contract.KindRetry, "irisworks": contract.KindRetry, "tripleseat": contract.KindDead} {
		if v := adaptertest.Connected(t, vendor).Classify(nil, &event.Answer{Status: 404}); v.Kind != want || v.Fault != (want == contract.KindRetry) {
			t.Errorf("%s: %+v, want %s", vendor, v, want)
		}
	}
}

// The detail is limited in size, is on one line, and contains no secrets.
func TestDetail(t *testing.T) {
	t.Parallel()
	settings, secrets := adaptertest.ValidConfig("whatsapp")
	secrets["access_token"] = []event.Secret{event.SecretOf("EAAGtoken")}
	v := adaptertest.Connect(t, "whatsapp", settings, secrets).Classify(nil, &event.Answer{
		Status: 401, Body: []byte(`{"error":{"code":190,"message":"bad\n\ttoken EAAGtoken ` + strings.Repeat("é", 3000) + `"}}`),
	})
	if v.Reason != "190" || len(v.Detail) > 1<<10 || !utf8.ValidString(v.Detail) || strings.Contains(v.Detail, "EAAG") ||
		!strings.HasPrefix(v.Detail, "bad token [secret] é") {
		t.Errorf("verdict %+v", v)
	}
	settings, secrets = adaptertest.ValidConfig("slack")
	v = adaptertest.Connect(t, "slack", settings, secrets).Classify(nil, &event.Answer{
		Status: 502, Body: []byte("<html>cannot reach /services/T/B/X \xff</html>"),
	})
	if v.Reason != "http_502" || strings.Contains(v.Detail, "T/B/X") || !v.Fault || !utf8.ValidString(v.Detail) {
		t.Errorf("verdict %+v", v)
	}
	v = adaptertest.Connected(t, "studiocloud").Classify(nil, &event.Answer{Status: 301, Body: []byte("Moved")})
	if v.Kind != contract.KindPause || !strings.Contains(v.Detail, "redirects are not followed") {
		t.Errorf("verdict %+v", v)
	}
}
