package adapter_test

import (
	"encoding/base64"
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

const plantedSecret = "planted-secret-of-32-bytes-xyz-0"

// planted returns settings and secrets with a marker in each of the vendor's secrets. Slack has a second set for
// its other mode.
func planted(vendor string) (sets map[string]event.Secrets) {
	key := event.SecretOf("whsec_" + base64.StdEncoding.EncodeToString([]byte(plantedSecret)))
	plain := event.SecretOf(plantedSecret)
	switch vendor {
	case "webhook":
		const settings = `{"url":"https://vendor.example.com/{secret}","headers":{"X-Key":"{secret}"}`
		return map[string]event.Secrets{
			settings + `}`: {"signing": {key, key}, "webhook": {key}, "header_secret": {plain}, "bearer_token": {plain}, "url_secret": {plain}},
			settings + `,"signature":"none","token_url":"https://vendor.example.com/token","client_id":"c"}`: {
				"header_secret": {plain}, "url_secret": {plain}, "client_secret": {plain}, "refresh_token": {plain},
			},
			settings + `,"signature":"none","verify_header":"X-Sign"}`: {
				"webhook": {plain}, "header_secret": {plain}, "url_secret": {plain}, "basic_auth": {event.SecretOf("user:" + plantedSecret)},
			},
		}
	case "studiocloud", "irisworks", "shootq", "venuemaster", "partyrental", "eventplanning":
		settings, _ := adaptertest.ValidConfig(vendor)
		return map[string]event.Secrets{settings: {"signing": {key, key}, "webhook": {key}}}
	case "tripleseat":
		settings, _ := adaptertest.ValidConfig(vendor)
		return map[string]event.Secrets{settings: {"client_secret": {plain}, "refresh_token": {plain}, "signing_key": {plain, plain}}}
	case "google-calendar":
		settings, _ := adaptertest.ValidConfig(vendor)
		return map[string]event.Secrets{settings: {"client_secret": {plain}, "refresh_token": {plain}}}
	case "vsco":
		settings, _ := adaptertest.ValidConfig(vendor)
		return map[string]event.Secrets{settings: {"api_key": {plain}}}
	case "whatsapp":
		settings, _ := adaptertest.ValidConfig(vendor)
		return map[string]event.Secrets{settings: {"access_token": {plain}, "app_secret": {plain, plain}, "verify_token": {plain}}}
	case "sms":
		settings, _ := adaptertest.ValidConfig(vendor)
		return map[string]event.Secrets{
			settings: {"auth_token": {plain, plain}},
			settings[:len(settings)-1] + `,"api_key_sid":"SK0123456789abcdef0123456789abcdef"}`: {"auth_token": {plain}, "api_key_secret": {plain}},
		}
	case "slack":
		return map[string]event.Secrets{
			`{}`:                      {"webhook_url": {event.SecretOf("https://hooks.slack.com/services/" + plantedSecret)}, "signing_secret": {plain}},
			`{"channel":"C024BE91L"}`: {"bot_token": {plain}, "signing_secret": {plain, plain}},
		}
	case "email":
		const settings = `{"host":"smtp.example.com","username":"w","from":"w@example.com","to":"a@example.com"`
		return map[string]event.Secrets{
			settings + `}`: {
				"password": {plain}, "webhook_password": {plain}, "mailgun_signing_key": {plain}, "sendgrid_verification_key": {event.SecretOf(otherPublicKey())},
			},
			settings + `,"imap_host":"i"}`:                                    {"password": {plain}, "imap_password": {plain}},
			settings + `,"imap_host":"i","sign_in":"google","client_id":"c"}`: {"client_secret": {plain}, "refresh_token": {plain}},
		}
	}
	panic(vendor)
}

// TestConnectionsPrintNoSecret prints every connection with each of fmt's verbs.
func TestConnectionsPrintNoSecret(t *testing.T) {
	t.Parallel()
	bytes := fmt.Sprintf("%d", []byte(plantedSecret))
	goBytes := fmt.Sprintf("%#v", []byte(plantedSecret))
	shapes := []string{
		plantedSecret, base64.StdEncoding.EncodeToString([]byte(plantedSecret)), fmt.Sprintf("%x", plantedSecret), fmt.Sprintf("%X", plantedSecret),
		fmt.Sprintf("% x", plantedSecret), strings.Trim(bytes, "[]"), goBytes[strings.IndexByte(goBytes, '{')+1 : len(goBytes)-1],
	}
	for _, vendor := range contract.Vendors() {
		if a, _ := adapter.Lookup(vendor); a.Describe().Internal { // it has no secrets
			continue
		}
		given := map[string]bool{}
		for settings, secrets := range planted(vendor) {
			conn := adaptertest.Connect(t, vendor, settings, secrets)
			for name := range secrets {
				given[name] = true
			}
			holder := struct{ conn any }{conn}
			for _, flags := range []string{"", "+", "#", " ", "#+", "0", "200"} {
				for verb := 'A'; verb <= 'z'; verb++ {
					format := "%" + flags + string(verb)
					for _, v := range []any{conn, holder, &holder} {
						text := fmt.Sprintf(format, v)
						if i := slices.IndexFunc(shapes, func(s string) bool { return strings.Contains(text, s) }); i >= 0 {
							t.Errorf("%s: %s shows a secret: %.300s", vendor, format, text)
						}
					}
				}
			}
		}
		a, err := adapter.Lookup(vendor)
		if err != nil {
			t.Fatal(err)
		}
		for _, field := range a.Describe().Secrets {
			if !given[field.Name] {
				t.Errorf("%s: nothing was planted in %s, only in %v", vendor, field.Name, slices.Sorted(maps.Keys(given)))
			}
		}
	}
}
