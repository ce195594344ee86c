package rendering_test

import (
	"encoding/json"
	"fmt"
	"strings"
	"testing"

	"github.com/wedsync/wedsync/actors/adapter/contract"
	"github.com/wedsync/wedsync/actors/adapter/internal/adaptertest"
	"github.com/wedsync/wedsync/actors/event"
)

// connectIn connects a vendor with the given language setting.
func connectIn(t *testing.T, vendor, language string) contract.Connection {
	t.Helper()
	settings, secrets := adaptertest.ValidConfig(vendor)
	return adaptertest.Connect(t, vendor, string(adaptertest.WithSetting(event.Integration{Settings: json.RawMessage(settings)}, "language", language).Settings), secrets)
}

func TestNoticesInTheReadersLanguage(t *testing.T) {
	t.Parallel()
	ev := adaptertest.WithPayload(t, adaptertest.SampleOf(t, "email", event.TypeTimelineUpdated), map[string]any{
		"ceremonyTime": "2026-08-01T16:00:00+02:00", "previousCeremonyTime": "2026-07-31", "notes": "Hi <3", "available": true, "venue": nil,
	})
	for language, want := range map[string]string{
		"en": "Timeline updated: Amélie & Jonas\nCeremony: Saturday 1 August 2026, 16:00 (UTC+02:00) (was Friday 31 July 2026)\nAvailable: yes\n\nSchedule\n…\n\nNotes: Hi <3\n",
		"fr": "Programme mis à jour~: Amélie & Jonas\nCérémonie~: samedi 1er août 2026 à 16:00 (UTC+02:00) (avant~: vendredi 31 juillet 2026)\nDisponible~: oui\n\nProgramme\n…\n\nRemarques~: Hi <3\n",
		"de": "Ablauf geändert: Amélie & Jonas\nTrauung: Samstag, 1. August 2026, 16:00~Uhr (UTC+02:00) (bisher: Freitag, 31. Juli 2026)\nVerfügbar: ja\n\nAblauf\n…\n\nAnmerkungen: Hi <3\n",
		"es": "Programa actualizado: Amélie & Jonas\nCeremonia: sábado, 1 de agosto de 2026, 16:00 (UTC+02:00) (antes: viernes, 31 de julio de 2026)\nDisponible: sí\n\nPrograma\n…\n\nNotas: Hi <3\n",
		"it": "Programma aggiornato: Amélie & Jonas\nCerimonia: sabato 1º agosto 2026, 16:00 (UTC+02:00) (prima: venerdì 31 luglio 2026)\nDisponibile: sì\n\nProgramma\n…\n\nNote: Hi <3\n",
	} {
		want = strings.ReplaceAll(want, "~", "\u00a0")
		mail := adaptertest.Encoded(t, connectIn(t, "email", language), adaptertest.WithPayload(t, ev, map[string]any{"schedule": []string{"…"}}))
		if got := mail["text"].(string); got != want {
			t.Errorf("%s:\n%s\nwant\n%s", language, got, want)
		}
		heading, _, _ := strings.Cut(want, "\n")
		if got := mail["subject"].(string); got != heading {
			t.Errorf("%s: subject %s", language, got)
		}
		html := mail["html"].(string)
		if !strings.Contains(html, fmt.Sprintf("<html lang=%q>", language)) || language != "en" && strings.Contains(html, "Schedule") {
			t.Errorf("%s: %s", language, html)
		}
		if text := adaptertest.Encoded(t, connectIn(t, "sms", language), ev)["text"].(string); !strings.HasPrefix(text, strings.ReplaceAll(heading, "\u00a0", " ")+"\n") {
			t.Errorf("%s by SMS: %s", language, text)
		}
		for _, vendor := range []string{"slack", "whatsapp"} {
			raw, err := connectIn(t, vendor, language).Encode(ev)
			fact, _, _ := strings.Cut(strings.Split(want, "\n")[1], " (")
			if _, value, _ := strings.Cut(fact, ": "); err != nil || !strings.Contains(string(raw), value) {
				t.Errorf("%s by %s: %s, %v", language, vendor, raw, err)
			}
		}
	}
}

