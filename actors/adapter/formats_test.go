package adapter_test

import (
	"encoding/json"
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/wedsync/wedsync/actors/adapter/contract"
	"github.com/wedsync/wedsync/actors/adapter/internal/adaptertest"
	"github.com/wedsync/wedsync/actors/event"
)

// A receiver that parses and re-encodes the JSON gets the bytes that were signed.
func TestBodiesHaveNoOptionalEscapes(t *testing.T) {
	t.Parallel()
	const said = `{"coupleId":"c1","ceremonyTime":"2027-05-01","venue":"Smith \u0026 Sons \u003cbarn\u003e","notes":"caf\u00e9 \\u0026 \"bar\" 1\/2 \ud83d\ude00 \u0007\n"}`
	for _, vendor := range []string{"studiocloud", "webhook", "slack", "whatsapp"} {
		conn := adaptertest.Connected(t, vendor)
		body, err := conn.Encode(&event.Event{ID: "e1", Type: event.TypeTimelineUpdated, Channel: "a:b", Payload: json.RawMessage(said)})
		if err != nil {
			t.Fatal(err)
		}
		call, err := conn.Call(&event.Delivery{ID: "dlv_1", EventID: "e1", Body: body}, time.Now())
		if err != nil {
			t.Fatal(err)
		}
		text := string(call.HTTP.Body)
		if !json.Valid(call.HTTP.Body) || strings.Contains(strings.ReplaceAll(text, `\\u0026`, ""), `\u0026`) || strings.Contains(text, `\u00e9`) {
			t.Errorf("%s is sent %s", vendor, text)
		}
		if vendor == "studiocloud" && !strings.Contains(text, `"special_requests":"café \\u0026 \"bar\" 1/2 😀 \u0007\n"`) {
			t.Errorf("the text has changed: %s", text)
		}
	}
}

// Webhooks may write the same value in different formats.
func TestWebhookValueFormats(t *testing.T) {
	t.Parallel()
	for _, c := range []struct{ vendor, body, eventType, payload string }{
		{
			"venuemaster", `{"type":"Capacity.Changed","data":{"venue_id":"v","capacity":"85","reason":"","effective_from":"2027-05-01T09:00+0100"}}`,
			"capacity.changed", `{"capacity":85,"effectiveFrom":"2027-05-01T09:00:00+01:00","venueId":"v"}`,
		},
		{"venuemaster", `{"type":"capacity.changed","timestamp":1773480413,"venue_id":7,"capacity":" 85 "}`, "capacity.changed", `{"capacity":85,"venueId":"7"}`},
		{
			"venuemaster", `{"type":"availability.changed","data":{"venue_id":"v","date":"2027/5/1","available":"False"}}`,
			"availability.changed", `{"available":false,"date":"2027-05-01","venueId":"v"}`,
		},
		{
			"studiocloud", `{"type":"BOOKING.CONFIRMED","data":{"client_id":"c1","booking_id":4,"shoot_date":"2027-05-01","notes":null}}`,
			"booking.confirmed", `{"bookingId":"4","ceremonyTime":"2027-05-01","coupleId":"c1"}`,
		},
		{"tripleseat", `{"webhook_trigger_type":"DELETE_EVENT","event":{"id":61680687,"name":"Smith"}}`, "booking.cancelled", `{"eventName":"Smith","venueEventId":"61680687"}`},
		{
			"tripleseat", `{"webhook_trigger_type":"CHANGE_EVENT_GUEST_COUNTS","event":{"id":61680687,"guest_count":null,"guaranteed_guest_count":96}}`,
			"guest_count.changed", `{"guestCount":96,"venueEventId":"61680687"}`,
		},
		{"webhook", `{"type":"invoice.PaymentFailed","timestamp":"2027-05-01T09:00Z","invoice":"i1"}`, "invoice.paymentfailed", `{"invoice":"i1"}`},
	} {
		got, err := adaptertest.Connected(t, c.vendor).(contract.Receiver).Decode(&contract.Inbound{Header: http.Header{}, Body: []byte(c.body)})
		if err != nil || len(got.Messages) != 1 || got.Messages[0].Type != c.eventType || string(got.Messages[0].Payload) != c.payload {
			t.Errorf("%s becomes %+v, %v; want %s %s", c.body, got.Messages, err, c.eventType, c.payload)
		}
	}
}

