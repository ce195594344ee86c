package whatsapp_test

import (
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"reflect"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/wedsync/wedsync/actors/adapter/contract"
	"github.com/wedsync/wedsync/actors/adapter/internal/adaptertest"
	"github.com/wedsync/wedsync/actors/adapter/protocol"
	"github.com/wedsync/wedsync/actors/event"
)

func TestWhatsAppResponses(t *testing.T) {
	t.Parallel()
	conn := adaptertest.Connected(t, "whatsapp")
	text := &event.Delivery{Body: []byte(`{"text":{"body":"x"},"template":{"name":"t"}}`)}
	for _, test := range []struct {
		d      *event.Delivery
		status int
		body   string
		want   contract.Verdict
	}{
		{nil, 200, `{"messages":[{"id":"wamid.1","message_status":"held_for_quality_assessment"}]}`, contract.Verdict{Kind: contract.KindDelivered, Detail: "wamid.1 held_for_quality_assessment"}},
		{nil, 200, `{"id":"106540352242922"}`, contract.Verdict{Kind: contract.KindDelivered}},
		{nil, 200, `{"messages":[]}`, contract.Verdict{Kind: contract.KindRetry, Reason: "unexpected_answer", Detail: `{"messages":[]}`, Fault: true}},
		{nil, 200, `hello`, contract.Verdict{Kind: contract.KindRetry, Reason: "unexpected_answer", Detail: `hello`, Fault: true}},
		{nil, 502, `hello`, contract.Verdict{Kind: contract.KindRetry, Reason: "http_502", Detail: `hello`, Fault: true}},
		{nil, 400, `{"error":{"message":"no code"}}`, contract.Verdict{Kind: contract.KindDead, Reason: "http_400", Detail: `{"error":{"message":"no code"}}`}},
		{text, 400, `{"error":{"code":131047,"message":"late"}}`, contract.Verdict{Kind: contract.KindInstead, Reason: "131047", Detail: "late", Instead: []byte(`{"template":{"name":"t"}}`)}},
		{nil, 400, `{"error":{"code":131047,"message":"late"}}`, contract.Verdict{Kind: contract.KindDead, Reason: "131047", Detail: "late"}},
		{&event.Delivery{Body: []byte(`{"template":{"name":"t"}}`)}, 400, `{"error":{"code":131047,"message":"late"}}`, contract.Verdict{Kind: contract.KindDead, Reason: "131047", Detail: "late"}},
	} {
		got := conn.Classify(test.d, &event.Answer{Status: test.status, Body: []byte(test.body)})
		if string(got.Instead) != string(test.want.Instead) || got.Kind != test.want.Kind || got.Reason != test.want.Reason ||
			got.Detail != test.want.Detail || got.Fault != test.want.Fault {
			t.Errorf("%d %s: %+v, want %+v", test.status, test.body, got, test.want)
		}
	}
}

func TestHandshake(t *testing.T) {
	t.Parallel()
	h := adaptertest.Connected(t, "whatsapp").(contract.Handshaker)
	query := func(mode, token, challenge string) map[string][]string {
		return map[string][]string{"hub.mode": {mode}, "hub.verify_token": {token}, "hub.challenge": {challenge}}
	}
	if got, err := h.Handshake(query("subscribe", "verify me", "1158201444")); err != nil || got != "1158201444" {
		t.Errorf("handshake gives %q, %v", got, err)
	}
	for name, q := range map[string]map[string][]string{
		"mode": query("unsubscribe", "verify me", "1"), "token": query("subscribe", "verify", "1"), "no token": query("subscribe", "", "1"),
		"challenge": query("subscribe", "verify me", "<script>"), "no challenge": query("subscribe", "verify me", ""), "nothing": nil,
		"long challenge": query("subscribe", "verify me", strings.Repeat("1", 513)),
	} {
		got, err := h.Handshake(q)
		var verify *contract.VerifyError
		if got != "" || !errors.As(err, &verify) {
			t.Errorf("%s: %q, %v; want a VerifyError", name, got, err)
		}
	}
	settings, secrets := adaptertest.ValidConfig("whatsapp")
	delete(secrets, "verify_token")
	if got, err := adaptertest.Connect(t, "whatsapp", settings, secrets).(contract.Handshaker).Handshake(query("subscribe", "", "1")); err == nil {
		t.Errorf("without a verify token every handshake is answered: %q", got)
	}
}

