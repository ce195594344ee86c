package webhook_test

import (
	"errors"
	"testing"
	"time"

	"github.com/wedsync/wedsync/actors/adapter/contract"
	"github.com/wedsync/wedsync/actors/adapter/internal/adaptertest"
	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/wedding/record"
)

var bridges = []string{"studiocloud", "irisworks", "shootq", "venuemaster", "partyrental", "eventplanning"}

// written returns the body that an event causes while the wedding is w, or "skipped".
func written(t *testing.T, conn contract.Connection, eventType, payload string, w record.Wedding) string {
	t.Helper()
	body, err := conn.Encode(&event.Event{Type: eventType, Payload: []byte(payload)})
	if err != nil {
		t.Fatal(err)
	}
	call, err := conn.(contract.RecordWriter).CallFor(&event.Delivery{EventType: eventType, Body: body}, &w, time.Unix(1, 0))
	if errors.Is(err, contract.ErrUnsupported) {
		return "skipped"
	} else if err != nil {
		t.Fatal(err)
	}
	return string(call.HTTP.Body)
}

func TestBridgesCarryEveryFactOfTheirFormat(t *testing.T) {
	t.Parallel()
	values := map[string]string{
		"couple": "Zoë & Kai", "start": "2031-06-14", "end": "2031-06-15", "place": "Old Mill", "room": "Loft", "address": "1 Mill Lane",
		"guestCount": "77", "setupTime": "2031-06-13", "layout": "Rows", "schedule": `[{"title":"Cake"}]`, "status": "[Cancelled]",
	}
	for _, vendor := range bridges {
		conn := adaptertest.Connected(t, vendor)
		body := written(t, conn, "timeline.updated", `{"coupleId":"c1","ceremonyTime":"2030-01-01"}`, record.Wedding{Status: record.Cancelled, Values: values})
		for _, name := range contract.FormatOf(conn).Facts {
			adaptertest.Has(t, body, values[name], "!2030", `!"":`)
		}
	}
}

func TestBridgesIdentifyAWeddingByItsRecordKey(t *testing.T) {
	t.Parallel()
	for _, vendor := range bridges {
		conn := adaptertest.Connected(t, vendor)
		for _, key := range []string{"8", "wedding:8"} {
			w := record.Wedding{ID: "8", Key: key, Status: record.Planned}
			adaptertest.Has(t, written(t, conn, "timeline.updated", `{"coupleId":"5","ceremonyTime":"2030-01-01"}`, w), `"`+key+`"`)
		}
	}
}

func TestTheRetiredFieldsSettingHasNoEffect(t *testing.T) {
	t.Parallel()
	w := record.Wedding{Key: "civil", Status: record.Cancelled, Values: map[string]string{"room": "Loft"}}
	for _, fields := range []string{"basic", "all"} {
		conn := adaptertest.ConnectWith(t, "studiocloud", map[string]any{"fields": fields})
		adaptertest.Has(t, written(t, conn, "wedding.cancelled", `{"coupleId":"c1"}`, w), `"wedding_id":"civil"`, `"status":"cancelled"`, "Loft")
	}
}

func TestBridgeBodies(t *testing.T) {
	t.Parallel()
	const id, moved = `{"coupleId":"c1"}`, `{"coupleId":"c1","ceremonyTime":"2031-06-14","venue":"Hall 7","notes":"No drone"}`
	place := map[string]string{"place": "Old Mill"}
	for name, test := range map[string]struct {
		vendor, eventType, payload string
		wedding                    record.Wedding
		want                       []string
	}{
		"a mapping's value wins": {
			"shootq", "timeline.updated", moved,
			record.Wedding{Status: record.Planned, Values: place, Rewritten: map[string]bool{"place": true}},
			[]string{"Hall 7"},
		},
		"a mark precedes the notes":       {"shootq", "timeline.updated", moved, record.Wedding{Status: record.Postponed}, []string{"[Postponed] No drone"}},
		"notes are left alone":            {"shootq", "wedding.date_changed", id, record.Wedding{Status: record.Planned}, []string{"!special_requests"}},
		"another supplier's cancellation": {"shootq", "booking.cancelled", id, record.Wedding{Status: record.Planned}, []string{"skipped"}},
		"an outdated cancellation": {
			"venuemaster", "wedding.cancelled", id, record.Wedding{Status: record.Planned, Marked: true}, []string{"!ancelled", `"notes":""`},
		},
		"cleared facts": {
			"venuemaster", "guest_count.changed", `{"coupleId":"c1","cleared":["guestCount"]}`,
			record.Wedding{Status: record.Planned, Values: map[string]string{"guestCount": "", "place": "", "schedule": ""}},
			[]string{`"guest_count":null`, `"venue_name":"To be announced"`, `"timeline":[]`, "!room"},
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			adaptertest.Has(t, written(t, adaptertest.Connected(t, test.vendor), test.eventType, test.payload, test.wedding), test.want...)
		})
	}
}

func TestSampleDoesNotNameTheCouplesRecord(t *testing.T) {
	t.Parallel()
	a, _ := contract.Lookup("shootq")
	settings, secrets := adaptertest.ValidConfig("shootq")
	conn, err := a.Connect(event.Integration{Settings: []byte(settings), Owner: map[string]string{"coupleId": "c1"}}, secrets)
	if err != nil {
		t.Fatal(err)
	}
	for test, want := range map[bool]string{true: `"test-c1"`, false: `"c1"`} {
		adaptertest.Has(t, adaptertest.Sent(t, conn, &event.Event{Test: test, Type: "wedding.cancelled", Payload: []byte(`{"coupleId":"c1"}`)}), want)
	}
}