// Each vendor gets the wedding date in the format that it expects.
func TestProfileDateFormats(t *testing.T) {
	t.Parallel()
	for given, want := range map[string]map[string]string{
		"2027-05-01T23:30+0200": {"studiocloud": `"wedding_date":"2027-05-01T23:30:00+02:00"`, "vsco": `"anniversary":"2027-05-01"`},
		"20270501T213000Z":      {"shootq": `"wedding_date":"2027-05-01T21:30:00Z"`, "vsco": `"anniversary":"2027-05-01"`},
		"2027/5/1":              {"irisworks": `"wedding_date":"2027-05-01"`, "vsco": `"anniversary":"2027-05-01"`},
	} {
		p := &event.Profile{ClientID: "c1", Name: "Zoë", Email: "zoe@example.com", WeddingDate: given}
		if err := p.Check(); err != nil {
			t.Errorf("%s: %v", given, err)
		}
		for vendor, field := range want {
			if body, err := adaptertest.Connected(t, vendor).(contract.ProfileKeeper).EncodeProfile(p); err != nil || !strings.Contains(string(body), field) {
				t.Errorf("%s is told %s, %v; want %s", vendor, body, err, field)
			}
		}
	}
}

func TestValuesAsLibrariesWriteThem(t *testing.T) {
	t.Parallel()
	mail := adaptertest.ConnectWith(t, "email", map[string]any{"time_zone": "Europe/Rome", "from": "D'Angelo Events <w@example.com>", "to": "Sé O'Shea <a@example.com>"})
	with := func(vendor, eventType string, fields map[string]any) *event.Event {
		return adaptertest.WithPayload(t, adaptertest.SampleOf(t, vendor, eventType), fields)
	}
	const start = "2031-05-10T16:00:00+02:00[Europe/Rome]"
	m := adaptertest.MailOf(t, mail, with("email", event.TypeTimelineUpdated, map[string]any{"ceremonyTime": start, "endTime": start}))
	adaptertest.Has(t, m.Calendar, "DTSTART:20310510T140000Z", "DTEND:20310510T150000Z", "ORGANIZER;CN=D'Angelo Events:mailto:w@", "ATTENDEE;CN=Sé O'Shea;")

	for given, shown := range map[string]string{"2031-05-10T09:00:00+00:00": "11:00", "2031-05-10T09:00:00Z": "11:00", "2031-05-10T09:00:00+01:00": "09:00"} {
		adaptertest.Has(t, adaptertest.MailOf(t, mail, with("email", event.TypeTimelineUpdated, map[string]any{"ceremonyTime": given})).Text, "10 May 2031, "+shown)
		noZone := func(w *event.WeddingSummary) { w.TimeZone, w.Start = "", given }
		adaptertest.Has(t, adaptertest.MailOf(t, mail, adaptertest.Changed("timeline.updated", `{}`, noZone, adaptertest.Change("start", "", given))).Subject, "Ceremony: "+shown)
	}

	guests := adaptertest.Changed("guest_count.changed", `{"guestCount":96.0}`, func(w *event.WeddingSummary) { w.GuestCount = "96" }, adaptertest.Change("guestCount", "120", "96"))
	adaptertest.Has(t, adaptertest.MailOf(t, mail, guests).Subject, "Guests: 96 (was 120)")
	for count, valid := range map[string]bool{`96.0`: true, `"96.00"`: true, `96.5`: false, `"1.000"`: false, `-1.0`: false} {
		ev := with("tripleseat", event.TypeGuestCountChanged, map[string]any{"guestCount": json.RawMessage(count)})
		if _, err := adaptertest.Connected(t, "tripleseat").Encode(ev); (err == nil) != valid {
			t.Errorf("%s guests: %v", count, err)
		}
	}
}

func TestPastedPhoneNumbers(t *testing.T) {
	t.Parallel()
	for _, vendor := range []string{"sms", "whatsapp"} {
		for _, pasted := range []string{"\u202d+49 171 3920042\u202c", "\u200e+49\u2009171\u2212392\u202f0042", "\ufeff+49 (0)171 3920042\t"} {
			conn := adaptertest.ConnectWith(t, vendor, map[string]any{"to": pasted})
			body, _ := conn.Encode(adaptertest.AnHourLater(nil))
			if call, err := conn.Call(&event.Delivery{Body: body}, time.Time{}); err != nil || call.Recipient != "+491713920042" {
				t.Errorf("%s, %+q: %+v, %v", vendor, pasted, call, err)
			}
		}
	}
}
