package adapter_test

import (
	"encoding/json"
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/wedsync/wedsync/actors/adapter"
	"github.com/wedsync/wedsync/actors/event"
)

// A receiver that parses and re-encodes the JSON gets the bytes that were signed.
func TestBodiesHaveNoOptionalEscapes(t *testing.T) {
	t.Parallel()
	const said = `{"coupleId":"c1","ceremonyTime":"2027-05-01","venue":"Smith \u0026 Sons \u003cbarn\u003e","notes":"caf\u00e9 \\u0026 \"bar\" 1\/2 \ud83d\ude00 \u0007\n"}`
	for _, vendor := range []string{"studiocloud", "webhook", "slack", "whatsapp"} {
		conn := connected(t, vendor)
		body, err := conn.Encode(&event.Event{ID: "e1", Type: adapter.TypeTimelineUpdated, Channel: "a:b", Payload: json.RawMessage(said)})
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
		got, err := connected(t, c.vendor).(adapter.Receiver).Decode(&adapter.Inbound{Header: http.Header{}, Body: []byte(c.body)})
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
			if body, err := connected(t, vendor).(adapter.ProfileKeeper).EncodeProfile(p); err != nil || !strings.Contains(string(body), field) {
				t.Errorf("%s is told %s, %v; want %s", vendor, body, err, field)
			}
		}
	}
}

// TestWebhookTimes parses the timestamp formats of other programming languages.
func TestWebhookTimes(t *testing.T) {
	t.Parallel()
	want := time.Date(2026, 3, 14, 9, 26, 53, 0, time.UTC)
	for _, given := range []string{
		`1773480413`, `1773480413.25`, `1773480413000`, `"1773480413000"`, `1773480413000000`, `"2026-03-14T10:26:53+0100"`, `"20260314T092653Z"`,
	} {
		got, err := connected(t, "webhook").(adapter.Receiver).Decode(&adapter.Inbound{
			Header: http.Header{}, Body: []byte(`{"type":"a.b","timestamp":` + given + `,"data":{}}`),
		})
		if err != nil || !got.Messages[0].OccurredAt.Equal(want) {
			t.Errorf("%s gives %v, %v; want %s", given, got.Messages, err, want)
		}
	}
	for _, given := range []string{`"inf"`, `"NaN"`, `"2026-03-14"`, `1e300`} {
		if got, err := connected(t, "webhook").(adapter.Receiver).Decode(&adapter.Inbound{
			Header: http.Header{}, Body: []byte(`{"type":"a.b","timestamp":` + given + `,"data":{}}`),
		}); err == nil {
			t.Errorf("%s gives %v", given, got.Messages)
		}
	}
}

func TestWhatsAppNumbers(t *testing.T) {
	t.Parallel()
	conn := connected(t, "whatsapp")
	a, err := adapter.Lookup("whatsapp")
	if err != nil {
		t.Fatal(err)
	}
	for given, want := range map[string]string{
		"+49 (0)211 555-0170": "+492115550170", "0039 06 555 0170": "+39065550170", "+1 (415) 555.0132": "+14155550132",
		"0211 5550170": "", "+49 211 5550170 ext. 3": "", "+": "",
	} {
		if err := a.(adapter.Addresser).CheckRecipient(given); (err == nil) != (want != "") {
			t.Errorf("%s: %v", given, err)
		}
		if want == "" {
			continue
		}
		call, err := conn.Call(&event.Delivery{ID: "dlv_1", Recipient: given, Body: []byte(`{"text":{"body":"x"}}`)}, time.Now())
		if err != nil || call.Recipient != want || !strings.Contains(string(call.HTTP.Body), `"to":"`+want+`"`) {
			t.Errorf("%s is called at %+v, %v", given, call, err)
		}
	}
}

func TestWhatsAppTemplateParts(t *testing.T) {
	t.Parallel()
	_, secrets := validConfig("whatsapp")
	conn := connect(t, "whatsapp", `{"phone_number_id":"106540352242922","to":"+33612345678","templates":{"*":{
		"name":"news","header":["$title"],"parameters":{"who":"$couple","place":"venue"},"buttons":["","coupleId"]}}}`, secrets)
	body, err := conn.Encode(sampleOf(t, "whatsapp", adapter.TypeTimelineUpdated))
	const want = `"components":[{"type":"header","parameters":[{"type":"text","text":"Timeline updated"}]},` +
		`{"type":"body","parameters":[{"type":"text","parameter_name":"place","text":"Château de Vaux, Orangerie"},{"type":"text","parameter_name":"who","text":"Amélie & Jonas"}]},` +
		`{"type":"button","sub_type":"url","index":"1","parameters":[{"type":"text","text":"cpl_7Qm2x"}]}]`
	if err != nil || !strings.Contains(string(body), want) {
		t.Errorf("%s, %v; want %s", body, err, want)
	}
}

