package whatsapp_test

import (
	"encoding/json"
	"slices"
	"strings"
	"testing"
	"time"
	"unicode/utf8"

	"github.com/wedsync/wedsync/actors/adapter/contract"
	"github.com/wedsync/wedsync/actors/adapter/internal/adaptertest"
	"github.com/wedsync/wedsync/actors/event"
)

// whatsAppWire returns the message that would be sent.
func whatsAppWire(t *testing.T, conn contract.Connection, ev *event.Event) (wire struct {
	To       string
	Type     string
	Callback string `json:"biz_opaque_callback_data"`
	Text     *struct{ Body string }
	Template *struct {
		Name       string
		Language   struct{ Code string }
		Components []struct {
			Parameters []struct{ Type, Text string }
		}
	}
},
) {
	t.Helper()
	body, err := conn.Encode(ev)
	if err != nil {
		t.Fatal(err)
	}
	call, err := conn.Call(&event.Delivery{ID: "dlv_1", Body: body}, time.Unix(1, 0))
	if err != nil {
		t.Fatal(err)
	}
	if err := json.Unmarshal(call.HTTP.Body, &wire); err != nil {
		t.Fatal(err)
	}
	if call.Recipient != wire.To || wire.Callback != "dlv_1" {
		t.Errorf("recipient %q, to %q, callback data %q", call.Recipient, wire.To, wire.Callback)
	}
	return wire
}

func TestWhatsAppTemplates(t *testing.T) {
	t.Parallel()
	settings, secrets := adaptertest.ValidConfig("whatsapp")
	in := adaptertest.WithSetting(event.Integration{Settings: json.RawMessage(settings)}, "templates", map[string]any{
		"timeline.updated":  map[string]any{"name": "timeline_v2", "language": "fr", "parameters": []string{"coupleName", "ceremonyTime", "$title", "guestCount"}},
		"wedding.cancelled": map[string]any{"name": "goodbye"},
		"*":                 map[string]any{"name": "anything", "parameters": []string{"$title", "$summary"}},
	})
	conn := adaptertest.Connect(t, "whatsapp", string(in.Settings), secrets)
	ev := adaptertest.WithPayload(t, adaptertest.SampleOf(t, "whatsapp", event.TypeTimelineUpdated), map[string]any{
		"coupleName": "A\n\tB      C", "guestCount": 12,
	})
	wire := whatsAppWire(t, conn, ev)
	if wire.Type != "template" || wire.Template.Name != "timeline_v2" || wire.Template.Language.Code != "fr" || wire.To != "+33612345678" {
		t.Errorf("message %+v", wire)
	}
	var got []string
	for _, p := range wire.Template.Components[0].Parameters {
		got = append(got, p.Text)
	}
	if want := []string{"A B C", "Saturday 20 June 2026, 16:00 (UTC+02:00)", "Timeline updated", "12"}; !slices.Equal(got, want) {
		t.Errorf("parameters %q, want %q", got, want)
	}
	for field, value := range map[string]any{"coupleName": nil, "guestCount": []int{1}, "ceremonyTime": " \n "} {
		adaptertest.EncodeError(t, conn, adaptertest.WithPayload(t, ev, map[string]any{field: value}), field)
	}
	if wire := whatsAppWire(t, conn, adaptertest.SampleOf(t, "whatsapp", event.TypeWeddingCancelled)); wire.Template.Name != "goodbye" || wire.Template.Components != nil || wire.Template.Language.Code != "en_US" {
		t.Errorf("message %+v", wire.Template)
	}
	if wire := whatsAppWire(t, conn, adaptertest.SampleOf(t, "whatsapp", event.TypeGuestCountChanged)); wire.Template.Name != "anything" {
		t.Errorf("message %+v", wire.Template)
	}

	standard := adaptertest.Connected(t, "whatsapp")
	odd := *adaptertest.SampleOf(t, "whatsapp", event.TypeGuestCountChanged)
	odd.Type = "cake-layers.changed"
	odd.Payload = json.RawMessage(`{"coupleId":"c","notes":"Only a note"}`)
	wire = whatsAppWire(t, standard, &odd)
	if wire.Template.Name != "cake_layers_changed" || wire.Template.Components[0].Parameters[1].Text != "Cake layers changed. Only a note." {
		t.Errorf("message %+v", wire.Template)
	}
	odd.Payload = json.RawMessage(`{"coupleId":"c"}`)
	if wire = whatsAppWire(t, standard, &odd); wire.Template.Components[0].Parameters[1].Text != "Cake layers changed." {
		t.Errorf("message %+v", wire.Template)
	}
	odd.Payload = json.RawMessage(`{"notes":"x"}`)
	if wire = whatsAppWire(t, standard, &odd); wire.Template.Components[0].Parameters[0].Text != "Cake layers changed" {
		t.Errorf("without a couple: message %+v", wire.Template)
	}
	odd.Type = event.TypeGuestCountChanged
	adaptertest.EncodeError(t, standard, &odd, "coupleName")
}

