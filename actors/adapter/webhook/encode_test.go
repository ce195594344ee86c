package webhook_test

import (
	"encoding/json"
	"errors"
	"maps"
	"net/http"
	"slices"
	"testing"
	"time"

	"github.com/wedsync/wedsync/actors/adapter/contract"
	"github.com/wedsync/wedsync/actors/adapter/internal/adaptertest"
	"github.com/wedsync/wedsync/actors/event"
)

func TestStudioCloudBody(t *testing.T) {
	t.Parallel()
	conn := adaptertest.Connected(t, "studiocloud")
	ev := adaptertest.SampleOf(t, "studiocloud", event.TypeTimelineUpdated)
	body := adaptertest.Encoded(t, conn, ev)
	want := []string{"client_id", "client_name", "location", "shoot_date", "special_requests", "status", "timeline", "wedding_id"}
	if got := slices.Sorted(maps.Keys(body)); !slices.Equal(got, want) {
		t.Errorf("fields %v", got)
	}
	if body["shoot_date"] != "2026-06-20T16:00:00+02:00" {
		t.Errorf("shoot_date %v: the offset must be kept", body["shoot_date"])
	}
	body = adaptertest.Encoded(t, conn, adaptertest.WithPayload(t, ev, map[string]any{"venue": nil, "schedule": nil, "notes": nil}))
	for _, field := range []string{"location", "timeline", "special_requests"} {
		if v, given := body[field]; given {
			t.Errorf("%s is %v, and would be erased: the event says nothing about it", field, v)
		}
	}
	if body = adaptertest.Encoded(t, conn, adaptertest.WithPayload(t, ev, map[string]any{"coupleId": 42})); body["client_id"] != "42" {
		t.Errorf("client_id %v, want the number as text", body["client_id"])
	}
	for field, values := range map[string][]any{
		"coupleId":     {nil, "", []int{1}, map[string]any{}},
		"ceremonyTime": {nil, "", "03/04/2026", "2026-06-20T16:00:00", 1773480413},
		"venue":        {map[string]any{"name": "x"}, []string{"x"}},
	} {
		for _, value := range values {
			adaptertest.EncodeError(t, conn, adaptertest.WithPayload(t, ev, map[string]any{field: value}), field)
		}
	}
}

func TestStudioCloudMessage(t *testing.T) {
	t.Parallel()
	conn := adaptertest.Connected(t, "studiocloud")
	ev := adaptertest.SampleOf(t, "studiocloud", event.TypeClientMessage)
	body := adaptertest.Encoded(t, conn, adaptertest.WithPayload(t, ev, map[string]any{"ceremonyTime": nil, "notes": "not this", "text": "Hello"}))
	if _, given := body["shoot_date"]; given || body["special_requests"] != "Hello" || body["client_id"] != "cpl_7Qm2x" {
		t.Errorf("body %v", body)
	}
	for field, values := range map[string][]any{"text": {nil, "", []string{"x"}}, "coupleId": {nil}, "ceremonyTime": {"soon"}} {
		for _, value := range values {
			adaptertest.EncodeError(t, conn, adaptertest.WithPayload(t, ev, map[string]any{field: value}), field)
		}
	}
}

