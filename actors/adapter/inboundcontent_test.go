package adapter_test

import (
	"encoding/json"
	"html"
	"net/http"
	"testing"

	"github.com/wedsync/wedsync/actors/adapter/contract"
	"github.com/wedsync/wedsync/actors/adapter/internal/adaptertest"
	"github.com/wedsync/wedsync/actors/event"
)

// A vendor gets 200 for what its adapter does not read, whatever shape the rest of the body has.
func TestUnknownTypesAreAcknowledged(t *testing.T) {
	t.Parallel()
	const invoice = `{"type":"invoice.paid","timestamp":"last week","data":[1]}`
	for _, test := range []struct{ vendor, body string }{
		{"slack", `{"type":"event_callback","event":{"type":"user_change","user":{"id":"U2"}}}`},
		{"slack", `{"type":"event_callback","event":{"channel":{"id":"C1"},"type":"channel_created"}}`},
		{"slack", `{"type":"event_callback","event":{"type":"message","subtype":"channel_join","user":"U2","channel":"C1","ts":"1.2"}}`},
		{"slack", `{"type":"view_submission","user":{"id":"U2"}}`},
		{"slack", `{"type":"block_actions","user":{"id":"U2"},"actions":[{"value":"snooze"}]}`},
		{"whatsapp", `{"entry":[{"changes":7}],"object":"instagram"}`},
		{"whatsapp", `{"object":"whatsapp_business_account","entry":[{"changes":[{"field":"account_update","value":[]}]}]}`},
		{"sms", `{"AccountSid":"AC1","UsageTriggerSid":"UT1"}`},
		{"tripleseat", `{"event":[],"webhook_trigger_type":"CREATE_LEAD"}`},
		{"email", `{"event-data":{"event":"opened"}}`},
		{"studiocloud", invoice},
		{"irisworks", invoice},
		{"shootq", invoice},
		{"venuemaster", invoice},
		{"partyrental", invoice},
		{"eventplanning", invoice},
	} {
		got, err := adaptertest.Connected(t, test.vendor).(contract.Receiver).Decode(&contract.Inbound{Header: http.Header{}, Body: []byte(test.body)})
		if err != nil || len(got.Messages)+len(got.Signals) != 0 || got.Reply == nil && got.Ignored == "" {
			t.Errorf("%s %s: %+v, %v", test.vendor, test.body, got, err)
		}
	}
}

func TestTypedTextIsSentAsTyped(t *testing.T) {
	t.Parallel()
	const typed = "dogs <hr 1 bowl, R &amp; J, n<m"
	ev := adaptertest.SampleOf(t, "email", event.TypeTimelineUpdated)
	ev.Type, ev.Payload = event.TypeClientMessage, json.RawMessage(`{"coupleId":"c1","text":"`+typed+`"}`)
	for _, vendor := range []string{"sms", "whatsapp", "email", "webhook"} {
		adaptertest.Has(t, adaptertest.Sent(t, adaptertest.Connected(t, vendor), ev), typed)
	}
	adaptertest.Has(t, adaptertest.MailOf(t, adaptertest.Connected(t, "email"), ev).HTML, html.EscapeString(typed), "!"+typed)
	adaptertest.Has(t, adaptertest.Sent(t, adaptertest.Connected(t, "slack"), ev), html.EscapeString(typed), "!"+typed)
}
