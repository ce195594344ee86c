package adapter_test

import (
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"

	"github.com/wedsync/wedsync/actors/adapter"
	"github.com/wedsync/wedsync/actors/adapter/contract"
	"github.com/wedsync/wedsync/actors/adapter/internal/adaptertest"
	"github.com/wedsync/wedsync/actors/event"
)

// Empty settings produce one error that lists every required field.
func TestEmptySettings(t *testing.T) {
	t.Parallel()
	for vendor, want := range map[string][]string{
		"studiocloud":   {"secrets.signing", "settings.url"},
		"venuemaster":   {"secrets.signing", "settings.url"},
		"partyrental":   {"secrets.signing", "settings.url"},
		"eventplanning": {"secrets.signing", "settings.url"},
		"irisworks":     {"secrets.signing", "settings.url"},
		"shootq":        {"secrets.signing", "settings.url"},
		"tripleseat":    {"secrets.client_secret", "settings.client_id"},
		"vsco":          {"secrets.api_key", "settings.link"},
		"webhook":       {"secrets.signing", "settings.url"},
		"whatsapp":      {"secrets.access_token", "settings.phone_number_id", "settings.to"},
		"slack":         {"secrets.webhook_url"},
		"sms":           {"secrets.auth_token", "settings.account_sid", "settings.from", "settings.to"},
		"email":         {"settings.from", "settings.host", "settings.to"},
	} {
		for _, nothing := range []string{"", "null", "{}", " "} {
			if got, _ := adaptertest.Problems(t, vendor, nothing, nil); !slices.Equal(got, want) {
				t.Errorf("%s with settings %q: problems %v, want %v", vendor, nothing, got, want)
			}
		}
	}
}

// Every vendor rejects unknown fields and invalid JSON.
func TestSettingsStrict(t *testing.T) {
	t.Parallel()
	for _, vendor := range contract.Vendors() {
		settings, secrets := adaptertest.ValidConfig(vendor)
		if got, text := adaptertest.Problems(t, vendor, settings, secrets); got != nil {
			t.Fatalf("%s: %s", vendor, text)
		}
		with := func(more string) string {
			return strings.Replace(strings.Replace(settings, "{", "{"+more+",", 1), ",}", "}", 1)
		}
		check := func(settings string, secrets event.Secrets, want, says string) {
			t.Helper()
			if got, text := adaptertest.Problems(t, vendor, settings, secrets); !slices.Equal(got, []string{want}) || !strings.Contains(text, says) {
				t.Errorf("%s with %s: %q, want a problem of %s that says %q", vendor, settings, text, want, says)
			}
		}
		a, _ := adapter.Lookup(vendor)
		allowed := a.Describe().Settings[0].Name
		check(with(`"colour":"blue"`), secrets, "settings.colour", allowed)
		check(with(`"URL":"https://x.example"`), secrets, "settings.URL", allowed)
		more := event.Secrets{"tooth": {event.SecretOf("x")}}
		maps.Copy(more, secrets)
		check(settings, more, "secrets.tooth", "is not known")
		check(settings+"{}", secrets, "settings", "after")
		for _, bad := range []string{"[]", "7", `"x"`, "{", `{"a"`, `{"a":}`, `{"url":"x",`} {
			if got, _ := adaptertest.Problems(t, vendor, bad, secrets); !slices.Contains(got, "settings") {
				t.Errorf("%s with %s: problems %v", vendor, bad, got)
			}
		}
	}
}

// TestInvalidSettings tries one invalid setting or secret at a time.
func TestInvalidSettings(t *testing.T) {
	t.Parallel()
	for _, test := range []struct {
		vendor, name string
		value        any
		says         string
	}{
		{"studiocloud", "url", "", "is empty"},
		{"studiocloud", "url", nil, "is required"},
		{"studiocloud", "url", 7, "is not a string"},
		{"studiocloud", "url", "ftp://x.example/", "https://"},
		{"studiocloud", "url", "/hook", "https://"},
		{"studiocloud", "url", "https://", "no host"},
		{"studiocloud", "url", "https://me:pw@x.example/", "user name"},
		{"studiocloud", "url", "https://x.example/#a", "fragment"},
		{"studiocloud", "url", "https://x.example/\u0000", "control character"},
		{"studiocloud", "url", "https://x example:99/", "not a URL"},
		{"google-calendar", "calendar_id", "../primary", "a calendar ID"},
		{"vsco", "link", "http://a.b", "12 to 255"},
		{"vsco", "job_id", "42", "26"},
		{"vsco", "base_url", "workspace.vsco.co", "https://"},
		{"tripleseat", "client_id", "u i d", "UID"},
		{"tripleseat", "event_id", "evt_1", "numeric"},
		{"tripleseat", "base_url", "api.tripleseat.com", "https://"},
		{"webhook", "format", "xml", "standard, cloudevents"},
		{"whatsapp", "phone_number_id", "abc", "numeric"},
		{"whatsapp", "to", "0612345678", "+33612345678"},
		{"whatsapp", "to", "+0612345678", "+33612345678"},
		{"whatsapp", "to", "+33 6 12", "+33612345678"},
		{"whatsapp", "mode", "poem", "template, text"},
		{"sms", "account_sid", "SK0123456789abcdef0123456789abcdef", "Account SID"},
		{"sms", "from", "Amélie & Jonas", "11 letters"},
		{"sms", "from", "12", "short code"},
		{"sms", "to", "0612345678", "+33612345678"},
		{"slack", "language", "nl", "en, fr, de, es, it"},
		{"sms", "time_zone", "Nowhere", "Europe/Paris"},
		{"sms", "webhook_url", "https://example.com/?a=b", "query string"},
		{"whatsapp", "language", "english", "en_US"},
		{"whatsapp", "version", "24", "v24.0"},
		{"whatsapp", "base_url", "graph", "https://"},
		{"whatsapp", "templates", "x", "is not an object of templates by event type: a value must not be a string"},
		{"whatsapp", "templates", map[string]any{"*": map[string]any{"name": "x", "lang": "en"}}, "lang"},
		{"email", "host", "smtp example", "host name"},
		{"email", "port", 0, "1 to 65535"},
		{"email", "port", 70000, "1 to 65535"},
		{"email", "port", "smtp", "1 to 65535"},
		{"email", "port", []int{1}, "1 to 65535"},
		{"email", "tls", "ssl", "starttls, implicit, none"},
		{"email", "from", "Weddings", "is not an address"},
		{"email", "to", "a@example.com; b@example.com", "separated by commas"},
		{"slack", "channel", "C1", "with a bot_token"},
		{"slack", "base_url", "slack", "https://"},
	} {
		settings, secrets := adaptertest.ValidConfig(test.vendor)
		in := adaptertest.WithSetting(event.Integration{Settings: json.RawMessage(settings)}, test.name, test.value)
		want := "settings." + test.name
		if got, text := adaptertest.Problems(t, test.vendor, string(in.Settings), secrets); !slices.Equal(got, []string{want}) || !strings.Contains(text, test.says) {
			t.Errorf("%s with %s %v: %q, want a problem of %s that says %q", test.vendor, test.name, test.value, text, want, test.says)
		}
	}
	twice := `{"url":"https://a.example","url":"https://b.example"}`
	if got, _ := adaptertest.Problems(t, "studiocloud", twice, event.Secrets{"signing": {event.SecretOf(adaptertest.TestSecret)}}); !slices.Equal(got, []string{"settings.url"}) {
		t.Errorf("a setting given twice: problems %v", got)
	}
}