// An outage message has the system's name in its heading and as the first WhatsApp template parameter.
func TestOutageNotices(t *testing.T) {
	t.Parallel()
	ev := adaptertest.WithPayload(t, adaptertest.SampleOf(t, "email", event.TypeTimelineUpdated), nil)
	ev.Type = event.OutageStarted
	ev.Payload = json.RawMessage(`{"integrationId":"int_1","system":"Studio Cloud","since":"2027-06-12T14:02:00Z","waiting":12}`)
	const want = "Ihr System nimmt nichts mehr an: Studio Cloud\nSeit: Samstag, 12. Juni 2027, 14:02\u00a0Uhr (UTC+00:00)\nEs warten: 12\n\n" +
		"Anmerkungen: Wir versuchen es weiter und senden alles der Reihe nach, sobald es geht. Bitte prüfen Sie, ob das System läuft und fertig eingerichtet ist.\n"
	if got := adaptertest.Encoded(t, connectIn(t, "email", "de"), ev)["text"]; got != want {
		t.Errorf("told\n%s\nwant\n%s", got, want)
	}
	settings, secrets := adaptertest.ValidConfig("email")
	there := adaptertest.WithSetting(event.Integration{Settings: json.RawMessage(settings)}, "time_zone", "America/New_York")
	if got := adaptertest.Encoded(t, adaptertest.Connect(t, "email", string(there.Settings), secrets), ev)["text"].(string); !strings.Contains(got, "Saturday 12 June 2027, 10:02 (UTC-04:00)") {
		t.Errorf("in New York told\n%s", got)
	}
	raw, err := connectIn(t, "whatsapp", "en").Encode(ev)
	if err != nil || !strings.Contains(string(raw), `"integration_outage_started"`) || !strings.Contains(string(raw), `"text":"Studio Cloud"`) {
		t.Errorf("%s, %v", raw, err)
	}
}

// All English text has a translation in every other language.
func TestTranslationsAreComplete(t *testing.T) {
	t.Parallel()
	moved := adaptertest.SampleOf(t, "email", event.TypeTimelineUpdated)
	for _, language := range []string{"fr", "de", "es", "it"} {
		own, english := connectIn(t, "email", language), connectIn(t, "email", "en")
		for _, eventType := range []string{
			event.TypeTimelineUpdated, event.TypeWeddingDateChanged, event.TypeWeddingCancelled, event.TypeGuestCountChanged, event.TypeBookingConfirmed,
			event.TypeBookingUpdated, event.TypeBookingCancelled, event.TypeCapacityChanged, event.TypeAvailabilityChanged, event.TypeSetupChanged,
			event.TypeEventDetails, event.TypeClientMessage, event.BurnStarted, event.BurnEnded, event.OutageStarted, event.OutageEnded,
		} {
			ev := *moved
			ev.Type = eventType
			if subject := adaptertest.Encoded(t, own, &ev)["subject"]; subject == adaptertest.Encoded(t, english, &ev)["subject"] {
				t.Errorf("%s in %s: %s", eventType, language, subject)
			}
		}
		for month := range 12 {
			ev := adaptertest.WithPayload(t, moved, map[string]any{"ceremonyTime": fmt.Sprintf("2026-%02d-%02d", month+1, month+2)})
			if text := adaptertest.Encoded(t, own, ev)["text"].(string); strings.Contains(text, "{") || strings.Contains(text, "day") {
				t.Errorf("%s: %s", language, text)
			}
		}
		calendar := adaptertest.Encoded(t, own, moved)["calendar"].(map[string]any)
		if strings.Contains(calendar["summary"].(string), "Wedding") {
			t.Errorf("%s: the calendar says %s", language, calendar["summary"])
		}
		raw, err := own.(contract.Digester).EncodeDigest([]*event.Event{moved, moved})
		if err != nil || strings.Contains(string(raw), "updates") {
			t.Errorf("%s: the digest says %s, %v", language, raw, err)
		}
	}
}