// A Slack channel error dead-letters the delivery if a mapping named the channel, and pauses the integration if
// it is the default channel.
func TestSlackChannelErrors(t *testing.T) {
	t.Parallel()
	conn := connect(t, "slack", `{"channel":"C024BE91L"}`, event.Secrets{"bot_token": {event.SecretOf("xoxb-1")}})
	for _, c := range []struct {
		recipient, code string
		want            adapter.Kind
	}{
		{"#florists", "is_archived", adapter.KindDead},
		{"#florists", "channel_not_found", adapter.KindDead},
		{"#florists", "token_revoked", adapter.KindPause},
		{"", "is_archived", adapter.KindPause},
	} {
		v := conn.Classify(&event.Delivery{Recipient: c.recipient}, &event.Answer{Status: 200, Body: []byte(`{"ok":false,"error":"` + c.code + `"}`)})
		if v.Kind != c.want || v.Reason != c.code {
			t.Errorf("%s to %q: %+v, want %v", c.code, c.recipient, v, c.want)
		}
	}
}

func TestValuesAsLibrariesWriteThem(t *testing.T) {
	t.Parallel()
	mail := connectWith(t, "email", map[string]any{"time_zone": "Europe/Rome", "from": "D'Angelo Events <w@example.com>", "to": "Sé O'Shea <a@example.com>"})
	with := func(vendor, eventType string, fields map[string]any) *event.Event {
		return withPayload(t, sampleOf(t, vendor, eventType), fields)
	}
	const start = "2031-05-10T16:00:00+02:00[Europe/Rome]"
	m := mailOf(t, mail, with("email", adapter.TypeTimelineUpdated, map[string]any{"ceremonyTime": start, "endTime": start}))
	has(t, m.Calendar, "DTSTART:20310510T140000Z", "DTEND:20310510T150000Z", "ORGANIZER;CN=D'Angelo Events:mailto:w@", "ATTENDEE;CN=Sé O'Shea;")

	for given, shown := range map[string]string{"2031-05-10T09:00:00+00:00": "11:00", "2031-05-10T09:00:00Z": "11:00", "2031-05-10T09:00:00+01:00": "09:00"} {
		has(t, mailOf(t, mail, with("email", adapter.TypeTimelineUpdated, map[string]any{"ceremonyTime": given})).Text, "10 May 2031, "+shown)
		noZone := func(w *event.WeddingSummary) { w.TimeZone, w.Start = "", given }
		has(t, mailOf(t, mail, changed("timeline.updated", `{}`, noZone, change("start", "", given))).Subject, "ceremony at "+shown)
	}

	guests := changed("guest_count.changed", `{"guestCount":96.0}`, func(w *event.WeddingSummary) { w.GuestCount = "96" }, change("guestCount", "120", "96"))
	has(t, mailOf(t, mail, guests).Subject, "now 96 guests (was 120)")
	for count, valid := range map[string]bool{`96.0`: true, `"96.00"`: true, `96.5`: false, `"1.000"`: false, `-1.0`: false} {
		ev := with("tripleseat", adapter.TypeGuestCountChanged, map[string]any{"guestCount": json.RawMessage(count)})
		if _, err := connected(t, "tripleseat").Encode(ev); (err == nil) != valid {
			t.Errorf("%s guests: %v", count, err)
		}
	}
}

func TestPastedPhoneNumbers(t *testing.T) {
	t.Parallel()
	for _, vendor := range []string{"sms", "whatsapp"} {
		for _, pasted := range []string{"\u202d+49 171 3920042\u202c", "\u200e+49\u2009171\u2212392\u202f0042", "\ufeff+49 (0)171 3920042\t"} {
			conn := connectWith(t, vendor, map[string]any{"to": pasted})
			body, _ := conn.Encode(anHourLater(nil))
			if call, err := conn.Call(&event.Delivery{Body: body}, time.Time{}); err != nil || call.Recipient != "+491713920042" {
				t.Errorf("%s, %+q: %+v, %v", vendor, pasted, call, err)
			}
		}
	}
}

func TestWhatsAppSendsCodesByTemplate(t *testing.T) {
	t.Parallel()
	const button = `{"type":"button","sub_type":"url","index":"0","parameters":[{"type":"text","text":"204060"}]}`
	code := &event.Event{Type: adapter.TypeAddressCode, Payload: []byte(`{"code":"204060"}`)}
	for templates, want := range map[string][]string{
		`{}`: {`"name":"address_code"`, button},
		`{"*":{"name":"news","parameters":["$couple","$summary"]}}`:          {`"name":"address_code"`, button},
		`{"*":{"name":"news","parameters":["$summary"]}}`:                    {`"name":"news"`, "204060", "!button"},
		`{"address.code":{"name":"otp","parameters":["code"]}}`:              {`"name":"otp"`, button},
		`{"address.code":{"name":"otp","parameters":["code"],"buttons":[]}}`: {`"name":"otp"`, "!button"},
	} {
		conn := connectWith(t, "whatsapp", map[string]any{"mode": "text", "templates": json.RawMessage(templates)})
		has(t, sent(t, conn, code), append(want, `"type":"template"`)...)
	}
}