// Code 131056 backs off by 4^n s. Code 131049 defers for a day, which must not expire the delivery.
func TestWhatsAppBackoff(t *testing.T) {
	t.Parallel()
	conn := adaptertest.Connected(t, "whatsapp")
	verdict := func(code string) contract.Verdict {
		return conn.Classify(nil, &event.Answer{Status: 400, Body: []byte(`{"error":{"code":` + code + `}}`)})
	}
	pair := verdict("131056")
	for i, want := range []time.Duration{4 * time.Second, 16 * time.Second, 64 * time.Second} {
		if got := pair.After(i + 1); got != want {
			t.Errorf("after %d failed tries: %v, want %v", i+1, got, want)
		}
	}
	if got := pair.After(1000); got < event.MaxRetryAfter || got > 4*event.MaxRetryAfter {
		t.Errorf("after a thousand: %v", got)
	}
	spared := verdict("131049")
	a, err := contract.Lookup("whatsapp")
	if err != nil {
		t.Fatal(err)
	}
	if limit := time.Duration(a.Describe().Limits.ParkLimit); spared.After(3) != 24*time.Hour || limit < spared.After(3)+time.Hour {
		t.Errorf("waits %v, and dies after %v", spared.After(3), limit)
	}
}

// An erasure finds each message by its author, and a form by an address in its answers.
func TestErasureFindsIncomingContent(t *testing.T) {
	t.Parallel()
	body, err := os.ReadFile("../testdata/whatsapp/inbound/content.json")
	if err != nil {
		t.Fatal(err)
	}
	got, err := adaptertest.Connected(t, "whatsapp").(contract.Receiver).Decode(&contract.Inbound{Body: body})
	if err != nil {
		t.Fatal(err)
	}
	for person, want := range map[string]int{"+33 6 39 98 01 17": 7, "kim@example.org": 1, "jo@example.org": 0} {
		subject, err := event.Person(person)
		if err != nil {
			t.Fatal(err)
		}
		found := 0
		for _, m := range got.Messages {
			if subject.InJSON(m.Payload) {
				found++
			}
		}
		if found != want {
			t.Errorf("%s is in %d messages, want %d", person, found, want)
		}
	}
}

// ReceiptOf accepts the events of WhatsApp's decoder, and no events from other sources.
func TestReceiptOf(t *testing.T) {
	t.Parallel()
	const id = "dlv_089318c064e34e185cf701a2f985e98e"
	hook := `{"object":"whatsapp_business_account","entry":[{"changes":[{"field":"messages","value":{"statuses":[
		{"id":"wamid.X","status":"failed","timestamp":"1773480413","recipient_id":"33612345678","biz_opaque_callback_data":"` + id + `",
		 "errors":[{"code":131026,"title":"t","error_data":{"details":"` + strings.Repeat("long ", 1000) + `"}},{"code":1}]}]}}]}]}`
	got, err := adaptertest.Connected(t, "whatsapp").(contract.Receiver).Decode(&contract.Inbound{Body: []byte(hook)})
	if err != nil {
		t.Fatal(err)
	}
	m := got.Messages[0]
	ev := event.Event{ID: "whk_1", Type: m.Type, Payload: m.Payload, OccurredAt: m.OccurredAt, Source: "webhook:wa"}
	r, _, ok := protocol.ReceiptOf(&ev)
	if !ok || r.DeliveryID != id || r.Integration != "wa" || r.EventID != "whk_1" || r.Status != event.ReceiptFailed ||
		!r.At.Equal(time.Unix(1773480413, 0)) || r.Reason != "131026" || !strings.HasPrefix(r.Detail, "long ") || len(r.Detail) > 1<<10 {
		t.Errorf("%+v, %v", r, ok)
	}
	if raw, _ := json.Marshal(r); strings.Contains(string(raw), "336") || strings.Contains(string(raw), "wamid") {
		t.Errorf("the receipt tells who got it: %s", raw)
	}
	for name, change := range map[string]func(*event.Event){
		"a client":           func(ev *event.Event) { ev.Source = "client:webhook:wa" },
		"another type":       func(ev *event.Event) { ev.Type = event.TypeMessageReceived },
		"no JSON":            func(ev *event.Event) { ev.Payload = json.RawMessage(`{`) },
		"an unknown status":  func(ev *event.Event) { ev.Payload = json.RawMessage(`{"status":"warning","deliveryId":"` + id + `"}`) },
		"no delivery":        func(ev *event.Event) { ev.Payload = json.RawMessage(`{"status":"read"}`) },
		"no delivery's id":   func(ev *event.Event) { ev.Payload = json.RawMessage(`{"status":"read","deliveryId":"` + id + `0"}`) },
		"somebody's own key": func(ev *event.Event) { ev.Payload = json.RawMessage(`{"status":"read","deliveryId":"order 7"}`) },
	} {
		other := ev
		change(&other)
		if r, _, ok := protocol.ReceiptOf(&other); ok {
			t.Errorf("%s: %+v", name, r)
		}
	}
}