func TestVenueMasterBody(t *testing.T) {
	t.Parallel()
	conn := adaptertest.Connected(t, "venuemaster")
	guests := adaptertest.SampleOf(t, "venuemaster", event.TypeGuestCountChanged)
	data := adaptertest.Encoded(t, conn, guests)["data"].(map[string]any)
	if data["guest_count"] != 118.0 || data["previous_guest_count"] != 124.0 || data["client_id"] != "cpl_7Qm2x" {
		t.Errorf("data %v", data)
	}
	data = adaptertest.Encoded(t, conn, adaptertest.WithPayload(t, guests, map[string]any{"guestCount": 0, "previousGuestCount": nil, "notes": nil}))["data"].(map[string]any)
	if _, given := data["previous_guest_count"]; given || data["guest_count"] != 0.0 {
		t.Errorf("data %v: nought is a number, and nothing is nothing", data)
	}
	for field, values := range map[string][]any{
		"coupleId": {nil}, "venueId": {[]int{1}},
		"guestCount":         {nil, -1, 1.5, "many", 1 << 40},
		"previousGuestCount": {"many"},
	} {
		for _, value := range values {
			adaptertest.EncodeError(t, conn, adaptertest.WithPayload(t, guests, map[string]any{field: value}), field)
		}
	}
	moved := adaptertest.SampleOf(t, "venuemaster", event.TypeWeddingDateChanged)
	adaptertest.EncodeError(t, conn, adaptertest.WithPayload(t, moved, map[string]any{"ceremonyTime": "soon"}), "ceremonyTime")
	adaptertest.EncodeError(t, conn, adaptertest.WithPayload(t, moved, map[string]any{"previousCeremonyTime": "then"}), "previousCeremonyTime")
	details := adaptertest.SampleOf(t, "venuemaster", event.TypeEventDetails)
	for field, value := range map[string]any{"coupleId": "", "ceremonyTime": nil, "endTime": "late", "guestCount": "many", "layout": []int{1}, "setupTime": "early"} {
		adaptertest.EncodeError(t, conn, adaptertest.WithPayload(t, details, map[string]any{field: value}), field)
	}
	adaptertest.EncodeError(t, conn, adaptertest.WithPayload(t, adaptertest.SampleOf(t, "venuemaster", event.TypeSetupChanged), map[string]any{"layout": []int{1}}), "layout")
}

// TestVenueDetails sends and receives the same details under each venue system's field names.
func TestVenueDetails(t *testing.T) {
	t.Parallel()
	for vendor, words := range map[string][]string{ // names for couple, venue, start, end, guests, layout, setup
		"venuemaster":   {"client_id", "venue_id", "event_date", "event_end", "guest_count", "layout", "setup_time"},
		"partyrental":   {"customer_id", "site_id", "event_start", "event_end", "head_count", "floor_plan", "delivery_time"},
		"eventplanning": {"clientId", "venueId", "startsAt", "endsAt", "attendees", "seatingPlan", "setupAt"},
	} {
		conn := adaptertest.Connected(t, vendor)
		told := adaptertest.SampleOf(t, vendor, event.TypeEventDetails)
		body, err := conn.Encode(told)
		if err != nil {
			t.Fatal(err)
		}
		data := adaptertest.Encoded(t, conn, told)["data"].(map[string]any)
		for _, word := range words {
			if _, given := data[word]; !given {
				t.Errorf("%s is not told %s, only %v", vendor, word, data)
			}
		}
		got, err := conn.(contract.Receiver).Decode(&contract.Inbound{Header: http.Header{}, Body: body})
		if err != nil || len(got.Messages) != 1 || got.Messages[0].WeddingID != "cpl_7Qm2x" {
			t.Fatalf("%s: its own words give %+v, %v", vendor, got, err)
		}
		var sent, back map[string]any
		if err := errors.Join(json.Unmarshal(told.Payload, &sent), json.Unmarshal(got.Messages[0].Payload, &back)); err != nil {
			t.Fatal(err)
		}
		for _, field := range []string{"coupleId", "venueId", "ceremonyTime", "endTime", "guestCount", "layout", "setupTime"} {
			if back[field] != sent[field] || back[field] == nil {
				t.Errorf("%s: %s is %v, and comes back as %v", vendor, field, sent[field], back[field])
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
		got, err := adaptertest.Connected(t, "webhook").(contract.Receiver).Decode(&contract.Inbound{
			Header: http.Header{}, Body: []byte(`{"type":"a.b","timestamp":` + given + `,"data":{}}`),
		})
		if err != nil || !got.Messages[0].OccurredAt.Equal(want) {
			t.Errorf("%s gives %v, %v; want %s", given, got.Messages, err, want)
		}
	}
	for _, given := range []string{`"inf"`, `"NaN"`, `"2026-03-14"`, `1e300`} {
		if got, err := adaptertest.Connected(t, "webhook").(contract.Receiver).Decode(&contract.Inbound{
			Header: http.Header{}, Body: []byte(`{"type":"a.b","timestamp":` + given + `,"data":{}}`),
		}); err == nil {
			t.Errorf("%s gives %v", given, got.Messages)
		}
	}
}