// An invalid secret is rejected, and the error does not reveal it.
func TestSecrets(t *testing.T) {
	t.Parallel()
	short, long := "whsec_"+strings.Repeat("QUJD", 7), "whsec_"+strings.Repeat("QUJD", 22)
	for _, test := range []struct {
		vendor, name, value, says string
	}{
		{"studiocloud", "signing", "MfKQ9r8GKYqrTwjUPD8ILPZIo2LaLaSw", "whsec_"},
		{"studiocloud", "signing", "whsec_%%%", "base64"},
		{"studiocloud", "signing", short, "21 bytes"},
		{"studiocloud", "webhook", long, "66 bytes"},
		{"studiocloud", "signing", " ", "is required"},
		{"whatsapp", "access_token", "two words", "copy it again"},
		{"tripleseat", "refresh_token", "https://studio.example/connected?error=access_denied", "without a code"},
		{"tripleseat", "refresh_token", "two words", "copy it again"},
		{"whatsapp", "app_secret", "naïve", "copy it again"},
		{"slack", "webhook_url", "hooks.slack.com/services", "https://"},
		{"email", "password", "alone", "settings.username"},
	} {
		settings, secrets := adaptertest.ValidConfig(test.vendor)
		secrets[test.name] = []event.Secret{event.SecretOf(test.value)}
		got, text := adaptertest.Problems(t, test.vendor, settings, secrets)
		if len(got) != 1 || !strings.Contains(text, test.says) || len(test.value) > 1 && strings.Contains(text, test.value) {
			t.Errorf("%s %s: %q, want one problem that says %q and not the secret", test.vendor, test.name, text, test.says)
		}
	}
	for _, n := range []int{8, 21} { // 24 and 63 bytes
		settings, secrets := adaptertest.ValidConfig("studiocloud")
		secrets["signing"] = []event.Secret{event.SecretOf("  whsec_" + strings.Repeat("QUJD", n) + "\n")}
		if got, text := adaptertest.Problems(t, "studiocloud", settings, secrets); got != nil {
			t.Errorf("a secret of %d bytes: %s", 3*n, text)
		}
	}
}

func TestLookup(t *testing.T) {
	t.Parallel()
	want := []string{
		"client-communications", "email", "eventplanning", "google-calendar", "irisworks", "partyrental", "project-management", "shootq", "slack", "sms", "studiocloud", "supplier-dashboards",
		"timeline-coordination", "tripleseat", "venuemaster", "vsco", "webhook", "whatsapp",
	}
	if got := contract.Vendors(); !slices.Equal(got, want) {
		t.Errorf("vendors %v, want %v", got, want)
	}
	_, err := adapter.Lookup("fax")
	var unknown *contract.UnknownVendorError
	if !errors.As(err, &unknown) || unknown.Vendor != "fax" || !strings.Contains(err.Error(), "studiocloud") {
		t.Errorf("Lookup(fax) gives %v", err)
	}
	for _, vendor := range want {
		a, err := adapter.Lookup(vendor)
		if err != nil || a.Describe().Vendor != vendor {
			t.Errorf("Lookup(%s) gives %v", vendor, err)
		}
	}
}

func TestKind(t *testing.T) {
	t.Parallel()
	for kind, want := range map[contract.Kind]string{
		contract.KindRetry: "retry", contract.KindDelivered: "delivered", contract.KindPause: "pause",
		contract.KindDead: "dead", contract.KindInstead: "instead", 77: "Kind(77)",
	} {
		if got := fmt.Sprint(kind); got != want {
			t.Errorf("kind %d is %q, want %q", kind, got, want)
		}
	}
}
