package whatsapp_test

import (
	"encoding/json"
	"strings"
	"testing"
	"time"

	"github.com/wedsync/wedsync/actors/adapter/contract"
	"github.com/wedsync/wedsync/actors/adapter/internal/adaptertest"
	"github.com/wedsync/wedsync/actors/adapter/internal/sample"
	"github.com/wedsync/wedsync/actors/event"
)

// accepted returns the request that Meta accepts if it has approved only one template, or "" if the message fails.
func accepted(t *testing.T, conn contract.Connection, ev *event.Event, approved string) string {
	t.Helper()
	body, err := conn.Encode(ev)
	if err != nil {
		t.Fatal(err)
	}
	for body != nil {
		d := &event.Delivery{ID: "dlv_1", Body: body}
		call, err := conn.Call(d, time.Unix(1, 0))
		if err != nil {
			t.Fatal(err)
		}
		if sent := string(call.HTTP.Body); strings.Contains(sent, `"name":"`+approved+`"`) {
			return sent
		}
		body = conn.Classify(d, &event.Answer{Status: 404, Body: []byte(`{"error":{"code":132001}}`)}).Instead
	}
	return ""
}

func TestOneTemplateCarriesAllNews(t *testing.T) {
	t.Parallel()
	for approved, templates := range map[string]string{
		"timeline_updated": `{}`,
		"news":             `{"*":{"name":"news","parameters":["$couple","$summary"]}}`,
		"change":           `{"timeline.updated":{"name":"change","parameters":["$summary"],"buttons":["$confirm","$token"]},"wedding.cancelled":{"name":"goodbye"}}`,
	} {
		conn := adaptertest.ConnectWith(t, "whatsapp", map[string]any{"templates": json.RawMessage(templates)})
		if warnings := conn.(contract.Warner).Warnings(); warnings != nil {
			t.Errorf("%s: %v", approved, warnings)
		}
		for _, ev := range sample.Events(sample.NoticeTypes()...) {
			sent := accepted(t, conn, &ev, approved)
			if sent == "" {
				t.Errorf("%s does not carry %s", approved, ev.Type)
			}
			if ev.Type == event.TypeWeddingCancelled {
				adaptertest.Has(t, sent, "Wedding cancelled")
			}
		}
	}
}

func TestWhatTheGeneralTemplateDoesNotReplace(t *testing.T) {
	t.Parallel()
	conn, cancelled := adaptertest.Connected(t, "whatsapp"), adaptertest.SampleOf(t, "whatsapp", event.TypeWeddingCancelled)
	adaptertest.Has(t, adaptertest.Sent(t, conn, cancelled), `"name":"wedding_cancelled"`, "!timeline_updated")

	code := &event.Event{Type: event.TypeAddressCode, Payload: []byte(`{"code":"204060","coupleId":"c1"}`)}
	if sent := accepted(t, conn, code, "timeline_updated"); sent != "" {
		t.Errorf("a code was sent as news: %s", sent)
	}

	onlyFacts := json.RawMessage(`{"timeline.updated":{"name":"moved","parameters":["$couple","ceremonyTime"]}}`)
	conn = adaptertest.ConnectWith(t, "whatsapp", map[string]any{"templates": onlyFacts})
	if sent := accepted(t, conn, cancelled, "moved"); sent != "" {
		t.Errorf("a cancellation was sent as a new time: %s", sent)
	}
	if len(conn.(contract.Warner).Warnings()) != 1 {
		t.Error("there is no warning that one template is not enough")
	}
}