// The reference that WhatsApp returns with a status is enough to rebuild the delivery.
func TestReferenceRoundTrip(t *testing.T) {
	t.Parallel()
	const id = "dlv_089318c064e34e185cf701a2f985e98e"
	conn := adaptertest.Connected(t, "whatsapp")
	many := make([]uint64, 100)
	for i := range many {
		many[i] = uint64(1<<40 + i)
	}
	for name, test := range map[string]struct {
		d    event.Delivery
		want contract.Reference
	}{
		"an event's":          {event.Delivery{EventSeq: 7}, contract.Reference{DeliveryID: id, Events: []uint64{7}}},
		"one that came back":  {event.Delivery{EventSeq: 7, Replay: 2, Failed: &event.Failure{Times: 1}}, contract.Reference{DeliveryID: id, Replay: 2, Failed: 1, Events: []uint64{7}}},
		"a digest":            {event.Delivery{EventSeq: 9, Digest: []uint64{7, 9}}, contract.Reference{DeliveryID: id, Events: []uint64{7, 9}}},
		"a test's":            {event.Delivery{}, contract.Reference{DeliveryID: id}},
		"more than there fit": {event.Delivery{EventSeq: 9, Digest: many}, contract.Reference{DeliveryID: id}},
	} {
		test.d.ID, test.d.Body = id, json.RawMessage(`{"template":{"name":"t"}}`)
		call, err := conn.Call(&test.d, test.d.AcceptedAt)
		if err != nil {
			t.Fatal(err)
		}
		var sent struct {
			Data string `json:"biz_opaque_callback_data"`
		}
		if err := json.Unmarshal(call.HTTP.Body, &sent); err != nil || len(sent.Data) > 512 {
			t.Errorf("%s: %v, %d bytes", name, err, len(sent.Data))
		}
		hook := fmt.Sprintf(`{"object":"whatsapp_business_account","entry":[{"changes":[{"field":"messages","value":{"statuses":[
			{"id":"wamid.X","status":"failed","biz_opaque_callback_data":%q}]}}]}]}`, sent.Data)
		got, err := conn.(contract.Receiver).Decode(&contract.Inbound{Body: []byte(hook)})
		if err != nil {
			t.Fatal(err)
		}
		r, ref, ok := protocol.ReceiptOf(&event.Event{Type: got.Messages[0].Type, Payload: got.Messages[0].Payload, Source: "webhook:wa"})
		if !ok || r.DeliveryID != id || !reflect.DeepEqual(ref, test.want) {
			t.Errorf("%s: %+v, want %+v", name, ref, test.want)
		}
	}
	for _, bad := range []string{id + ".0", id + ".0.0", id + ".x.0.7", id + ".0.99999999.7", id + ".0.0.-7", id + "..0.0.7"} {
		payload, _ := json.Marshal(map[string]string{"status": "failed", "deliveryId": bad})
		if _, ref, ok := protocol.ReceiptOf(&event.Event{Type: event.TypeDeliveryStatus, Payload: payload, Source: "webhook:wa"}); ok {
			t.Errorf("%q is taken as %+v", bad, ref)
		}
	}
}

func TestSettingsTemplates(t *testing.T) {
	t.Parallel()
	settings, secrets := adaptertest.ValidConfig("whatsapp")
	many := make([]string, 21)
	for i := range many {
		many[i] = "venue"
	}
	for _, test := range []struct {
		eventType string
		template  map[string]any
		says      string
	}{
		{"timeline.updated", map[string]any{"name": "Timeline"}, "a-z, 0-9 and _"},
		{"timeline.updated", map[string]any{}, "a-z, 0-9 and _"},
		{"Timeline", map[string]any{"name": "x"}, "timeline.updated"},
		{"timeline.updated", map[string]any{"name": "x", "language": "?"}, "en_US"},
		{"*", map[string]any{"name": "x", "parameters": []string{"$everything"}}, "$summary"},
		{"*", map[string]any{"name": "x", "parameters": []string{""}}, "payload field"},
		{"*", map[string]any{"name": "x", "parameters": many}, "at most 20"},
	} {
		in := adaptertest.WithSetting(event.Integration{Settings: json.RawMessage(settings)}, "templates", map[string]any{test.eventType: test.template})
		got, text := adaptertest.Problems(t, "whatsapp", string(in.Settings), secrets)
		if !slices.Equal(got, []string{"settings.templates." + test.eventType}) || !strings.Contains(text, test.says) {
			t.Errorf("%v: %q, want one that says %q", test.template, text, test.says)
		}
	}
}