func TestWhatsAppSizes(t *testing.T) {
	t.Parallel()
	settings, secrets := adaptertest.ValidConfig("whatsapp")
	long := strings.Repeat("né ", 5000)
	fields := map[string]any{"coupleName": long, "venue": long, "notes": long, "reason": long, "layout": long}
	for _, mode := range []string{"template", "text"} {
		in := adaptertest.WithSetting(event.Integration{Settings: json.RawMessage(settings)}, "mode", mode)
		wire := whatsAppWire(t, adaptertest.Connect(t, "whatsapp", string(in.Settings), secrets),
			adaptertest.WithPayload(t, adaptertest.SampleOf(t, "whatsapp", event.TypeTimelineUpdated), fields))
		if wire.Type != mode {
			t.Fatalf("type %q, want %q", wire.Type, mode)
		}
		if mode == "text" {
			if n := utf8.RuneCountInString(wire.Text.Body); n > 4096 || n < 4000 {
				t.Errorf("a text of %d characters", n)
			}
			continue
		}
		total := 0
		for _, p := range wire.Template.Components[0].Parameters {
			total += utf8.RuneCountInString(p.Text)
		}
		if total > 1024 {
			t.Errorf("parameters of %d characters", total)
		}
	}
}

func TestWhatsAppNumbers(t *testing.T) {
	t.Parallel()
	conn := adaptertest.Connected(t, "whatsapp")
	a, err := contract.Lookup("whatsapp")
	if err != nil {
		t.Fatal(err)
	}
	for given, want := range map[string]string{
		"+49 (0)211 555-0170": "+492115550170", "0039 06 555 0170": "+39065550170", "+1 (415) 555.0132": "+14155550132",
		"0211 5550170": "", "+49 211 5550170 ext. 3": "", "+": "",
	} {
		if err := a.(contract.Addresser).CheckRecipient(given); (err == nil) != (want != "") {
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
	_, secrets := adaptertest.ValidConfig("whatsapp")
	conn := adaptertest.Connect(t, "whatsapp", `{"phone_number_id":"106540352242922","to":"+33612345678","templates":{"*":{
		"name":"news","header":["$title"],"parameters":{"who":"$couple","place":"venue"},"buttons":["","coupleId"]}}}`, secrets)
	body, err := conn.Encode(adaptertest.SampleOf(t, "whatsapp", event.TypeTimelineUpdated))
	const want = `"components":[{"type":"header","parameters":[{"type":"text","text":"Timeline updated"}]},` +
		`{"type":"body","parameters":[{"type":"text","parameter_name":"place","text":"Château de Vaux, Orangerie"},{"type":"text","parameter_name":"who","text":"Amélie & Jonas"}]},` +
		`{"type":"button","sub_type":"url","index":"1","parameters":[{"type":"text","text":"cpl_7Qm2x"}]}]`
	if err != nil || !strings.Contains(string(body), want) {
		t.Errorf("%s, %v; want %s", body, err, want)
	}
}

func TestWhatsAppSendsCodesByTemplate(t *testing.T) {
	t.Parallel()
	const button = `{"type":"button","sub_type":"url","index":"0","parameters":[{"type":"text","text":"204060"}]}`
	code := &event.Event{Type: event.TypeAddressCode, Payload: []byte(`{"code":"204060"}`)}
	for templates, want := range map[string][]string{
		`{}`: {`"name":"address_code"`, button},
		`{"*":{"name":"news","parameters":["$couple","$summary"]}}`:          {`"name":"address_code"`, button},
		`{"*":{"name":"news","parameters":["$summary"]}}`:                    {`"name":"news"`, "204060", "!button"},
		`{"address.code":{"name":"otp","parameters":["code"]}}`:              {`"name":"otp"`, button},
		`{"address.code":{"name":"otp","parameters":["code"],"buttons":[]}}`: {`"name":"otp"`, "!button"},
	} {
		conn := adaptertest.ConnectWith(t, "whatsapp", map[string]any{"mode": "text", "templates": json.RawMessage(templates)})
		adaptertest.Has(t, adaptertest.Sent(t, conn, code), append(want, `"type":"template"`)...)
	}
}

// A user who hides their number is addressed by the user ID from their message.
func TestWhatsAppUserIDs(t *testing.T) {
	t.Parallel()
	const user = "FR.13491208655302741918"
	a, err := contract.Lookup("whatsapp")
	if err != nil {
		t.Fatal(err)
	}
	for address, good := range map[string]bool{user: true, "US.ENT.11815799212886844830": true, "FR.": false, "fr.1": false, "FR.1 2": false, "@amelie": false} {
		if err := a.(contract.Addresser).CheckRecipient(address); (err == nil) != good {
			t.Errorf("%s: %v", address, err)
		}
	}
	conn := adaptertest.Connect(t, "whatsapp", `{"phone_number_id":"106540352242922","to":"`+user+`"}`, event.Secrets{"access_token": {event.SecretOf("token")}})
	for _, recipient := range []string{"", user} {
		call, err := conn.Call(&event.Delivery{ID: "dlv_1", Recipient: recipient, Body: []byte(`{"template":{"name":"t"}}`)}, time.Now())
		if err != nil {
			t.Fatal(err)
		}
		if body := string(call.HTTP.Body); call.Recipient != user || !strings.Contains(body, `"recipient":"`+user+`"`) || strings.Contains(body, `"to"`) {
			t.Errorf("to %s: %s", call.Recipient, body)
		}
	}
}
